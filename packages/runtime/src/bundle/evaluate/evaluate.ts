// Evaluates a bundled job file, explains its failures, and checks its default export.
import { basename } from 'node:path';
import {
  errorMessage,
  isLispingError,
  LispingError,
  notAJobError,
  type CompiledProgram,
} from '@lisping/core';
import {
  compileExport,
  defaultOf,
  unwrapTranspiled,
  watchCallbacks,
  type Watchers,
} from '@lisping/runtime/host';
import { describeNativeCode, NATIVE_CODE_HINT } from '../native-code.ts';
import type { RunningCopy } from './bundle.ts';
import { displayPath } from './display-path.ts';
import type { SourceLocator } from './source-locator.ts';

/** The values of `--param`, from which a job file that exports a function describes its passes. */
export type JobParameters = Readonly<Record<string, string>>;

/** What is needed to explain the errors of a job file. */
export interface ImportOptions {
  readonly file: string;
  readonly locator: SourceLocator;
  /** Absent if the bundle contains Lisping. */
  readonly running?: Partial<RunningCopy> | undefined;
  readonly watchers: Watchers;
}

/** Returns the job file's default export, which `evaluate` imports. */
export async function evaluateJobFile(
  evaluate: () => Promise<unknown>,
  options: ImportOptions,
): Promise<unknown> {
  const stop = watchCallbacks('The job file', false);
  try {
    const exported = unwrapTranspiled(await evaluate());
    // Work that no code in the bundle has started belongs to the host. A library's work counts,
    // since it may load data.
    const pending = stop().find((error) => options.locator.find(error) !== undefined);
    if (pending !== undefined) throw pending;
    return exported;
  } catch (error) {
    stop();
    throw evaluationError(error, options);
  }
}

/**
 * V8's error for a missing method does not say whether the receiver is a dataset, so this hint must
 * fit any receiver.
 */
const METHODS_HINT =
  'Check the name of the method. A dataset has aggregate, antiJoin, cache, crossJoin, deleteMatching, deleteWhere, distinct, drop, dropNulls, except, expect, expectCount, expectUnique, filter, flatMap, fullJoin, groupBy, intersect, iterate, join, leftJoin, limit, lookup, map, merge, sample, select, semiJoin, sortBy, tryMap, union, updateWhere and write. Its groups have aggregate, flatMapGroups, sortBy, and then limit and window. groupBy() without a key makes one group of all rows.';

/** Explains what the top-level code of a job file has thrown. */
export function evaluationError(
  error: unknown,
  { file, locator, running = {}, watchers }: ImportOptions,
): LispingError {
  const where = locator.find(error);
  if (isLispingError(error)) return error.with({ where });
  const reason = errorMessage(error);
  if (/Cannot find module '[^']*\.node'/.test(reason)) {
    return new LispingError(
      'LISPING_E_JOB_COMPILE',
      describeNativeCode(where?.library?.file ?? ''),
      {
        where,
        hint: NATIVE_CODE_HINT,
      },
    );
  }
  const missing = missingExport(reason, running);
  if (missing !== null) {
    const hint = 'Check the spelling of the imported name.';
    return new LispingError('LISPING_E_JOB_COMPILE', missing, { where, hint });
  }
  const message = `Failed to load ${displayPath(file)}: ${reason}`;
  const hint = /\.\w+ is not a function$/.test(reason) ? METHODS_HINT : undefined;
  const failure = new LispingError('LISPING_E_JOB_LOAD', message, { where, hint, cause: error });
  return watchers.explainUnbundled(failure, (use) => locator.find(use));
}

/** Returns a function that removes the global variables that have been created since this call. */
export function trackGlobals(): () => void {
  const globals = new Set(Reflect.ownKeys(globalThis));
  return () => {
    for (const key of Reflect.ownKeys(globalThis)) {
      if (!globals.has(key)) Reflect.deleteProperty(globalThis, key);
    }
  };
}

export async function importDefault(url: string): Promise<unknown> {
  return defaultOf(await import(url));
}

/** Rewords Node's link error for an external module, whose exports esbuild cannot check. */
function missingExport(reason: string, running: Partial<RunningCopy>): string | null {
  const match = /^The requested module '(.*)' does not provide an export named '(.*)'$/.exec(
    reason,
  );
  if (match === null) return null;
  const [, url, name] = match;
  const known = Object.entries(running).find(([, running]) => running === url);
  return `Module "${known?.[0] ?? url}" has no export named "${name}"`;
}

/** Compiles a job file's default export. */
export function compileDefaultExport(
  exported: unknown,
  options: ImportOptions,
  parameters: JobParameters,
  optimizer: Parameters<typeof compileExport>[2],
): CompiledProgram {
  try {
    const settings = { ...optimizer, locate: (error: Error) => options.locator.find(error) };
    const program = compileExport(exported, parameters, settings, basename(options.file));
    if (program !== null) return program;
  } catch (error) {
    throw evaluationError(error, options);
  }
  const path = displayPath(options.file);
  const isAsync = Object.prototype.toString.call(exported) === '[object AsyncFunction]';
  if (isAsync)
    throw new LispingError('LISPING_E_JOB_SHAPE', `${path} exports an async function`, {
      hint: 'The function must return a dataset at once. Remove `async`.',
    });
  throw notAJobError(
    exported === undefined
      ? `${path} has no default export`
      : `The default export of ${path} is not a job, a pipeline or a dataset`,
  );
}
