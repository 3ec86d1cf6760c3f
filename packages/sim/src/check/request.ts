// What a check is asked to do, and what it has to work with.
import type { CompiledProgram, Warning } from '@lisping/core';
import type {
  InputArgument,
  LocalCopies,
  Program,
  ResolvedInputs,
  RunRequest,
  RunSettings,
} from '@lisping/runtime/driver';
import type { Watchers } from '@lisping/runtime/host';
import type { FileSystems } from '@lisping/storage/io';
import type { Budget, Limit } from './budget.ts';
import type { SubjectOptions } from './harness/harness.ts';
import type { Overtime } from './overtime.ts';
import type { PropertyName } from './result.ts';

/**
 * How the user has started a test. A hint shows a flag for a command, and an option for a function.
 */
export type Caller = 'command' | 'function';

/** What to check a job on. It is plain data. */
export interface CheckSettings {
  /** Paths and globs, as for `lisping run`, and files in memory. */
  readonly inputs: readonly InputArgument[];
  readonly run: RunSettings;
  readonly seed: string;
  /** [default: `function`] */
  readonly caller?: Caller | undefined;
  /**
   * The most time or rows to spend. With a limit in rows, the same seed gives the same result.
   * [default: none]
   */
  readonly limit?: Limit | undefined;
  /** Keeps a job's sample from growing. Tests of the two whole runs pass it. */
  readonly keepsFirstSample?: boolean | undefined;
  /** The time at which a limit by the clock began to run, as from `Date.now()`. [default: now] */
  readonly startedAt?: number | undefined;
  /** `all` tests the whole input, whatever the limit. */
  readonly sample?: 'all' | undefined;
  /** The properties to test, besides `runs`. [default: all] */
  readonly only?: readonly PropertyName[] | undefined;
  /** How long the job may spend on one record, key or value. [default: 5,000] */
  readonly taskTimeoutMs?: number | undefined;
  /** The warnings from before the check, such as those about the job file. */
  readonly warnings?: readonly Warning[] | undefined;
}

/** The thread on which a check runs. An exception from `progress` stops the check. */
export interface CheckHost extends Pick<SubjectOptions, 'locate' | 'progress' | 'onLate'> {
  readonly fileSystems: FileSystems;
  /**
   * Report the job's use of environment variables and files that it would not have on a cluster.
   */
  readonly watchers: Watchers;
  /** Evaluates the job file again. It is needed if the program has no synchronous `instantiate`. */
  readonly evaluateInstance?: (() => Promise<CompiledProgram>) | undefined;
}

/** A program with its resolved inputs. */
export interface Check extends CheckHost {
  readonly compiled: CompiledProgram;
  /** `compiled`, as the driver sees it. */
  readonly program: Program;
  readonly settings: CheckSettings;
  /**
   * The request from which the driver plans the passes. Its inputs can all be opened on this
   * thread.
   */
  readonly request: RunRequest;
  /**
   * The inputs as a run finds them. They differ from those of `request` only if the filters skip
   * every file.
   */
  readonly optimizedInputs: ResolvedInputs;
  /** Lists the inputs as `--no-optimize` does, without skipping. */
  readonly findPlainInputs: () => Promise<ResolvedInputs>;
  readonly budget: Budget;
  readonly overtime: Overtime;
  readonly copies: LocalCopies;
  /** Returns a local directory for temporary files. */
  readonly directory: () => string;
  /** Collects garbage, if the thread's memory has grown much since the last collection. */
  readonly limitGarbage: () => void;
}

export function isWanted({ only }: CheckSettings, name: PropertyName): boolean {
  return only?.includes(name) ?? true;
}

export function totalBytes({ files }: Pick<ResolvedInputs, 'files'>): number {
  return [...files.values()].flat().reduce((sum, { size }) => sum + size, 0);
}
