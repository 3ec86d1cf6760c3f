// Reads the in-memory records of a job with a `source`.
import { describeValue } from '../../errors/describe.ts';
import { isLispingError, LispingError } from '../../errors/lisping-error.ts';
import { threwError } from '../../errors/threw.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { isIterable } from '../../job/validate.ts';

/**
 * Calls `record` for each record of the job's source, with its index as the offset.
 *
 * @throws `LISPING_E_JOB_THREW` if the source throws or does not return an iterable.
 * @example
 * readSource(job, task.record);
 */
export function readSource(job: AnyJob, record: (record: unknown, offset: number) => void): void {
  let offset = 0;
  for (const each of recordsOf(job)) record(each, offset++);
}

/** Iterates the source. Only its own exceptions are wrapped, not those of the consumer. */
function* recordsOf({ source }: AnyJob): Generator<unknown, void, undefined> {
  if (source === null) return;
  const records = guardSource(() => {
    const iterable: unknown = typeof source === 'function' ? source() : source;
    if (isIterable(iterable)) return iterable[Symbol.iterator]();
    throw new LispingError('LISPING_E_JOB_THREW', `source() returned ${describeValue(iterable)}`, {
      hint: 'Return an iterable, such as an array or a generator.',
    });
  });
  let isExhausted = false;
  try {
    for (;;) {
      const next = guardSource(() => records.next());
      isExhausted = next.done === true;
      if (next.done === true) return;
      yield next.value; // not a copy: the job may rely on the record's identity
    }
  } finally {
    if (!isExhausted) records.return?.();
  }
}

function guardSource<T>(action: () => T): T {
  try {
    return action();
  } catch (cause) {
    if (isLispingError(cause)) throw cause;
    throw threwError('source', cause);
  }
}
