// Retry with exponential backoff. Transient errors are limited by a number of attempts, and waiting
// for an unavailable NameNode by a total time.
//
// For example, with two NameNodes that refuse connections, the default waits are 0, 100, 0, 200, 0,
// 400 ms and so on: the other server is tried at once, and the backoff doubles after each round.
import { setTimeout as sleep } from 'node:timers/promises';
import { growBackoff, withJitter } from '@lisping/storage/http';
import type { HdfsFailure } from '../failure.ts';
import type { RetryConfig } from '../options.ts';

export interface RetryPolicy {
  /** Records a failure. Returns the backoff in milliseconds, or null to give up. */
  nextBackoff(failure: HdfsFailure): number | null;
  /** Restores the full retry budget, after the operation has made progress. */
  reset(): void;
}

/** `serverCount` servers are tried in turn, with a backoff after each full round. */
export function createRetryPolicy(retry: RetryConfig, serverCount = 1): RetryPolicy {
  let startedAt = performance.now();
  let failures = 0;
  // The failure count when a server last reported standby or "try later".
  let lastAliveAt = -serverCount;
  return {
    nextBackoff: ({ retryAction }) => {
      failures++;
      if (retryAction === 'failover' || retryAction === 'wait') lastAliveAt = failures;
      const rounds = Math.floor(failures / serverCount);
      const isRound = failures % serverCount === 0 || retryAction === 'wait';
      const backoffMs = isRound ? growBackoff(rounds, retry.backoffMs, retry.maxBackoffMs) : 0;
      const isInTime = performance.now() - startedAt + backoffMs <= retry.unavailableTimeoutMs;
      switch (retryAction) {
        case 'fail':
          return null;
        case 'retry': {
          // If one NameNode is dead and the other is in standby, a failover is probably under way.
          const isFailingOver = failures - lastAliveAt < serverCount && isInTime;
          return isFailingOver || failures < retry.maxAttempts * serverCount ? backoffMs : null;
        }
        case 'failover':
        case 'wait':
          return isInTime ? backoffMs : null;
      }
    },
    reset: () => {
      failures = 0;
      lastAliveAt = -serverCount;
      startedAt = performance.now();
    },
  };
}

/** Reports the failure to the user, then sleeps. */
export async function backOff(
  failure: HdfsFailure,
  backoffMs: number,
  onWait: (message: string) => void,
): Promise<void> {
  onWait(`${failure.message}; retrying in ${backoffMs / 1000} s`);
  await sleep(withJitter(backoffMs));
}
