// Keeps requests away from an observer NameNode. Unlike a standby, it answers reads, from a state
// that may be a minute old. Hadoop protects its RPC clients from that (GlobalStateIdContext), but
// not those of WebHDFS.
import { HdfsFailure } from '../failure.ts';
import { authorityOf, type Server } from './server.ts';

/** An administrator may turn the active NameNode into an observer while a client is connected. */
const RECHECK_MS = 30_000;

/**
 * Returns a function that throws unless a NameNode is active. It asks Hadoop's IsActiveServlet,
 * which answers 405 for a standby or an observer. Any other status passes, since gateways and the
 * releases that predate observers lack the servlet. `fetchStatus` sends a GET request.
 */
export function createActiveCheck(
  fetchStatus: (server: Server, target: string) => Promise<number | null>,
): (server: Server) => Promise<void> {
  const checks = new Map<Server, { readonly result: Promise<void>; readonly expiresAt: number }>();
  const ask = async (server: Server): Promise<void> => {
    if ((await fetchStatus(server, `${server.base}/isActive`)) !== 405) return;
    const message = `The NameNode ${authorityOf(server)} is a standby or an observer`;
    throw new HdfsFailure('LISPING_E_HDFS_STANDBY', message, { retryAction: 'failover' });
  };
  return (server) => {
    const known = checks.get(server);
    if (known !== undefined && performance.now() < known.expiresAt) return known.result;
    const result = ask(server);
    checks.set(server, { result, expiresAt: performance.now() + RECHECK_MS });
    result.catch(() => checks.delete(server));
    return result;
  };
}
