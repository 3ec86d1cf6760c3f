// Asks HDFS who the user is. A cluster with Kerberos ignores `user.name`, and derives the name from
// the principal by rules that only it knows (hadoop.security.auth_to_local).
import { createClient } from './http/client.ts';
import { parsePath } from './http/schemas.ts';
import type { HdfsOptions } from './options.ts';

/**
 * The name that HDFS gives to a client with these options: that of the Kerberos principal or the
 * token's owner, or `options.user` on a cluster with simple authentication.
 *
 * @throws LISPING_E_KERBEROS, and the errors of any HDFS operation.
 */
export async function resolveUser(options: HdfsOptions): Promise<string> {
  const client = createClient(options);
  const operation = { method: 'GET', op: 'GETHOMEDIRECTORY', path: '/', idempotent: true } as const;
  try {
    const home = await client.request(operation, parsePath);
    return home.slice(home.lastIndexOf('/') + 1);
  } finally {
    client.transport.close();
  }
}
