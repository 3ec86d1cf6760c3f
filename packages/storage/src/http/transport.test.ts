import { expect, onTestFinished, test, vi } from 'vitest';
import { Backoff } from './backoff.ts';
import { HttpClient } from './client.ts';
import { HttpError } from './errors.ts';
import { Transport } from './transport.ts';

function failWith(code: string): Promise<unknown> {
  const error = new HttpError(Object.assign(new Error('the reason'), { code }), false);
  const send = vi.spyOn(HttpClient.prototype, 'send').mockRejectedValue(error);
  onTestFinished(() => send.mockRestore());
  return new Transport(1000, new Backoff()).send(new URL('https://s3.test'), { method: 'GET' });
}

test.each(['UNSPECIFIED', 'INVALID_PURPOSE', 'CERT_HAS_EXPIRED', 'ERR_TLS_CERT_ALTNAME_INVALID'])(
  "reports a certificate that is refused with %s, and gives Node's reason",
  async (code) => {
    await expect(failWith(code)).rejects.toMatchObject({
      code: 'LISPING_E_NETWORK',
      message: 'TLS handshake with s3.test failed: the reason',
    });
  },
);

test('leaves any other TLS error to the retries of its caller', async () => {
  await expect(failWith('EPROTO')).rejects.toBeInstanceOf(HttpError);
});
