// The order in which a session connects and bundles.
import { resolveSettings } from '@lisping/driver';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as bundle from '../task/bundle.ts';
import { Connection } from './connection.ts';
import { createSession } from './session.ts';

test('does not bundle the job during the handshake, which would then time out on a busy machine', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const bundleForCluster = vi
    .spyOn(bundle, 'bundleForCluster')
    .mockResolvedValue({ code: Buffer.of() });
  vi.spyOn(Connection, 'open').mockRejectedValue(new Error('No handshake'));
  const session = createSession({
    on: '127.0.0.1:1',
    secretFile: 'secret',
    version: '1',
    settings: resolveSettings({}),
    fileSystems: {},
    jobApi: 'file:///job.js',
  });
  const connecting = session.connect({ jobFile: 'job.ts' } as never); // the rest serves the passes
  await expect(connecting).rejects.toThrow('No handshake');
  expect(bundleForCluster).not.toHaveBeenCalled();
});
