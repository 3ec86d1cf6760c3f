// Makes URLs safe to print.
import { LispingError } from '@lisping/core';

/** Removes the user name and password, and the query, which may contain a delegation token. */
export function redactUrl(url: string): string {
  return url.replace(/(^|\/\/|,)[^/?#]*@/g, '$1…@').replace(/\?.*$/s, '');
}

/** Removes the delegation tokens from any URLs in a server's response. */
export function redactTokens(text: string): string {
  return text.replaceAll(/\b(delegation|token)(=|%3D)[\w-]+/gi, '$1$2…');
}

/** @throws LISPING_E_CONFIG if a path is a URL with a token, which later messages would quote. */
export function assertNoToken(path: string): void {
  if (!/:\/\/.*[?&](delegation|token)=/is.test(path)) return;
  throw new LispingError(
    'LISPING_E_CONFIG',
    `The URL ${redactUrl(path)} has a token in its query`,
    {
      hint: 'Remove the query, and set LISPING_HDFS_TOKEN to the token.',
    },
  );
}
