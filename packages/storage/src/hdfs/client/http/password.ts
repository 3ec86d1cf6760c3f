// Recognizes a server that asks for a password, such as a Knox gateway. Lisping has no such login.
import type { IncomingHttpHeaders } from 'node:http';
import type { LispingError } from '@lisping/core';
import { permanentFailure } from '../failure.ts';
import { redactUrl } from '../../conf/redact-url.ts';

export const PASSWORD_HINT =
  'Lisping cannot log in to a gateway such as Knox with a password. Run the command on a machine that reaches the cluster directly, such as an edge node, with HADOOP_CONF_DIR or the web addresses of the NameNode and the ResourceManager themselves.';

/** Returns true if the response is a challenge for HTTP's Basic or Digest authentication. */
export function asksForPassword({
  status,
  headers,
}: {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}): boolean {
  return status === 401 && /(^|,) *(Basic|Digest)\b/i.test(headers['www-authenticate'] ?? '');
}

/** Returns the error for the server at `url`, which has asked for a password. */
export function passwordError(url: string): LispingError {
  const message = `${redactUrl(url)} asks for a password (HTTP 401), which Lisping does not support`;
  return permanentFailure('LISPING_E_CONFIG', message, PASSWORD_HINT);
}
