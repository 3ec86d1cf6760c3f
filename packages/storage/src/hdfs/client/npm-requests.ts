// Sends WebHDFS operations through the npm package `webhdfs`, so that its adapter can share the
// operations of the built-in client. The package's public methods discard results, such as the
// boolean of RENAME, and lack several operations. So this makes the two calls that each of them
// makes.
import { parseJson } from '@lisping/core';
import type { PackageClient, PackageResponse } from 'webhdfs';
import { HdfsFailure } from './failure.ts';
import { encodePath } from './hdfs-path.ts';
import type { Requester } from './http/client.ts';
import { createActiveCheck } from './http/observers.ts';
import { remoteFailure } from './http/remote-exception.ts';
import { urlOf, type Server } from './http/server.ts';
import { createModeChooser } from './modes.ts';
import { DEFAULT_RETRY_CONFIG, type HdfsOptions } from './options.ts';

/** An error response. The package's own errors drop the class of the Java exception. */
class ErrorResponse extends Error {
  readonly json: unknown;
  readonly status: number;

  constructor(message: string, json: unknown, status: number) {
    super(message);
    this.json = json;
    this.status = status;
  }
}

/** Converts an error of the package. `request` is the operation and its path. */
export function toFailure(error: Error, request: string): HdfsFailure {
  const remote = error instanceof ErrorResponse && remoteFailure(error.json, request, error.status);
  if (remote) return remote;
  const details = { retryAction: 'fail', indeterminate: true, cause: error } as const;
  return new HdfsFailure('LISPING_E_HDFS', error.message, details);
}

export function createPackageRequester(
  client: PackageClient,
  server: Server,
  { umask, onWait = () => undefined }: HdfsOptions,
): Requester {
  const parseError = client['_parseError'].bind(client);
  client['_parseError'] = (body, _isStrict, status = 403) => {
    const { message } = parseError(body, false, status);
    return new ErrorResponse(message, typeof body === 'string' ? parseJson(body) : body, status);
  };
  const assertActive = createActiveCheck(async (_, target) => {
    const { response } = await send(client, 'GET', urlOf(server, target).href);
    return response ? { status: response.statusCode, text: readBody(response) } : null;
  });
  return {
    chooseMode: createModeChooser(umask),
    unsupported: new Set(),
    retry: { ...DEFAULT_RETRY_CONFIG, maxAttempts: 1, unavailableTimeoutMs: 0 },
    onWait,
    async request({ method, op, path, parameters = {} }, read) {
      if (method === 'GET') await assertActive(server);
      const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
      const url = client['_getOperationEndpoint'](op, encodePath(path), Object.fromEntries(given));
      const { error, response } = await send(client, method, url);
      if (error) throw toFailure(error, `${op} ${path}`);
      return read({ from: 'the npm package webhdfs', text: readBody(response) });
    },
  };
}

/** Returns the text of a body, which the package has parsed if it is JSON. */
function readBody(response: PackageResponse | undefined): string {
  const body = response?.body ?? '';
  return typeof body === 'string' ? body : JSON.stringify(body);
}

function send(
  client: PackageClient,
  method: string,
  url: string,
): Promise<{ error: Error | null; response: PackageResponse | undefined }> {
  return new Promise((resolve) => {
    client['_sendRequest'](method, url, (error, response) => resolve({ error, response }));
  });
}
