// Parses and validates the NameNode's redirect to a DataNode.
import { redactUrl } from '../../conf/redact-url.ts';
import { excerpt } from './body.ts';
import type { HttpResponse } from './exchange.ts';
import { HdfsFailure, invalidResponse } from '../failure.ts';
import { encodePath } from '../hdfs-path.ts';
import { applyHostMap, parseLocation, type Server } from './server.ts';

export type DataLocation =
  | {
      readonly kind: 'redirect';
      readonly server: Server;
      readonly target: string;
      /** The NameNode that issued the redirect. */
      readonly nameNode: Server;
      /** The DataNode's host name in the redirect, before the host map is applied. */
      readonly advertised: string;
    }
  /** HttpFS returns the data itself instead of redirecting. */
  | { readonly kind: 'inline'; readonly response: HttpResponse };

/** Reads the Location header of a redirect for `path`. Rejects a downgrade from HTTPS to HTTP. */
export function parseRedirect(
  { from, headers }: HttpResponse,
  path: string,
  nameNode: Server,
  hosts: Readonly<Record<string, string>>,
): DataLocation {
  const location = headers.location ?? '';
  const parsed = parseLocation(location);
  if (parsed === null)
    throw invalidResponse(from, `bad redirect to ${excerpt(redactUrl(location))}`);
  if (nameNode.protocol === 'https:' && parsed.server.protocol === 'http:')
    throw downgradeError(from);
  return {
    kind: 'redirect',
    server: applyHostMap(parsed.server, hosts),
    target: restoreDecomposedPath(parsed.target, path),
    nameNode,
    advertised: parsed.server.host,
  };
}

/**
 * The NameNode normalizes the path in a redirect to NFC (through Java's `URI.toASCIIString`), so
 * `e` plus an accent becomes `é` and names a different file. Restore the original path.
 */
function restoreDecomposedPath(target: string, path: string): string {
  if (path === path.normalize('NFC')) return target;
  return target.replace(/(\/webhdfs\/v1)[^?]*/, (_, prefix: string) => prefix + encodePath(path));
}

function downgradeError(from: string): HdfsFailure {
  return new HdfsFailure(
    'LISPING_E_HDFS_BAD_RESPONSE',
    `${from} redirected from HTTPS to HTTP, which would expose the data and the token`,
    {
      retryAction: 'fail',
      hint: 'Set dfs.http.policy to HTTPS_ONLY on the DataNodes, or use an http:// NameNode URL.',
    },
  );
}
