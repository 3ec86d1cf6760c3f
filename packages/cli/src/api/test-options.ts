// The options that `simulate()` and `check()` share, and how both are stopped.
import { randomInt } from 'node:crypto';
import { LispingError } from '@lisping/core';
import { CallerWatch, inputsOf, type Input, type InputArgument } from '@lisping/driver';
import { FileSystems } from '@lisping/io';
import type { Supervised } from '@lisping/runtime';
import { connector, inSession, settingsOf } from './file-systems.ts';

/** The options that `check()` and `simulate()` share. */
export interface TestOptions<Progress> {
  /** Paths, rows, or files in memory such as `{ lines: ['a b', 'c'] }`. Omit it for a job with a `source`. */
  readonly input?: Input | undefined;
  /** Reads the subdirectories of input directories, to any depth. [default: false] */
  readonly recursive?: boolean | undefined;
  /** The number of reduce tasks, unless the job sets `reduces`. [default: 1, or for a dataset one per 256 MiB that a pass reads, and more for a small output] */
  readonly reduces?: number | undefined;
  /** The values for `context.parameter()`. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** Lets a dataset program skip unused columns and partitions, and choose broadcasts. [default: true] */
  readonly optimize?: boolean | undefined;
  /** The side files for `context.file()`: a local path or a URL for each name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /**
   * Environment variables for a job file. `TZ` must be the zone of the calling process.
   * [default: `{ TZ: 'UTC' }`]
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The NameNode's web address, for `hdfs://` paths. [default: as for `lisping run`] */
  readonly nameNode?: string | undefined;
  /** `all` tests the job's properties on the whole input, in memory. [default: a sample by key] */
  readonly sample?: 'all' | undefined;
  /** Rejects with `LISPING_E_STRICT` if the job passes, but a warning says that its output may be wrong. [default: false] */
  readonly strict?: boolean | undefined;
  /** Any string. The same seed gives the same result. [default: random] */
  readonly seed?: string | undefined;
  /** Stops the test. A job object stops only when progress is reported. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called as the test advances. An exception in it stops the test, and becomes the reason of the
   * rejection.
   */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Receives what a job file prints. [default: stdout] */
  readonly jobOutput?: NodeJS.WritableStream | undefined;
}

/** An array may list several files in memory, as a test from `--as-test` does. Any other array of objects holds rows. */
export function testInputsOf(input: Input | undefined): InputArgument[] {
  return inputsOf(input, { listsFiles: true });
}

/** Calls `use` with the file systems of one test. */
export function withFileSystems<T>(
  options: Pick<TestOptions<never>, 'input' | 'files' | 'nameNode'>,
  use: (fileSystems: FileSystems) => Promise<T>,
): Promise<T> {
  const fileSystems = new FileSystems(connector(settingsOf(options), () => undefined));
  return inSession(options, async () => {
    try {
      return await use(fileSystems);
    } finally {
      await fileSystems.close();
    }
  });
}

/** Ten digits make collisions unlikely and are still easy to copy. */
export function randomSeed(): string {
  return String(randomInt(1_000_000_000, 10_000_000_000));
}

/**
 * Runs a test until it ends, `signal` aborts or `onProgress` throws. `start` returns a worker, or a
 * promise if the test runs on this thread, where only an exception from `report` can stop it.
 */
export async function untilStopped<Progress, Result>(
  { signal, onProgress }: TestOptions<Progress>,
  isInThread: boolean,
  start: (report: (progress: Progress) => void) => Supervised<Result> | Promise<Result>,
): Promise<Result> {
  const watch = new CallerWatch(signal, () => {
    const message = 'Interrupted while testing the job';
    return new LispingError('LISPING_E_INTERRUPTED', message, { cause: signal?.reason });
  });
  const report = watch.guard(onProgress);
  let started: ReturnType<typeof start> | undefined;
  try {
    started = start((progress) => {
      report(progress);
      if (isInThread) watch.stopped.throwIfAborted();
    });
    return await watch.race(started instanceof Promise ? started : started.result);
  } finally {
    watch.close();
    if (!(started instanceof Promise)) await started?.stop();
  }
}
