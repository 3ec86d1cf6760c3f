// The type of a failure case: how to make a job fail on a real cluster, and what `lisping submit`
// must report.
import type { ChildProcess } from 'node:child_process';
import { expect } from 'vitest';
import type { Fixture } from './fixture.ts';

export interface FailureCase {
  /** The test title and the job's name. It must not contain a single quote. */
  readonly name: string;
  /** The job's properties, from line 4 of the file. `map` and `reduce` have defaults. */
  readonly body?: string;
  /** The properties of a preceding job, which makes the two a pipeline. */
  readonly firstPass?: string;
  /** Line 2 of the job file, before the job definition. */
  readonly head?: string;
  /** The input. Defaults to two lines. */
  readonly text?: string;
  /** Additional flags for `lisping submit`. */
  readonly flags?: readonly string[];
  /** Prepares the cluster, and may override how the job is submitted. */
  readonly before?: (fixture: Fixture) => Promise<SubmitOverrides>;
  /** Runs as soon as YARN lists the application. */
  readonly during?: (fixture: Fixture, running: Running) => Promise<void>;
  /** Runs after the command exits and before HDFS is inspected. */
  readonly after?: (fixture: Fixture, running: Running) => Promise<void>;
  readonly expected: Expectation;
  /**
   * The expected output directory. `uncommitted` is none although the job has succeeded, and
   * `foreign` is one that the job did not write. Defaults to `none`.
   */
  readonly output?: 'none' | 'uncommitted' | 'complete' | 'foreign';
}

interface SubmitOverrides {
  /** HDFS paths. They default to the fixture's. */
  readonly input?: string;
  readonly output?: string;
  /** Defaults to the cluster's address. */
  readonly resourceManager?: string;
  readonly flags?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

interface Running {
  readonly application: string;
  /** The `lisping submit` process. */
  readonly process: ChildProcess;
}

interface Expectation {
  readonly exit: 0 | 1 | 2 | 4 | 130;
  /** Fields of the error. Absent if the job succeeds. */
  readonly error?: object;
  readonly message?: RegExp;
  readonly hint?: RegExp;
  /** The command fails before it submits an application. */
  readonly beforeSubmission?: true;
}

/** Checks the error of a case, in the form that `--json` prints. */
export function expectError({ expected }: FailureCase, error: unknown): void {
  if (expected.error === undefined) expect(error).toBeUndefined();
  else expect(error).toMatchObject(expected.error);
  if (expected.message !== undefined) {
    expect(error).toHaveProperty('message', expect.stringMatching(expected.message));
  }
  if (expected.hint !== undefined) {
    expect(error).toHaveProperty('hint', expect.stringMatching(expected.hint));
  }
}

/** Matches a location in the job file. The body starts on line 4. */
export function at(line: number): object {
  return { file: 'job.ts', line };
}

/** The second line of the default input. */
export const RECORD: object = { offset: 4, text: 'one two' };

/** Fails the job at the first failed attempt. Hadoop's default is four attempts. */
export const ONE_ATTEMPT: readonly string[] = [
  '--property',
  'mapreduce.map.maxattempts=1',
  '--property',
  'mapreduce.reduce.maxattempts=1',
];

/** The start of a `map` function, up to the statement that runs for the word "two". */
export const MAP_AT_TWO = `map(line, emit) {
    for (const word of line.split(' ')) {
      if (word === 'two')`;
