// Keeps requests away from an observer NameNode. Unlike a standby, it answers reads, from a state
// that may be a minute old. Hadoop protects its RPC clients from that (GlobalStateIdContext), but
// not those of WebHDFS.
import { HdfsFailure } from '../failure.ts';
import { authorityOf, type Server } from './server.ts';
import type { Transport } from './transport.ts';

/**
 * Asks Hadoop's IsActiveServlet, which answers 405 for a standby or an observer. Any other status
 * passes, since gateways and the releases that predate observers lack the servlet.
 */
export async function assertActive(transport: Transport, server: Server): Promise<void> {
  const target = `${server.base}/isActive`;
  const { status, body } = await transport.call({ method: 'GET', server, target });
  body.destroy();
  if (status !== 405) return;
  const message = `The NameNode ${authorityOf(server)} is a standby or an observer`;
  throw new HdfsFailure('LISPING_E_HDFS_STANDBY', message, { retryAction: 'failover' });
}
