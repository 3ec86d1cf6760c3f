// The options that `simulate()` and `check()` share, their validation, and how both are stopped.
import { randomInt } from 'node:crypto';
import { assertKnownOptions, isJob, isPipeline, LispingError } from '@lisping/core';
import { isRecordOfStrings, validateSharedOptions, type Supervised } from '@lisping/runtime';
import type { InputBytes } from '@lisping/sim';
import { usageError } from '../flags/usage-error.ts';

/** An input file that exists only in memory. The job parses it with its input format. */
export type InMemoryFile = {
  /** The path that the job and the results see. [default: `input-1`, `input-2`, ...] */
  readonly name?: string | undefined;
} & (
  | {
      /** One record per line, after the header if the format has one. Objects are written as JSON. */
      readonly lines: readonly (string | object)[];
    }
  | {
      /** The bytes of the file. A string is stored as UTF-8. */
      readonly content: string | Uint8Array;
    }
);

/** A string is always a path: a local file, directory, glob or comma-separated list. */
export type TestInput = string | InMemoryFile | readonly (string | InMemoryFile)[];

/** The options that `check()` and `simulate()` share. */
export interface TestOptions<Progress> {
  /** Paths, or records as in `{ lines: ['a b', 'c'] }`. Omit it for a job with a `source`. */
  readonly input?: TestInput | undefined;
  /** Reads the subdirectories of input directories, to any depth. [default: false] */
  readonly recursive?: boolean | undefined;
  /** The number of reduce tasks. [default: the job's `reduces`, or 1] */
  readonly reduces?: number | undefined;
  /** The values for `context.parameter()`. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The side files for `context.file()`: a local path for each name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /**
   * Environment variables for a job file. `TZ` must be the zone of the calling process.
   * [default: `{ TZ: 'UTC' }`]
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** `all` tests the job's properties on the whole input, in memory. [default: a sample by key] */
  readonly sample?: 'all' | undefined;
  /** Rejects with `LISPING_E_STRICT` if the job passes with warnings. [default: false] */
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

/** What an option must be, and a test for it. Null if it is validated elsewhere. */
export type Rule = readonly [what: string, test: (value: unknown) => boolean] | null;

export const BOOLEAN: Rule = ['a boolean', (value) => typeof value === 'boolean'];
const STRINGS: Rule = ['an object whose values are strings', isRecordOfStrings];

export const TEST_RULES = {
  input: [
    "a path, records as in `{ lines: ['a b', 'c'] }`, `{ content }`, or an array of these",
    (value) => [value].flat().every(isInput),
  ],
  recursive: null,
  reduces: null,
  parameters: STRINGS,
  files: null,
  env: STRINGS,
  sample: ['"all"', (value) => value === 'all'],
  strict: BOOLEAN,
  seed: ['a string', (value) => typeof value === 'string'],
  signal: null,
  onProgress: null,
  jobOutput: ['a writable stream', (value) => value instanceof Object && 'write' in value],
} satisfies Record<keyof TestOptions<never>, Rule>;

function isInput(value: unknown): boolean {
  if (typeof value === 'string') return value !== '';
  const { name = '', lines, content, ...others } = { ...(value as Record<string, unknown>) };
  if (typeof name !== 'string' || Object.keys(others).length > 0) return false;
  if (lines === undefined) return typeof content === 'string' || content instanceof Uint8Array;
  return content === undefined && Array.isArray(lines) && !lines.includes(undefined);
}

/** Checks what the command line's flag parser would, since JavaScript callers can pass anything. */
export function validateTest(
  owner: string,
  job: unknown,
  options: TestOptions<never>,
  rules: Readonly<Record<string, Rule>>,
): void {
  if (typeof job !== 'string' && !isJob(job) && !isPipeline(job)) {
    throw new LispingError(
      'LISPING_E_NOT_A_JOB',
      `${owner}() expects a job, a pipeline or a path`,
      {
        hint: 'Pass the result of job() or pipeline(), or the path of a job file, as the first argument.',
      },
    );
  }
  assertKnownOptions(owner, options, { code: 'LISPING_E_USAGE', names: Object.keys(rules) });
  validateSharedOptions(owner, options);
  for (const [name, value] of Object.entries(options)) {
    const rule = rules[name];
    if (value === undefined || !rule || rule[1](value)) continue;
    throw usageError(
      `The ${owner}() option "${name}" must be ${rule[0]}`,
      'Correct it, or omit it.',
    );
  }
  if (typeof job !== 'string' && Object.keys(options.env ?? {}).some((name) => name !== 'TZ')) {
    throw usageError(
      `The ${owner}() option "env" requires a job file`,
      'A job object shares the environment of your program. Set `process.env`, or pass the path of a job file.',
    );
  }
}

export function inputsOf(input: TestInput = []): (string | InputBytes)[] {
  return [input].flat().map((file, index) => {
    if (typeof file === 'string') return file;
    const { name = `input-${index + 1}` } = file;
    const content = 'lines' in file ? file.lines.map(toLine).join('') : file.content;
    const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
    return { path: name, bytes };
  });
}

function toLine(record: string | object): string {
  return `${typeof record === 'string' ? record : JSON.stringify(record)}\n`;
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
  const interrupted = (): LispingError =>
    new LispingError('LISPING_E_INTERRUPTED', 'Interrupted while testing the job', {
      cause: signal?.reason,
    });
  const throwIfAborted = (): void => {
    if (signal?.aborted === true) throw interrupted();
  };
  throwIfAborted();
  let fail: (error: unknown) => void;
  const failed = new Promise<never>((_resolve, reject) => (fail = reject));
  const started = start((progress) => {
    try {
      Promise.resolve(onProgress?.(progress)).catch(fail); // it may be async
      throwIfAborted();
    } catch (error) {
      if (isInThread) throw error;
      fail(error);
    }
  });
  if (started instanceof Promise) return await Promise.race([failed, started]);
  const onAbort = (): void => fail(interrupted());
  signal?.addEventListener('abort', onAbort);
  try {
    return await Promise.race([failed, started.result]);
  } finally {
    signal?.removeEventListener('abort', onAbort);
    await started.stop();
  }
}
