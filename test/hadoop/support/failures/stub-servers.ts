// Stub servers and proxies that fail for one test without affecting the shared cluster.
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import type { Fixture } from './fixture.ts';

/** Starts a server that answers every request like a NameNode in standby. */
export async function startStandbyNameNode(fixture: Fixture): Promise<string> {
  const message = 'Operation category READ is not supported in state standby';
  const body = JSON.stringify({
    RemoteException: {
      exception: 'StandbyException',
      javaClassName: 'org.apache.hadoop.ipc.StandbyException',
      message,
    },
  });
  const server = http.createServer((request, response) => {
    request.resume();
    response.writeHead(403, { 'Content-Type': 'application/json' }).end(body);
  });
  return await listen(fixture, server, () => server.closeAllConnections());
}

/** How the proxy treats a request. `drop-response` forwards it but closes the connection. */
type ProxyAction = 'forward' | 'forbidden' | 'busy' | 'drop-response';

/** Starts a proxy that allows only GET requests, like a site that forbids REST submissions. */
export async function startReadOnlyProxy(fixture: Fixture): Promise<string> {
  return await startHttpProxy(fixture, ({ method }) =>
    method === 'GET' ? 'forward' : 'forbidden',
  );
}

/** Starts an HTTP proxy to the ResourceManager that applies a policy to each request. */
export async function startHttpProxy(
  fixture: Fixture,
  policy: (request: { readonly method: string; readonly url: string }) => ProxyAction,
): Promise<string> {
  const upstream = fixture.cluster.resourceManager;
  const server = http.createServer((request, response) => {
    const { method = 'GET', headers, url = '/' } = request;
    const action = policy({ method, url });
    if (action === 'forbidden' || action === 'busy') {
      request.resume();
      return void response
        .writeHead(action === 'busy' ? 503 : 403)
        .end('Rejected by the test proxy');
    }
    const onward = http.request(upstream + url, { method, headers }, (answer) => {
      if (action === 'drop-response')
        return void answer.resume().on('end', () => response.destroy());
      response.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.pipe(response);
    });
    request.pipe(onward.on('error', () => response.destroy()));
  });
  return await listen(fixture, server, () => server.closeAllConnections());
}

interface TcpProxy {
  readonly address: string;
  readonly close: () => void;
  /** Counts the chunks that clients have sent, which approximates their requests. */
  readonly requestCount: () => number;
}

/**
 * Starts a TCP proxy to the ResourceManager. With `closeAfterSubmit`, the proxy closes itself once
 * it has relayed the response to a submission.
 */
export async function startTcpProxy(fixture: Fixture, closeAfterSubmit = false): Promise<TcpProxy> {
  const { hostname, port } = new URL(fixture.cluster.resourceManager);
  const sockets = new Set<net.Socket>();
  let requests = 0;
  const server = net.createServer((client) => {
    const upstream = net.connect(Number(port), hostname);
    client.on('data', () => requests++);
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from);
      from.on('error', () => to.destroy()).on('close', () => sockets.delete(from));
      from.pipe(to);
    }
    let isSubmitted = false;
    client.on(
      'data',
      (bytes: Buffer) => (isSubmitted ||= SUBMIT_REQUEST.test(bytes.toString('latin1'))),
    );
    // This listener runs after `pipe` has relayed the response.
    upstream.on('data', () => {
      if (closeAfterSubmit && isSubmitted) client.end(close);
    });
  });
  const destroySockets = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const address = await listen(fixture, server, destroySockets);
  const close = (): void => {
    server.close();
    destroySockets();
  };
  return { address, close, requestCount: () => requests };
}

/** Matches the request that submits an application, but not the one that allocates an ID. */
const SUBMIT_REQUEST = /^POST \S+\/apps[ ?]/;

async function listen(
  fixture: Fixture,
  server: net.Server,
  destroySockets: () => void,
): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  fixture.onCleanup(async () => {
    server.close();
    destroySockets();
    await Promise.resolve();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
