// Serves the dashboard, its data and Prometheus metrics. The server has no authentication, so it
// listens only on loopback, and leaves out the texts of errors.
//
// A node of the cluster cannot serve these itself. Its only port uses TLS with a pre-shared key, to
// which browsers and Prometheus cannot connect.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { listenError } from '@lisping/runtime/cluster';
import { renderDashboard, type ClusterSnapshot } from '@lisping/sim/report';
import { formatMetrics, METRICS_CONTENT_TYPE } from './metrics.ts';
import { withoutUserData } from './view.ts';

type Reply = readonly [status: number, contentType: string, body: string];

const TEXT = 'text/plain; charset=utf-8';

/**
 * A web page can reach loopback by DNS rebinding, but then sends its own name as the host. Any port
 * is allowed, for SSH tunnels.
 */
const LOOPBACK_HOST = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i;

/**
 * Starts the server. Port 0 picks a free port.
 *
 * @throws LISPING_E_PORT_IN_USE if the port is taken, or LISPING_E_CONFIG if it is privileged.
 */
export async function serveStatus(
  port: number,
  latest: () => ClusterSnapshot,
): Promise<{ readonly url: string; close(): void }> {
  const page = renderDashboard();
  const route = ({ method, url = '', headers }: IncomingMessage): Reply => {
    if (!LOOPBACK_HOST.test(headers.host ?? '')) {
      return [403, TEXT, 'The host name must be localhost or 127.0.0.1.\n'];
    }
    if (method !== 'GET' && method !== 'HEAD') return [405, TEXT, 'Use GET.\n'];
    switch (url.replace(/\?.*/, '')) {
      case '/':
        return [200, 'text/html; charset=utf-8', page];
      case '/status.json': {
        const { status, ...rest } = latest();
        return [
          200,
          'application/json',
          JSON.stringify({ ...rest, status: status && withoutUserData(status) }),
        ];
      }
      case '/metrics':
        return [200, METRICS_CONTENT_TYPE, formatMetrics(latest())];
      default:
        return [404, TEXT, 'Not found. The paths are /, /status.json and /metrics.\n'];
    }
  };
  const server = createServer((request, response) => {
    const [status, contentType, body] = route(request);
    response.writeHead(status, {
      allow: 'GET, HEAD',
      'cache-control': 'no-store',
      'content-type': contentType,
      'cross-origin-resource-policy': 'same-origin',
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
    });
    response.end(body);
  });
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
  } catch (cause) {
    throw listenError(`127.0.0.1:${port}`, cause);
  }
  return {
    // The cast is safe because the server listens on TCP.
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    close: () => server.close().closeAllConnections(),
  };
}
