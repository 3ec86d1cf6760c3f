// Makes the timers that a job can read run ahead of real time, as if its machine had stalled.
import { replaceCalls } from '@lisping/runtime/host';

/** The real `performance.now`, for the check's own measurements. */
export const realNow: () => number = performance.now.bind(performance);
const realNanoseconds = process.hrtime.bigint.bind(process.hrtime);

const NS_PER_MS = 1_000_000n;
const NS_PER_SECOND = 1_000_000_000n;

/**
 * Adds `aheadMs()`, an integer, to each reading of a timer. Returns a function that restores the
 * timers.
 */
export function advanceTimers(aheadMs: () => number): () => void {
  const nanoseconds = (): bigint => realNanoseconds() + BigInt(aheadMs()) * NS_PER_MS;
  const undo = [
    replaceCalls(performance, 'now', () => realNow() + aheadMs()),
    replaceCalls(process, 'uptime', (uptime) => Number(uptime()) + aheadMs() / 1000),
    replaceCalls(process.hrtime, 'bigint', nanoseconds),
    replaceCalls(process, 'hrtime', (_hrtime, _self, [since]) => {
      const elapsed = nanoseconds() - nanosecondsOf(since);
      return [Number(elapsed / NS_PER_SECOND), Number(elapsed % NS_PER_SECOND)];
    }),
  ];
  return () => undo.forEach((restore) => restore());
}

/**
 * Converts the optional argument of `process.hrtime`, which is an earlier `[seconds, nanoseconds]`.
 */
function nanosecondsOf(time: unknown): bigint {
  if (!Array.isArray(time)) return 0n;
  return BigInt(Number(time[0])) * NS_PER_SECOND + BigInt(Number(time[1]));
}
