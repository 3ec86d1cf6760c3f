// The options that `simulate()` and `check()` share, and how both are stopped.
import { randomInt } from 'node:crypto';
import { LispingError } from '@lisping/core';
import { CallerWatch, type Input, type WithSettings } from '@lisping/runtime/driver';
import { FileSystems } from '@lisping/storage/io';
import type { Supervised } from '@lisping/runtime/local';
import { connector, inSession, fileSystemSettings } from './file-systems.ts';

/** The options that `check()` and `simulate()` share. */
export interface TestOptions<Progress> {
  /**
   * Paths, rows, or files in memory such as `{ lines: ['a b', 'c'] }`. Omit it for a job with a
   * `source`.
   */
  readonly input?: Input | undefined;
  /** The NameNode's web address, for `hdfs://` paths. [default: as for `lisping run`] */
  readonly nameNode?: string | undefined;
  /** `all` tests the job's properties on the whole input, in memory. [default: a sample by key] */
  readonly sample?: 'all' | undefined;
  /**
   * Any string or number. The same seed gives the same result, except that a time limit lets a
   * slower machine test fewer records. [default: random]
   */
  readonly seed?: string | number | undefined;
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

/** Calls `use` with the file systems of one test. */
export function withFileSystems<T>(
  options: Pick<WithSettings<TestOptions<never>>, 'input' | 'settings' | 'nameNode'>,
  use: (fileSystems: FileSystems) => Promise<T>,
): Promise<T> {
  const fileSystems = new FileSystems(connector(fileSystemSettings(options), () => undefined));
  return inSession(options, async () => {
    try {
      return await use(fileSystems);
    } finally {
      await fileSystems.close();
    }
  });
}

/**
 * Returns LISPING_SEED, or else a random seed. Ten digits make collisions unlikely and are still
 * easy to copy.
 */
export function defaultSeed(): string {
  return process.env['LISPING_SEED'] || String(randomInt(1_000_000_000, 10_000_000_000));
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
