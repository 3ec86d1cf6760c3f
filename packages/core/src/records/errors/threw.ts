// The error for an exception in a function of a job.
import { describeThrown } from './describe.ts';
import { LispingError, type JobFunction } from './lisping-error.ts';

/** A function of a job, or `codec` for the functions of its custom codecs. */
export type Thrower = JobFunction | 'codec';

const MAP_HINT = 'Handle this record in map(), or fix the input.';
const REDUCE_HINT = 'Handle this key in reduce(), or stop emitting it from map().';
const SOURCE_HINT = 'Fix the function at the reported location.';

const HINTS: Record<JobFunction, string> = {
  source: SOURCE_HINT,
  mapSetup: MAP_HINT,
  map: MAP_HINT,
  mapCleanup: MAP_HINT,
  combine: 'A combiner can run any number of times, so it must accept its own output as input.',
  partition:
    'partition() must return an integer from 0 to partitions - 1 for every key that map() emits.',
  reduceSetup: REDUCE_HINT,
  reduce: REDUCE_HINT,
  reduceCleanup: REDUCE_HINT,
  final: SOURCE_HINT,
};

export function threwError(name: Thrower, cause: unknown): LispingError {
  const message = `${name}() threw ${describeThrown(cause)}`;
  return name === 'codec'
    ? new LispingError('LISPING_E_CODEC', message, { cause })
    : new LispingError('LISPING_E_JOB_THREW', message, {
        hint: HINTS[name],
        functionName: name,
        cause,
      });
}
