// Failover between the NameNodes of a nameservice. The client finds the active one by trying them
// in turn, with backoff, within the retry budget.
import { HdfsFailure } from '../failure.ts';
import type { RetryConfig } from '../options.ts';
import type { Server } from './server.ts';
import { createRetryPolicy, backOff } from './retry.ts';

export interface NameNodes {
  /** Retries until the request succeeds. Throws the last failure when the budget is exhausted. */
  request<T>(request: NameNodeRequest<T>): Promise<T>;
  /** Moves on from a NameNode that a DataNode has reported as not active. */
  failOver(nameNode: Server): void;
}

interface NameNodeRequest<T> {
  readonly send: (nameNode: Server) => Promise<T>;
  /**
   * Whether the request is safe to repeat. If not, a failure after which it may have taken effect
   * is thrown, and not retried.
   */
  readonly idempotent: boolean;
}

export function createNameNodes(
  servers: readonly [Server, ...Server[]],
  retry: RetryConfig,
  onWait: (message: string) => void,
): NameNodes {
  let active = 0;
  const failOver = (failed: Server): void => {
    // A concurrent request may have failed over already. Advancing again would undo that.
    if (servers[active] === failed) active = (active + 1) % servers.length;
  };
  return {
    failOver,
    request: async ({ send, idempotent }) => {
      const policy = createRetryPolicy(retry, servers.length);
      for (;;) {
        const nameNode = servers[active] ?? servers[0];
        try {
          return await send(nameNode);
        } catch (error) {
          if (!(error instanceof HdfsFailure)) throw error;
          if (error.indeterminate && !idempotent) throw error;
          const backoffMs = policy.nextBackoff(error);
          if (backoffMs === null) throw withAddressHint(error);
          if (error.retryAction !== 'wait') failOver(nameNode);
          const isRoutine = error.retryAction === 'failover' && backoffMs === 0; // met a standby
          if (!isRoutine) await backOff(error, backoffMs, onWait);
        }
      }
    },
  };
}

/** Adds a hint about the address if no connection was made. TLS errors keep their own hint. */
function withAddressHint(failure: HdfsFailure): HdfsFailure {
  const isUnreachable = failure.code === 'LISPING_E_NETWORK' && !failure.indeterminate;
  if (!isUnreachable || failure.retryAction === 'fail') return failure;
  return new HdfsFailure(failure.code, `The NameNode is unreachable. ${failure.message}`, {
    retryAction: failure.retryAction,
    hint: 'Check its web address (--namenode or LISPING_NAMENODE, usually port 9870, 9871 with TLS, or 50070 in Hadoop 2), that it is running, and that no firewall blocks it.',
    cause: failure.cause,
  });
}
