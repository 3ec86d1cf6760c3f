// Decides which servers may get the user's token or Kerberos ticket. A table's metadata can name
// any host, so only the clusters that the user has named qualify. One cluster has many names, such
// as `hdfs://prod`, `hdfs://nn:8020` and `webhdfs://nn:9870`, so names are compared by the web
// addresses to which they resolve.
//
// The connector asks once for each origin, so the code for tables needs no checks of its own. A
// command that fails to pass on its paths is denied access, and leaks nothing. A catalog's reply
// names no cluster, and a DNS alias counts as another cluster. A named NameNode is trusted to
// choose its DataNodes.
import { isLispingError } from '@lisping/core';
import { parseServer, urlOf } from './http/server.ts';
import { createHdfsResolver, type ResolverOptions } from './resolve.ts';
import { configuredAuthorities } from '../conf/addresses.ts';
import { localConfiguration } from '../conf/local-configuration.ts';

export interface NamedClusters extends Pick<ResolverOptions, 'nameNode' | 'environment'> {
  /** The origins of the user's own inputs, side files and output, such as `webhdfs://nn:9870`. */
  readonly namedOrigins: readonly string[];
}

const DEFAULT_CLUSTER = 'hdfs://';

/**
 * Returns true if the user has named all these web addresses: in a path, a flag, a variable or
 * Hadoop's configuration.
 */
export function areNamed(nameNodes: readonly string[], clusters: NamedClusters): boolean {
  const unnamed = new Set(nameNodes.map(toWebOrigin));
  for (const origin of listNamedOrigins(clusters)) {
    for (const address of resolveWebOrigins(origin, clusters)) unnamed.delete(address);
    if (unnamed.size === 0) return true;
  }
  return false;
}

/**
 * Yields the configured clusters last, so that most runs need not read the configuration for them.
 */
function* listNamedOrigins({ namedOrigins, environment }: NamedClusters): Generator<string> {
  yield* namedOrigins;
  yield DEFAULT_CLUSTER;
  for (const authority of configuredAuthorities(localConfiguration(environment)))
    yield `hdfs://${authority}`;
}

/**
 * Returns nothing for an origin that cannot be resolved. A run that uses the origin reports the
 * error.
 */
function resolveWebOrigins(origin: string, options: ResolverOptions): string[] {
  try {
    return createHdfsResolver(options)(`${origin}/`).options.nameNodes.map(toWebOrigin);
  } catch (error) {
    if (isLispingError(error)) return [];
    throw error;
  }
}

/**
 * Returns the form in which addresses are compared, such as `http://nn:9870`. The protocol and the
 * port count too: a table must not turn HTTPS into HTTP, or choose another process on the host.
 */
function toWebOrigin(url: string): string {
  return urlOf(parseServer(url), '/').origin;
}
