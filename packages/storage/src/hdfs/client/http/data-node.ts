// The second step of a WebHDFS read or write: the request to the DataNode to which the NameNode has
// redirected. If it fails, the client asks the NameNode for a different DataNode, or retries the
// same one if there is no other.
import { lookup } from 'node:dns/promises';
import type { Client, Operation } from './client.ts';
import type { HttpResponse } from './exchange.ts';
import { HdfsFailure, UnlistedIoException } from '../failure.ts';
import type { DataLocation } from './redirect.ts';
import { createRetryPolicy, backOff } from './retry.ts';

/**
 * Calls `use` with the location that the NameNode returns, until it succeeds or the retries are
 * exhausted. The operation is built anew for each attempt, so that a write can use a fresh path:
 * the server may still carry out a failed attempt later.
 */
export async function withDataNode<T>(
  client: Client,
  nextOperation: () => Operation,
  use: (location: DataLocation, operation: Operation) => Promise<T>,
): Promise<T> {
  const policy = createRetryPolicy(client.retry);
  const excluded = new Set(client.failedDataNodes.list());
  for (;;) {
    const operation = nextOperation();
    const location = await locateExcluding(client, operation, excluded);
    try {
      const result = await use(location, operation).catch(blameDataNode);
      // Another DataNode has succeeded, so the fault lay with the excluded ones, and not with the
      // request.
      client.failedDataNodes.add(excluded);
      return result;
    } catch (error) {
      if (!(error instanceof HdfsFailure)) throw error;
      if (error.indeterminate && !operation.idempotent) throw error;
      const backoffMs = policy.nextBackoff(error);
      if (backoffMs === null) throw withAddressHint(error, location);
      if (location.kind === 'redirect') {
        if (error.retryAction === 'failover') client.nameNodes.failOver(location.nameNode);
        if (error.retryAction === 'retry') excluded.add(await addressOf(location.advertised));
      }
      await backOff(error, backoffMs, client.onWait);
    }
  }
}

/**
 * A DataNode answers 403 for every IOException but a missing file (Hadoop's ExceptionHandler.java),
 * also for its own lost connection to the NameNode. So another DataNode may succeed, and a write
 * may have begun.
 */
function blameDataNode(error: unknown): never {
  if (!(error instanceof UnlistedIoException)) throw error;
  throw new HdfsFailure(error.code, error.message, { retryAction: 'retry', indeterminate: true });
}

/**
 * Resolves a DataNode's host name. Redirects contain host names, but `excludedatanodes` accepts
 * only IP addresses.
 */
async function addressOf(host: string): Promise<string> {
  return await lookup(host, 4).then(
    ({ address }) => address,
    () => host, // the name resolves only inside the cluster
  );
}

async function locateExcluding(
  client: Client,
  operation: Operation,
  excluded: Set<string>,
): Promise<DataLocation> {
  if (excluded.size > 0) {
    const excludedatanodes = [...excluded].join(',');
    const parameters = { ...operation.parameters, excludedatanodes };
    try {
      return await client.locate({ ...operation, parameters });
    } catch (error) {
      if (!(error instanceof HdfsFailure) || error.retryAction !== 'fail') throw error;
      excluded.clear(); // no other DataNode has the data
    }
  }
  return await client.locate(operation);
}

/** Fetches from the location with a GET request, unless the data came inline. */
export async function fetchFrom(client: Client, location: DataLocation): Promise<HttpResponse> {
  if (location.kind === 'inline') return location.response;
  const { server, target } = location;
  return await client.transport.call({ method: 'GET', server, target });
}

/** Adds a hint for the most common cause: DataNode host names that resolve only in the cluster. */
function withAddressHint(failure: HdfsFailure, location: DataLocation): HdfsFailure {
  const isUnreachable = failure.code === 'LISPING_E_NETWORK' && !failure.indeterminate;
  if (!isUnreachable || failure.retryAction === 'fail' || location.kind === 'inline')
    return failure;
  return new HdfsFailure('LISPING_E_NETWORK', `The DataNode is unreachable. ${failure.message}`, {
    retryAction: failure.retryAction,
    hint: `HDFS advertises it as ${location.advertised}. If this machine reaches it at a different address, set LISPING_HDFS_HOSTS=${location.advertised}=ADDRESS. Otherwise use an HttpFS gateway.`,
    cause: failure.cause,
  });
}
