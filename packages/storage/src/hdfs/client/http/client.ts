// The WebHDFS request layer. It builds the URL of an operation, sends it to the active NameNode,
// and turns every error response into an HdfsFailure.
//
// A read or a write of data takes two steps. In step one, the NameNode answers with a redirect to a
// DataNode. In step two, the client transfers the bytes with that DataNode.
import { parseJson } from '@lisping/core';
import { cookieHeader, sendAuthenticated } from '../../security/authenticate.ts';
import { isKerberosError } from '../../security/kerberos-error.ts';
import { asksForPassword, passwordError } from './password.ts';
import { redactTokens } from '../../conf/redact-url.ts';
import { excerpt, readText, type TextResponse } from './body.ts';
import type { HttpResponse } from './exchange.ts';
import { FailedDataNodes } from './failed-data-nodes.ts';
import { HdfsFailure, invalidResponse, permanentFailure, RejectedOperation } from '../failure.ts';
import { encodePath, encodeQueryValue } from '../hdfs-path.ts';
import { createNameNodes, type NameNodes } from './name-nodes.ts';
import { createModeChooser, type ChooseMode } from '../modes.ts';
import { DEFAULT_RETRY_CONFIG, type HdfsOptions, type RetryConfig } from '../options.ts';
import { createActiveCheck, type Page } from './observers.ts';
import { remoteFailure } from './remote-exception.ts';
import { parseRedirect, type DataLocation } from './redirect.ts';
import { parseServer, urlOf, type Server } from './server.ts';
import { openTransport, type Call, type Transport } from './transport.ts';

/** One operation of the WebHDFS REST API. */
export interface Operation {
  readonly method: Call['method'];
  readonly op: string;
  readonly path: string;
  /**
   * Names must be in lower case, although Hadoop's guide has `startAfter`. After one capital, the
   * NameNode rebuilds the query, and so decodes each `%XX` in a value twice (ParamFilter.java).
   */
  readonly parameters?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** Whether the operation can safely be retried when its outcome is unknown. */
  readonly idempotent: boolean;
  /** True if the caller can do without the operation, so that a refusal needs no retry. */
  readonly hasFallback?: boolean;
}

export interface Client {
  readonly chooseMode: ChooseMode;
  readonly replication: HdfsOptions['replication'];
  readonly transport: Transport;
  readonly nameNodes: NameNodes;
  readonly failedDataNodes: FailedDataNodes;
  /** The operations that the server has turned out not to know. */
  readonly unsupported: Set<string>;
  readonly retry: RetryConfig;
  readonly onWait: (message: string) => void;
  /** Sends an operation to the NameNode. Retries if `read` rejects the response as invalid. */
  request<T>(operation: Operation, read: (reply: TextResponse) => T): Promise<T>;
  /** Step one of a data operation: asks the NameNode which DataNode to use. */
  locate(operation: Operation): Promise<DataLocation>;
  /**
   * Returns the headers that authenticate step two. HttpFS redirects to itself, and then needs its
   * cookie.
   */
  credentialsFor(server: Server): Readonly<Record<string, string>>;
}

/** The part of a client that operations without file data need. */
export type Requester = Pick<Client, 'request' | 'unsupported' | 'chooseMode' | 'retry' | 'onWait'>;

export function createClient(options: HdfsOptions): Client {
  const retry = { ...DEFAULT_RETRY_CONFIG, ...options.retry };
  const onWait = options.onWait ?? (() => undefined);
  const [first, ...others] = options.nameNodes.map(parseServer);
  if (first === undefined) throw new RangeError('At least one NameNode URL is required');
  const nameNodes = createNameNodes([first, ...others], retry, onWait);
  const transport = openTransport(retry, options.tls ?? {});
  const { isUntrusted = false } = options;
  const auth = authParameters(options);
  const assertActive = createActiveCheck((server, target) =>
    fetchPage(transport, options, server, target),
  );
  const sendWithoutCredentials = async (
    server: Server,
    operation: Operation,
  ): Promise<HttpResponse> => {
    const target = requestTarget(server, operation, {
      'user.name': options.user,
      doas: options.doAs,
    });
    const response = await transport.call({ method: operation.method, server, target });
    if (response.status !== 401) return response;
    response.body.destroy();
    throw untrustedError(server, operation);
  };
  const send = async (server: Server, operation: Operation): Promise<HttpResponse> => {
    if (operation.method === 'GET') await assertActive(server); // An observer refuses the others.
    if (isUntrusted) return await sendWithoutCredentials(server, operation);
    const response = await sendAuthenticated(
      urlOf(server, requestTarget(server, operation, auth)),
      (credentials) => {
        // Hadoop 2 rejects a `user.name` that is not the Kerberos user's.
        const hasKerberos = Object.keys(credentials).length > 0;
        const parameters = hasKerberos ? { ...auth, 'user.name': undefined } : auth;
        const target = requestTarget(server, operation, parameters);
        return transport.call({ method: operation.method, server, target, credentials });
      },
      ({ body }) => body.destroy(),
    );
    if (!asksForPassword(response)) return response;
    response.body.destroy();
    throw passwordError(urlOf(server, '/').origin + server.base);
  };
  return {
    chooseMode: createModeChooser(options.umask),
    replication: options.replication,
    transport,
    nameNodes,
    failedDataNodes: new FailedDataNodes(),
    unsupported: new Set(),
    retry,
    onWait,
    // A cluster that the user has not named is untrusted, and its redirects get no cookie. It could
    // otherwise redirect to the user's own cluster, with an operation of its choice.
    credentialsFor: (server) => (isUntrusted ? {} : cookieHeader(urlOf(server, '/'))),
    request: async (operation, read) =>
      await nameNodes.request({
        idempotent: operation.idempotent,
        send: async (nameNode) =>
          read(await readSuccess(await send(nameNode, operation), operation)),
      }),
    locate: async (operation) =>
      await nameNodes.request({
        // A redirect has no side effects.
        idempotent: true,
        send: async (nameNode) => {
          const response = await send(nameNode, operation);
          if (response.status === 200) return { kind: 'inline', response };
          if (response.status !== 307) throw await readFailure(response, operation);
          const location = parseRedirect(response, operation.path, nameNode, options.hosts ?? {});
          await readText(response);
          return location;
        },
      }),
  };
}

/**
 * Requests a page outside WebHDFS, which a cluster may protect separately, and where a delegation
 * token is not valid. Returns null if the user cannot log in there.
 */
async function fetchPage(
  transport: Transport,
  { isUntrusted, token, user }: HdfsOptions,
  server: Server,
  path: string,
): Promise<Page> {
  const get = async (
    credentials: Readonly<Record<string, string>>,
  ): Promise<HttpResponse & TextResponse> => {
    const isNamed = user !== undefined && Object.keys(credentials).length === 0;
    const separator = path.includes('?') ? '&' : '?';
    const target = isNamed ? `${path}${separator}user.name=${encodeQueryValue(user)}` : path;
    const response = await transport.call({ method: 'GET', server, target, credentials });
    return { ...response, text: await readText(response) };
  };
  if (isUntrusted === true || token !== undefined) return await get({});
  try {
    return await sendAuthenticated(urlOf(server, path), get);
  } catch (error) {
    if (isKerberosError(error)) return null;
    throw error;
  }
}

function untrustedError(server: Server, { op, path }: Operation): HdfsFailure {
  const { origin } = urlOf(server, '/');
  return permanentFailure(
    'LISPING_E_HDFS_DENIED',
    `${op} ${path}: ${origin} requires authentication, but you have not named this cluster`,
    'Lisping sends a token or a ticket only to the clusters that you name, and not to one that a table names. If you trust this one, pass its address with `--namenode`. For several clusters, omit the NameNode, and list their nameservices in HADOOP_CONF_DIR.',
  );
}

type AuthParameters = Readonly<Record<string, string | undefined>>;

/**
 * Returns the query parameters that authenticate a request. A delegation token identifies the user.
 * HDFS rejects a request that also has `user.name`.
 */
function authParameters({ user, token, doAs }: HdfsOptions): AuthParameters {
  return token === undefined
    ? { 'user.name': user, doas: doAs }
    : { delegation: token, doas: doAs };
}

function requestTarget(
  { base }: Server,
  { op, path, parameters }: Operation,
  auth: AuthParameters,
): string {
  const query = Object.entries({ op, ...parameters, ...auth })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeQueryValue(String(value))}`);
  return `${base}/webhdfs/v1${encodePath(path)}?${query.join('&')}`;
}

/** Reads the body of a 2xx response. Throws an HdfsFailure for any other status. */
export async function readSuccess(
  response: HttpResponse,
  operation: Operation,
): Promise<TextResponse> {
  if (response.status < 200 || response.status > 299) {
    throw await readFailure(response, operation);
  }
  return { from: response.from, text: await readText(response) };
}

/** The statuses with which a gateway refuses an operation that it does not know. */
const GATEWAY_REFUSALS = [400, 403, 405, 501];

/** Converts an error response into an HdfsFailure. */
export async function readFailure(
  response: HttpResponse,
  { op, path, hasFallback }: Operation,
): Promise<HdfsFailure> {
  const { status, from } = response;
  const description = `${op} ${path}`;
  // An error page may quote the URL of the request.
  const text = redactTokens(await readText(response));
  const remote = remoteFailure(parseJson(text), description, status);
  if (remote !== null) return remote;
  if (status === 401) {
    return permanentFailure(
      'LISPING_E_HDFS_DENIED',
      `${description}: ${from} requires authentication`,
    );
  }
  if (hasFallback === true && GATEWAY_REFUSALS.includes(status))
    return new RejectedOperation(`${description}: HTTP ${status} from ${from}`);
  if (status < 500)
    return invalidResponse(from, `HTTP ${status} for ${description}: ${excerpt(text)}`);
  const page = excerpt(text.slice(0, 10_000).replaceAll(/<(style|title)[^]*?<\/\1>|<[^>]*>/g, ' '));
  const message = `${description}: HTTP ${status} from ${from}: ${page}`;
  return new HdfsFailure('LISPING_E_HDFS', message, { retryAction: 'retry', indeterminate: true });
}
