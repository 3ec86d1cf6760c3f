import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

/** Starts a NameNode that answers every request with `respond`. */
export async function serve(
  respond: (url: string) => [status: number, body: string, location?: string],
): Promise<string> {
  const server = http.createServer(({ url = '' }, response) => {
    const [status, body, location = ''] = respond(url);
    response.writeHead(status, { location }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
