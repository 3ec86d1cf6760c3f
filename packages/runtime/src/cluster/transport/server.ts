// A node's one port: HTTP routes and WebSocket upgrades behind TLS. No byte reaches the HTTP parser
// before the peer has proved that it knows the secret.
//
// Control messages use one WebSocket to the primary. Files and segments use other connections, so
// that they do not delay those messages.
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server as HttpsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { errorCode, LispingError, toLispingError, type ErrorCode } from '@lisping/core';
import * as v from 'valibot';
import { formatEndpoint, parseEndpoint } from './address.ts';
import { IDLE_TIMEOUT_MS, readJson } from './http.ts';
import { throttledWarning, type Logger } from './log.ts';
import type { Secret } from './secret.ts';
import { serverTlsOptions } from './tls.ts';

/** The limits on connections that have not authenticated yet. */
export const HANDSHAKES_MAX = 256;
export const HANDSHAKE_TIMEOUT_MS = 10_000;

/** A data-plane route. `handle` reports an error by throwing a `LispingError`. */
export interface Route {
  readonly method: 'HEAD' | 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** Matches the whole path, which is not decoded. Its groups are passed to `handle`. */
  readonly path: RegExp;
  readonly handle: (
    request: IncomingMessage,
    response: ServerResponse,
    ...groups: string[]
  ) => Promise<void>;
}

export interface ServerOptions {
  /** `HOST:PORT`. Port 0 picks a free port. */
  readonly listen: string;
  readonly secret: Secret;
  readonly log: Logger;
  readonly routes: readonly Route[];
  readonly onUpgrade?: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

export interface Server {
  /** `HOST:PORT`, with the actual port. */
  readonly address: string;
  /** Stops listening, gives running requests `graceMs` to finish, and closes all connections. */
  close(graceMs?: number): Promise<void>;
}

/**
 * Starts a node's server.
 *
 * @throws LISPING_E_PORT_IN_USE, or LISPING_E_CONFIG if the address is not one of this machine.
 */
export async function startServer(options: ServerOptions): Promise<Server> {
  const { host, port } = parseEndpoint(options.listen);
  const server = createServer({
    ...serverTlsOptions(options.secret),
    noDelay: true,
    requestTimeout: 0, // A transfer may take any time, as long as it makes progress.
    keepAliveTimeout: 2 * IDLE_TIMEOUT_MS, // The client closes an unused connection first.
  });
  server.setTimeout(2 * IDLE_TIMEOUT_MS);
  const sockets = limitHandshakes(server, options.log);
  const running = new Set<Promise<void>>();
  const warn = throttledWarning(options.log, 'request-failed');
  server.on('request', (request, response) => {
    const handled = dispatch(options.routes, request, response)
      .catch((cause: unknown) => {
        const error = routeError(cause);
        // A transfer that the peer has cut is routine.
        if (response.headersSent || response.destroyed) return void response.destroy();
        const status = STATUS[error.code] ?? 500;
        if (status >= 500) warn({ code: error.code }, error.message);
        request.resume();
        sendJson(response, error.toJSON(), status);
      })
      .finally(() => running.delete(handled));
    running.add(handled);
  });
  if (options.onUpgrade !== undefined) server.on('upgrade', options.onUpgrade);

  await once(server.listen(port, host), 'listening').catch((cause: unknown) => {
    throw listenError(options.listen, cause);
  });
  server.on('error', (error) => warn({ code: errorCode(error) }, 'Cannot accept a connection'));
  return {
    // A listening TCP server always has an AddressInfo.
    address: formatEndpoint({ host, port: (server.address() as AddressInfo).port }),
    async close(graceMs = 0) {
      const destroyAll = (): void => sockets.forEach((socket) => socket.destroy());
      server.close();
      const timer = setTimeout(destroyAll, graceMs);
      await Promise.all(running);
      clearTimeout(timer);
      destroyAll();
    },
  };
}

/** Converts the failure to listen on `address` into a Lisping error. */
export function listenError(address: string, cause: unknown): LispingError {
  const code = errorCode(cause);
  if (code === 'EADDRINUSE') {
    return new LispingError('LISPING_E_PORT_IN_USE', `${address} is already in use`, { cause });
  }
  const hint = 'Use an address of this machine, or 0.0.0.0 for all, and a port above 1023.';
  const message = `Cannot listen on ${address} (${code})`;
  return new LispingError('LISPING_E_CONFIG', message, { hint, cause });
}

/**
 * Bounds the number and the duration of handshakes. At the limit, the oldest handshake of the host
 * with the most is dropped, so idle connections cannot lock out a real peer. Returns all sockets.
 */
function limitHandshakes(server: HttpsServer, log: Logger): ReadonlySet<Socket> {
  const sockets = new Set<Socket>();
  // Node does not link a TLS socket to its TCP socket, so they are matched by their addresses.
  const keyOf = (socket: Socket): string =>
    `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
  const pending = new Map<string, { socket: Socket; host: string; timer: NodeJS.Timeout }>();
  const forget = (key: string): void => {
    clearTimeout(pending.get(key)?.timer);
    pending.delete(key);
  };
  const evict = (): void => {
    const counts = new Map<string, number>();
    for (const { host } of pending.values()) counts.set(host, (counts.get(host) ?? 0) + 1);
    const most = Math.max(...counts.values());
    const [key, { socket }] = [...pending].find(([, { host }]) => counts.get(host) === most)!;
    forget(key);
    socket.destroy();
  };
  const warn = throttledWarning(log, 'handshake-failed');

  server.on('connection', (socket: Socket) => {
    const host = socket.remoteAddress;
    if (host === undefined) return void socket.destroy(); // already reset by the peer
    if (pending.size >= HANDSHAKES_MAX) evict();
    const key = keyOf(socket);
    // Node's `handshakeTimeout` is an idle timeout, which a trickle of bytes would defeat.
    const timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS).unref();
    pending.set(key, { socket, host, timer });
    sockets.add(socket);
    socket.once('close', () => {
      sockets.delete(socket);
      if (pending.get(key)?.socket !== socket) return;
      forget(key);
      warn({ from: host }, 'A connection did not authenticate. Does the peer have the secret?');
    });
  });
  server.on('secureConnection', (socket) => forget(keyOf(socket)));
  return sockets;
}

/** A file of the data directory that the node cannot access is no bug in Lisping. */
function routeError(cause: unknown): LispingError {
  if (!(cause instanceof Error && 'syscall' in cause && 'path' in cause)) {
    return toLispingError(cause);
  }
  const message = `A node of the cluster cannot access ${String(cause.path)} (${errorCode(cause)})`;
  const hint = 'Check its disk, and that the user who runs it owns all files in its --data-dir.';
  return new LispingError('LISPING_E_FILE', message, { hint, cause });
}

const STATUS: Partial<Record<ErrorCode, number>> = {
  LISPING_E_USAGE: 400,
  LISPING_E_INPUT_MISSING: 404,
  LISPING_E_INPUT_CHANGED: 422,
  LISPING_E_DISK_FULL: 507,
};

async function dispatch(
  routes: readonly Route[],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  for (const { method, path, handle } of routes) {
    const match = method === request.method ? path.exec(request.url ?? '') : null;
    if (match !== null) return await handle(request, response, ...match.slice(1));
  }
  throw badRequest('unknown method or path');
}

/** The error for a request that no Lisping node of this version would send. */
export function badRequest(problem: string): LispingError {
  return new LispingError('LISPING_E_USAGE', `Invalid request: ${problem}`, {
    hint: 'Check the address, and that all machines run the same version of Lisping.',
  });
}

/** Validates part of a request. Throws {@link badRequest} if it does not match. */
export function parseRequest<T>(schema: v.GenericSchema<unknown, T>, value: unknown): T {
  const result = v.safeParse(schema, value, { abortEarly: true });
  if (result.success) return result.output;
  throw badRequest(`malformed ${v.getDotPath(result.issues[0])?.slice(0, 100) ?? 'value'}`);
}

/** Reads and validates a request's JSON body. */
export async function readJsonRequest<T>(
  schema: v.GenericSchema<unknown, T>,
  request: IncomingMessage,
): Promise<T> {
  return parseRequest(schema, await readJson(request));
}

export function sendJson(response: ServerResponse, value: unknown, status = 200): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
}
