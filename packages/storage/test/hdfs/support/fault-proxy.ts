// An HTTP proxy in front of a real HDFS that injects planned faults. It listens on one port for the
// NameNode and one for the DataNode, and rewrites redirects to point at the second.
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault, PlannedFault, Side } from './fault.ts';

export interface FaultProxy {
  /** The proxy's URLs: `http://127.0.0.1:port`, or https if it has a certificate. */
  readonly nameNode: string;
  readonly dataNode: string;
  /** Injects each fault once, into the next matching request. */
  plan(...faults: readonly PlannedFault[]): void;
  /** Discards the faults that have not been injected yet. */
  clear(): void;
  /** Forwards the requests held back by `late` faults, and discards their responses. */
  deliverLate(): Promise<void>;
  /** The operations received so far, in order, as `side OP`. */
  readonly seen: string[];
  close(): Promise<void>;
}

export interface ProxyOptions {
  /** The URLs of the real servers. */
  readonly nameNode: string;
  readonly dataNode: string;
  /**
   * The DataNode URL to put in redirects instead of the proxy's, to simulate an internal host name.
   */
  readonly advertisedDataNode?: string;
  /** The upstream is a gateway that serves data itself. Its data requests count as `dataNode`. */
  readonly isGateway?: boolean;
  /** Serve TLS with this certificate. */
  readonly certificate?: Certificate;
}

/** PKCS #12, as keytool writes it. */
export interface Certificate {
  readonly pfx: Buffer;
  readonly passphrase: string;
}

export async function startFaultProxy({
  nameNode,
  dataNode,
  advertisedDataNode,
  isGateway = false,
  certificate,
}: ProxyOptions): Promise<FaultProxy> {
  const planned: PlannedFault[] = [];
  const seen: string[] = [];
  const late: (() => Promise<void>)[] = [];
  const deliverLate = async (): Promise<void> => {
    for (const deliver of late.splice(0)) await deliver();
  };
  const take = (side: Side, op: string): Fault | null => {
    seen.push(`${side} ${op}`);
    const at = planned.findIndex((each) => each.side === side && (each.op ?? op) === op);
    const found = planned[at];
    if (found === undefined) return null;
    const { after = 0 } = found;
    planned.splice(at, 1, ...(after > 0 ? [{ ...found, after: after - 1 }] : []));
    return after > 0 ? null : found.fault;
  };
  const createListener = (listener: Side, upstream: string, named: string): http.Server => {
    const connections = new Map<number | undefined, Socket>();
    const enter: http.RequestListener = (request, response) => {
      // A TLS socket cannot be reset, but its underlying TCP socket can.
      const reset = (): void => void connections.get(request.socket.remotePort)?.resetAndDestroy();
      const redirectRewrite = [dataNode, named] as const;
      const op = operationOf(request);
      const isData = op === 'OPEN' || request.url?.includes('data=true') === true;
      const side = isGateway && isData ? 'dataNode' : listener;
      const fileExists = async (): Promise<boolean> => await isThere(nameNode, request);
      const ways = { reset, late, deliverLate, fileExists };
      // A request without an operation, as for /isActive, is neither recorded nor faulted.
      const fault = op === '' ? null : take(side, op);
      void pass({ request, response, upstream, redirectRewrite, ...ways }, fault);
    };
    const server =
      certificate === undefined
        ? http.createServer(enter)
        : https.createServer({ ...certificate }, enter);
    // Let the DataNode send `100 Continue`, instead of Node doing so automatically.
    return server.on('checkContinue', enter).on('connection', (socket: Socket) => {
      connections.set(socket.remotePort, socket);
      socket.on('error', () => undefined);
    });
  };
  const dataListener = createListener('dataNode', dataNode, dataNode);
  const dataAddress = await listening(dataListener);
  const nameListener = createListener('nameNode', nameNode, advertisedDataNode ?? dataAddress);
  return {
    nameNode: await listening(nameListener),
    dataNode: dataAddress,
    plan: (...faults) => void planned.push(...faults),
    clear: () => void planned.splice(0),
    deliverLate,
    seen,
    close: async () => {
      for (const listener of [nameListener, dataListener]) {
        listener.closeAllConnections();
        await new Promise((resolve) => listener.close(resolve));
      }
    },
  };
}

async function listening(server: http.Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  // The cast is safe: a TCP server always has an AddressInfo.
  const { port } = server.address() as AddressInfo;
  return `${server instanceof https.Server ? 'https' : 'http'}://127.0.0.1:${port}`;
}

/** Asks the real NameNode whether the path of a request exists. */
async function isThere(nameNode: string, { url = '' }: IncomingMessage): Promise<boolean> {
  const [path = ''] = url.split('?');
  const [user = ''] = /user\.name=[^&]*/.exec(url) ?? [];
  return (await fetch(`${nameNode}${path}?op=GETFILESTATUS&${user}`)).ok;
}

/** The `op` parameter of a request, in upper case. */
function operationOf({ url = '' }: IncomingMessage): string {
  return (/[?&]op=([^&]*)/i.exec(url)?.[1] ?? '').toUpperCase();
}

interface ProxiedRequest {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly upstream: string;
  /** The URL prefix to replace in redirects, and its replacement. */
  readonly redirectRewrite: readonly [string, string];
  /** Resets the client's connection. */
  readonly reset: () => void;
  /** The requests held back by `late` faults. */
  readonly late: (() => Promise<void>)[];
  readonly deliverLate: () => Promise<void>;
  /** Whether the file of this request exists in HDFS yet. */
  readonly fileExists: () => Promise<boolean>;
}

async function pass(proxied: ProxiedRequest, fault: Fault | null): Promise<void> {
  const { request, response, reset } = proxied;
  // Errors on deliberately broken connections are expected.
  for (const stream of [request, response]) stream.on('error', () => undefined);
  switch (fault?.kind) {
    case 'reset':
      return reset();
    case 'silence':
      return void request.resume();
    case 'error-500':
      return answer(proxied, 500, 'text/plain', 'something went wrong');
    case 'exception':
      return answer(proxied, 403, 'application/json', remoteException(fault.exception));
    case 'garbage':
      return void request.socket.end('\x00\x01 this is not HTTP \xff\r\n\r\n');
    case 'page':
      return answer(proxied, 200, 'text/html', '<html>Please log in.</html>');
    case 'dead-redirect':
      response.setHeader(
        'Location',
        `${schemeOf(request)}://127.0.0.1:${CLOSED_PORT}${request.url}`,
      );
      return answer(proxied, 307, 'application/octet-stream', '');
    case 'late':
      proxied.late.push(async () => await forwardLate(proxied));
      return reset();
    case 'overtaken':
      await proxied.deliverLate();
      return await forward(proxied, null);
    case undefined:
    case 'response-lost':
    case 'closed':
    case 'closed-without-length':
    case 'cut':
    case 'short-length':
    case 'stall':
    case 'too-long':
    case 'upload-cut':
      return await forward(proxied, fault);
  }
}

/** Redirects keep the scheme of the request, so that they are not rejected as a downgrade. */
function schemeOf({ socket }: IncomingMessage): string {
  return 'encrypted' in socket ? 'https' : 'http';
}

const EXISTS_POLL_MS = 5;

/** Nothing listens on port 1. */
const CLOSED_PORT = 1;

/** Drains the request first, because closing a socket with unread data resets the connection. */
function answer(
  { request, response }: ProxiedRequest,
  status: number,
  contentType: string,
  body: string,
): void {
  const say = (): void => {
    response.writeHead(status, { 'Content-Type': contentType });
    response.end(body);
  };
  // A client that expects `100 Continue` sends no body before a response.
  if (request.headers.expect !== undefined) return say();
  request.resume();
  request.once('end', say);
}

function remoteException(exception: string): string {
  const message = 'injected by the fault proxy';
  const javaClassName = `org.apache.hadoop.${exception}`;
  return JSON.stringify({ RemoteException: { exception, javaClassName, message } });
}

/** Forwards a held request without its body, on a new connection. Resolves when that closes. */
async function forwardLate({ request, upstream }: ProxiedRequest): Promise<void> {
  const { 'content-length': _, 'transfer-encoding': __, expect: ___, ...headers } = request.headers;
  const { method = 'GET', url = '/' } = request;
  await new Promise<void>((resolve) => {
    const onward = http.request(upstream, { method, path: url, headers, agent: false });
    onward.on('response', (upstreamResponse) => upstreamResponse.resume());
    onward.on('error', () => undefined);
    onward.on('close', resolve);
    onward.end();
  });
}

type TransitFault = Extract<
  Fault,
  {
    kind:
      | 'response-lost'
      | 'cut'
      | 'closed'
      | 'closed-without-length'
      | 'short-length'
      | 'too-long'
      | 'stall'
      | 'upload-cut';
  }
>;

async function forward(proxied: ProxiedRequest, fault: TransitFault | null): Promise<void> {
  const { request, response, upstream, reset } = proxied;
  const onward = http.request(upstream, {
    method: request.method ?? 'GET',
    path: request.url ?? '/',
    headers: request.headers,
    agent: false,
  });
  onward.on('continue', () => response.writeContinue());
  onward.on('error', () => request.destroy());
  response.on('close', () => onward.destroy());
  onward.on('response', (upstreamResponse) => void relayResponse(proxied, upstreamResponse, fault));
  let got = 0;
  const until = fault?.kind === 'upload-cut' ? fault.afterBytes : Number.POSITIVE_INFINITY;
  const chunks: AsyncIterable<Buffer> = request; // no encoding was set
  try {
    for await (const chunk of chunks) {
      const rest = until - got;
      got += chunk.length;
      if (chunk.length > rest) {
        onward.write(chunk.subarray(0, rest));
        // Wait for the file to exist, or this would sometimes act like the `late` fault.
        while (!onward.destroyed && !(await proxied.fileExists())) await sleep(EXISTS_POLL_MS);
        onward.destroy();
        return reset();
      }
      if (!onward.write(chunk)) await new Promise((resolve) => onward.once('drain', resolve));
    }
    onward.end();
  } catch {
    onward.destroy(); // the client disconnected
  }
}

async function relayResponse(
  { request, response, redirectRewrite, reset }: ProxiedRequest,
  upstreamResponse: IncomingMessage,
  fault: TransitFault | null,
): Promise<void> {
  upstreamResponse.on('error', () => request.destroy());
  const headers = { ...upstreamResponse.headers };
  if (headers.location !== undefined)
    headers.location = headers.location.replace(...redirectRewrite);
  if (fault === null) {
    response.writeHead(upstreamResponse.statusCode ?? 0, headers);
    return void upstreamResponse.pipe(response);
  }
  const body = await readBody(upstreamResponse);
  if (body === null) return; // the client disconnected, which closed the upstream connection
  delete headers['transfer-encoding'];
  const { socket } = request;
  const send = (bytes: Uint8Array, length: number, then: () => void): void => {
    headers['content-length'] = String(length);
    response.writeHead(upstreamResponse.statusCode ?? 0, { ...headers, connection: 'close' });
    response.flushHeaders();
    if (bytes.length === 0) then();
    else response.write(bytes, then);
  };
  switch (fault.kind) {
    case 'response-lost':
    case 'upload-cut':
      return reset();
    case 'cut':
      // Delay the reset, because it can discard data that was sent just before it.
      return send(body.subarray(0, fault.afterBytes), body.length, () => setTimeout(reset, 5));
    case 'closed':
      return send(body.subarray(0, fault.afterBytes), body.length, () => socket.end());
    case 'closed-without-length':
      return closeWithoutLength(
        socket,
        upstreamResponse,
        headers,
        body.subarray(0, fault.afterBytes),
      );
    case 'short-length': {
      const part = body.subarray(0, fault.afterBytes);
      return send(part, part.length, () => socket.end());
    }
    case 'too-long': {
      const more = Buffer.concat([body, Buffer.alloc(fault.moreBytes, 'x')]);
      return send(more, more.length, () => socket.end());
    }
    case 'stall':
      return send(body.subarray(0, fault.afterBytes), body.length, () => undefined);
  }
}

/** Reads a whole body. Returns null if the connection fails. */
async function readBody(upstreamResponse: IncomingMessage): Promise<Buffer | null> {
  const chunks: Buffer[] = [];
  const parts: AsyncIterable<Buffer> = upstreamResponse; // no encoding was set
  try {
    for await (const chunk of parts) chunks.push(chunk);
  } catch {
    return null;
  }
  return Buffer.concat(chunks);
}

/**
 * Writes the response by hand, because node:http would use chunked encoding, which marks the end.
 */
function closeWithoutLength(
  socket: IncomingMessage['socket'],
  { statusCode, statusMessage }: IncomingMessage,
  headers: http.IncomingHttpHeaders,
  body: Buffer,
): void {
  const { 'content-length': _, ...kept } = headers;
  const lines = Object.entries({ ...kept, connection: 'close' }).map(
    ([name, value]) => `${name}: ${String(value)}\r\n`,
  );
  socket.write(`HTTP/1.1 ${statusCode} ${statusMessage}\r\n${lines.join('')}\r\n`);
  socket.end(body);
}
