// Connects a run to the clusters that its URLs name, with the user's flags and environment.
import type { Connect } from '@lisping/storage/io';
import { parseServer, urlOf } from './client/http/server.ts';
import type { HdfsOptions } from './client/options.ts';
import { createHdfsResolver, selectClient } from './client/resolve.ts';
import { hdfsFileSystem } from './file-system.ts';
import { principalAt } from './security/authenticate.ts';
import { cancelToken, getToken } from './client/delegation-token.ts';
import { areNamed, type NamedClusters } from './client/named-clusters.ts';

interface ConnectorOptions extends NamedClusters {
  /** Receives a message for the user before each retry. */
  readonly onWait: (message: string) => void;
}

/**
 * A prefix that marks delegated credentials as the user's own token, from LISPING_HDFS_TOKEN.
 * Lisping cancels the tokens that it has requested itself, but must not cancel that one.
 */
const BORROWED = '=';

/**
 * Returns the function that connects one run to its clusters. Credentials are a delegation token. A
 * cluster that the user has not named gets none, and no Kerberos ticket.
 *
 * @example
 * const files = new FileSystems(
 *   hdfsConnector({ nameNode, namedOrigins, environment: process.env, onWait }),
 * );
 */
export function hdfsConnector({ onWait, ...clusters }: ConnectorOptions): Connect {
  const resolve = createHdfsResolver(clusters);
  return async (origin, credentials) => {
    const options = { ...resolve(`${origin}/`).options, onWait };
    const token = credentials?.slice(credentials.startsWith(BORROWED) ? BORROWED.length : 0);
    const connect = await selectClient(clusters.environment);
    // Credentials from another machine imply trust, since that machine delegates them only for
    // clusters that its user has named.
    const isTrusted = credentials !== null || areNamed(options.nameNodes, clusters);
    if (!isTrusted) return hdfsFileSystem(connect({ ...options, isUntrusted: true }));
    return {
      ...hdfsFileSystem(connect({ ...options, ...(token !== undefined && { token }) })),
      async delegate() {
        if (options.token !== undefined) return BORROWED + options.token;
        return hasKerberos(options) ? await getToken(options) : null;
      },
      async revoke(given) {
        if (!given.startsWith(BORROWED)) await cancelToken(options, given);
      },
    };
  };
}

/** Whether a NameNode has asked this session for Kerberos. */
function hasKerberos({ nameNodes }: HdfsOptions): boolean {
  return nameNodes.some((url) => principalAt(urlOf(parseServer(url), '/').href) !== null);
}
