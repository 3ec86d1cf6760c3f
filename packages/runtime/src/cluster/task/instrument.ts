// Wraps a job's functions to observe their progress, and the record that they are working on.
import { writeSync } from 'node:fs';
import type { AnyJob, Context, Emit, MapContext, RecordRef } from '@lisping/core';

const PROGRESS_INTERVAL_MS = 100;
const STEPS_PER_CHECK_MAX = 32;

/** Limits the rate of progress reports. */
export class Pacer {
  readonly #report: () => void;
  #stepsPerCheck = 1;
  #steps = 0;
  #checkedAt = 0;
  #reportedAt = 0;

  constructor(report: () => void) {
    this.#report = report;
  }

  /**
   * Notes one record, value or emitted pair. Reading the clock is costly, so the faster the steps,
   * the fewer read it.
   */
  step(): void {
    if (++this.#steps < this.#stepsPerCheck) return;
    this.#steps = 0;
    const now = this.check();
    const isFast = now - this.#checkedAt < 1;
    this.#stepsPerCheck = isFast ? Math.min(2 * this.#stepsPerCheck, STEPS_PER_CHECK_MAX) : 1;
    this.#checkedAt = now;
  }

  /** Reports progress unless it was just reported, and returns the time. */
  check(): number {
    const now = performance.now();
    if (now - this.#reportedAt >= PROGRESS_INTERVAL_MS) {
      this.#reportedAt = now;
      this.#report();
    }
    return now;
  }
}

/** Runs before and after each call of `map` or `reduce`. */
interface Trace {
  readonly before: () => void;
  readonly after: () => void;
}

/** Keeps the current record on the first line of a file, which outlives a crash. */
export function traceRecords(fd: number, where: () => RecordRef | undefined): Trace {
  const write = (line: string): void => {
    try {
      writeSync(fd, `${line}\n`, 0);
    } catch {
      // A full disk must not be blamed on the job's function.
    }
  };
  return { before: () => write(JSON.stringify(where())), after: () => write('') };
}

/**
 * Returns the job with functions that report progress to `pacer`, which keeps the task from timing
 * out. As on Hadoop, reading a record or value, emitting, counters and status all count as
 * progress.
 */
export function instrument(job: AnyJob, pacer: Pacer, trace: Trace | null): AnyJob {
  const { map, combine, reduce } = job;
  const pacedEmit = memoizeLast(
    (emit: Emit<unknown, unknown>): Emit<unknown, unknown> =>
      (...pair) => {
        pacer.step();
        emit(...pair);
      },
  );
  const pacedContext = memoizeLast((context: Context) => paceContext(context, pacer));
  const pacedMapContext = memoizeLast((context: MapContext) => paceContext(context, pacer));
  const paced =
    (call: NonNullable<AnyJob['reduce']>, around: Trace | null): typeof call =>
    (key, values, emit, context) => {
      pacer.step();
      around?.before();
      const result = call(key, paceValues(values, pacer), pacedEmit(emit), pacedContext(context));
      around?.after();
      return result;
    };
  return {
    ...job,
    map(record, emit, context) {
      pacer.step();
      trace?.before();
      const result = map(record, pacedEmit(emit), pacedMapContext(context));
      trace?.after();
      return result;
    },
    combine:
      combine.kind === 'function' ? { ...combine, combine: paced(combine.combine, null) } : combine,
    reduce: reduce && paced(reduce, trace),
  };
}

/** Changes the engine's iterator in place, so that it keeps its checks against misuse. */
function paceValues(values: Iterable<unknown>, pacer: Pacer): Iterable<unknown> {
  const iterator = values as IterableIterator<unknown>; // the values are their own iterator
  const next = iterator.next.bind(iterator);
  iterator.next = () => {
    pacer.step();
    return next();
  };
  return iterator;
}

/**
 * Returns a context whose `counter` and `status` always read the clock, so a slow job can use them
 * to avoid a timeout.
 */
function paceContext<C extends Context>(context: C, pacer: Pacer): C {
  // Copy the descriptors, because spreading would invoke the getters.
  const prototype = Reflect.getPrototypeOf(context);
  const copy = Object.create(prototype, Object.getOwnPropertyDescriptors(context)) as C;
  copy.counter = (name, n) => {
    pacer.check();
    context.counter(name, n);
  };
  copy.status = (text) => {
    pacer.check();
    context.status(text);
  };
  return copy;
}

/** Avoids an allocation per record while the argument stays the same. */
function memoizeLast<T>(wrap: (argument: T) => T): (argument: T) => T {
  let last: { readonly argument: T; readonly result: T } | undefined;
  return (argument) => {
    if (last === undefined || last.argument !== argument)
      last = { argument, result: wrap(argument) };
    return last.result;
  };
}
