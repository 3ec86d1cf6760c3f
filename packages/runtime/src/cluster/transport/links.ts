// The control plane: one WebSocket from each replica and client to the primary. A message to a peer
// without a link, or with a congested one, is dropped, because the state machines retry.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { isLispingError, type LispingError } from '@lisping/core';
import {
  decodeMessage,
  encodeMessage,
  nodeId,
  type Message,
  type NodeId,
} from '@lisping/core/protocol';
import { WebSocket, WebSocketServer } from 'ws';
import { formatNodeId, parseEndpoint, PRIMARY } from './address.ts';
import { connectionError } from './errors.ts';
import {
  checkHello,
  encodeHello,
  HELLO_HEADER,
  parsePrimaryHello,
  type Hello,
  type PrimaryHello,
} from './hello.ts';
import { responseError } from './http.ts';
import { throttledWarning, type Logger } from './log.ts';
import type { Secret } from './secret.ts';
import { clientTlsOptions } from './tls.ts';

const SOCKET_OPTIONS = { maxPayload: 16 * 1024 * 1024, perMessageDeflate: false };
const BUFFERED_BYTES_MAX = 4 * 1024 * 1024;
const PING_INTERVAL_MS = 2000;
/**
 * A link is closed after this many ping intervals without a response. Intervals are counted, not
 * timed, so that a node that was itself paused does not close healthy links.
 */
const SILENT_INTERVALS_MAX = 5;
const BACKOFF_MIN_MS = 50;
const BACKOFF_MAX_MS = 1000;

function send(socket: WebSocket | undefined, message: Message): void {
  if (socket?.readyState !== WebSocket.OPEN || socket.bufferedAmount > BUFFERED_BYTES_MAX) return;
  socket.send(encodeMessage(message));
}

/** Delivers a link's messages, or null for a malformed one, and closes it if it is half-open. */
function receive(
  socket: WebSocket,
  route: Parameters<typeof decodeMessage>[1],
  onMessage: (message: Message | null) => void,
): void {
  let silentIntervals = 0;
  const timer = setInterval(() => {
    if (++silentIntervals > SILENT_INTERVALS_MAX) socket.terminate();
    else socket.ping();
  }, PING_INTERVAL_MS).unref();
  socket.on('close', () => clearInterval(timer));
  socket.on('pong', () => (silentIntervals = 0));
  socket.on('message', (data: Buffer) => {
    silentIntervals = 0;
    if (socket.readyState === WebSocket.OPEN) onMessage(decodeMessage(data.toString(), route));
  });
}

export interface LinkOptions extends Hello {
  readonly role: 'replica' | 'client';
  /** The primary's `HOST:PORT`. */
  readonly endpoint: string;
  readonly secret: Secret;
  /** Called on every connection, before its messages. The primary sees us at `localAddress`. */
  readonly onUp: (link: PrimaryHello & { readonly localAddress: string }) => void;
  /**
   * Called whenever a connection fails or ends. The link reconnects until it is closed, which is
   * futile unless the error `isTransient`.
   */
  readonly onDown: (error: LispingError) => void;
  readonly onMessage: (message: Message) => void;
}

/** A replica's or client's link to the primary. */
export interface Link {
  send(message: Message): void;
  /** Closes the link. No callback is called afterwards. */
  close(): void;
}

/** Opens a link that reconnects with backoff, and only to the cluster that it first reached. */
export function connectToPrimary(options: LinkOptions): Link {
  const { endpoint } = options;
  parseEndpoint(endpoint);
  let { cluster } = options;
  let socket: WebSocket;
  let timer: NodeJS.Timeout | undefined;
  let backoff = BACKOFF_MIN_MS;
  let isClosed = false;

  const connect = (): void => {
    const current = new WebSocket(`wss://${endpoint}/control`, {
      ...SOCKET_OPTIONS,
      // The declarations of ws differ from Node's in an option that is not used here.
      ...(clientTlsOptions(options.secret) as object),
      handshakeTimeout: PING_INTERVAL_MS * SILENT_INTERVALS_MAX,
      headers: { [HELLO_HEADER]: encodeHello({ ...options, cluster }) },
    });
    socket = current;
    let failure: unknown;
    const fail = (error: unknown): void => {
      failure ??= error;
      current.terminate();
    };
    current.on('error', (error) => (failure ??= error));
    current.on('unexpected-response', (_request, response) => {
      void responseError(endpoint, response).then(fail);
    });
    current.on('upgrade', (response) => {
      const localAddress = response.socket.localAddress ?? '';
      const primary = parsePrimaryHello(response.headers[HELLO_HEADER]);
      current.on('open', () => {
        if (primary === null) return fail('it is not a primary');
        cluster = primary.cluster;
        receive(current, `primary-to-${options.role}`, (message) => {
          backoff = BACKOFF_MIN_MS;
          if (message !== null) options.onMessage(message);
        });
        options.onUp({ ...primary, localAddress });
      });
    });
    current.on('close', () => {
      if (isClosed) return;
      timer = setTimeout(connect, backoff * (0.5 + Math.random() / 2));
      backoff = Math.min(2 * backoff, BACKOFF_MAX_MS);
      options.onDown(connectionError(endpoint, failure ?? 'the connection was closed'));
    });
  };
  connect();
  return {
    send: (message) => send(socket, message),
    close() {
      isClosed = true;
      clearTimeout(timer);
      socket.terminate();
    },
  };
}

export interface LinkServerOptions {
  readonly version: string;
  readonly cluster: string;
  readonly log: Logger;
  readonly onMessage: (from: NodeId, message: Message) => void;
}

/** The primary's end of all links. */
export interface LinkServer {
  readonly onUpgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
  readonly send: (to: NodeId, message: Message) => void;
}

/** Accepts links. They end when the server that passes the upgrades is closed. */
export function acceptLinks({ version, cluster, log, onMessage }: LinkServerOptions): LinkServer {
  const self: Hello = { version, cluster, role: 'primary', node: PRIMARY };
  const links = new Map<NodeId, WebSocket>();
  const server = new WebSocketServer({ ...SOCKET_OPTIONS, noServer: true, clientTracking: false });
  server.on('headers', (headers) => headers.push(`${HELLO_HEADER}: ${encodeHello(self)}`));
  const warnRefused = throttledWarning(log, 'peer-refused');
  const warnMalformed = throttledWarning(log, 'malformed-message');
  const warnReplaced = throttledWarning(log, 'link-replaced');

  const accept = (socket: WebSocket, from: NodeId, role: 'replica' | 'client'): void => {
    const peer = { [role]: formatNodeId(from) };
    if (links.has(from)) {
      warnReplaced(peer, 'A node connected twice. If this repeats, its data directory was copied');
    }
    links.get(from)?.terminate();
    links.set(from, socket);
    socket.on('error', (error) => warnMalformed(peer, error.message));
    socket.on('close', () => links.get(from) === socket && links.delete(from));
    receive(socket, `${role}-to-primary`, (message) => {
      if (message === null) warnMalformed(peer, 'Ignored a malformed message');
      else onMessage(from, message);
    });
  };
  return {
    onUpgrade(request, socket, head) {
      const hello = checkHello(request.headers[HELLO_HEADER], self);
      if (isLispingError(hello)) {
        warnRefused({ from: request.socket.remoteAddress, code: hello.code }, hello.message);
        const response = `HTTP/1.1 409 Conflict\r\nConnection: close\r\n\r\n${JSON.stringify(hello)}`;
        socket.on('error', () => undefined).end(response, () => socket.destroy());
        return;
      }
      const role = hello.role === 'replica' ? 'replica' : 'client';
      server.handleUpgrade(request, socket, head, (link) => accept(link, nodeId(hello.node), role));
    },
    send: (to, message) => send(links.get(to), message),
  };
}
