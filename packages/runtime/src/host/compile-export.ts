// Compiles what a job file exports into MapReduce passes. The dataset compiler is pure, so this
// module supplies what it needs from outside: the run's parameters, the analysis of the user's
// functions, and access to files.
import { AsyncLocalStorage } from 'node:async_hooks';
import { getHeapStatistics } from 'node:v8';
import {
  compilePass,
  compileProgram,
  DECLARATION_SCOPE,
  instructionsIn,
  isProgram,
  readParameter,
  type CompiledPass,
  type CompiledProgram,
  type Context,
  type Declarations,
  type LispingError,
  type ProgramHost,
} from '@lisping/core';
import { digestCaptured } from './guards/closures.ts';
import { takeImpureSource } from './impure-sources.ts';
import { watchCallbacks } from './pending-work.ts';
import { createSpillFile, readBlocks } from './task-files.ts';

/**
 * What the optimizer knows of the user's functions: an `analyzer` of their source, or the
 * `analysis` that an earlier compilation has made. Without either, the optimizer is off.
 */
export type Optimizer = Pick<ProgramHost, 'analyzer' | 'analysis' | 'isRebundled' | 'optimize'>;

type CompileOptions = Optimizer & Pick<ProgramHost, 'member' | 'isPreview' | 'locate'>;

/**
 * Compiles a job, a pipeline, a dataset or a function that returns one of these. Returns null for
 * anything else. `name` is that of the job file.
 */
export function compileExport(
  exported: unknown,
  parameters: Readonly<Record<string, string>> = {},
  optimizer: CompileOptions = {},
  name?: string,
): CompiledProgram | null {
  const { source, host } = resolveExport(exported, parameters, { ...optimizer, name });
  if (!isProgram(source)) return null;
  const program = compileProgram(source, host);
  if (program.kind === 'dataset') return program;
  return { ...program, passes: program.passes.map(withSynchronousSetup) };
}

/** Compiles one pass of an export that `compileExport` has accepted in an earlier evaluation. */
export function compileExportedPass(
  exported: unknown,
  index: number,
  parameters: Readonly<Record<string, string>> = {},
  optimizer: Optimizer = {},
): CompiledPass {
  const { source, host } = resolveExport(exported, parameters, optimizer);
  const pass = compilePass(source, host, index);
  return pass.kind === 'dataset' ? pass : withSynchronousSetup(pass);
}

/** Calls the export if it is a function, and creates the host with which the result is compiled. */
function resolveExport(
  exported: unknown,
  parameters: Readonly<Record<string, string>>,
  options: CompileOptions & Pick<ProgramHost, 'name'>,
): { readonly source: unknown; readonly host: ProgramHost } {
  const parametersRead: string[] = [];
  let task: Context | undefined;
  const parameter = (name: string, fallback?: string): string => {
    // A function of a row may call this too. Its task then reports the parameter as used.
    if (task === undefined) parametersRead.push(name);
    else task.parameter(name, '');
    return readParameter(parameters, name, fallback);
  };
  const source =
    typeof exported === 'function'
      ? (exported as (context: object) => unknown)({ parameter })
      : exported;
  const host: ProgramHost = {
    ...options,
    parametersRead,
    parameter,
    searchedInput: instructionsIn(parameters).searchedInput,
    updatedInput: instructionsIn(parameters).updatedInput,
    onTask: (context) => void (task = context),
    readBlocks,
    createSpillFile,
    takeImpureSource,
    digestCaptured,
    get memoryBytes() {
      return dataBytesOf(getHeapStatistics().heap_size_limit);
    },
  };
  return { source, host };
}

/** Returns the budget for the data of a task whose engine limits only its heap. */
export function dataBytesOf(heapBytes: number): number {
  return heapBytes / 3;
}

/**
 * Calls `evaluate`, which evaluates one job file and compiles it. The program then knows the inputs
 * and side files that this file has declared, and none of any other program in the process.
 *
 * @param knownSites - An array that repeated evaluations of one file may share. See
 * `Declarations.sites`.
 */
export function withOwnDeclarations<T>(evaluate: () => T, knownSites: string[] = []): T {
  if (!(DECLARATION_SCOPE in globalThis))
    Object.defineProperty(globalThis, DECLARATION_SCOPE, { value: new AsyncLocalStorage() });
  const scope = Reflect.get(globalThis, DECLARATION_SCOPE) as AsyncLocalStorage<Declarations>;
  return scope.run(
    {
      inputs: new Set(),
      sideFiles: new Set(),
      unusedExpectations: new Map(),
      sites: { known: knownSites, next: 0 },
    },
    evaluate,
  );
}

/** Makes a setup function throw if it leaves a callback behind, which would run after the task. */
function withSynchronousSetup(job: CompiledPass): CompiledPass {
  const { mapSetup, reduceSetup } = job;
  if ((mapSetup ?? reduceSetup) === null) return job;
  const checked = <C>(name: string, setup: ((context: C) => unknown) | null) =>
    setup &&
    ((context: C): undefined => {
      const stop = watchCallbacks(`${name}()`, true);
      let pending: LispingError | undefined;
      let result: unknown;
      try {
        result = setup(context);
      } finally {
        [pending] = stop();
      }
      if (pending !== undefined) throw pending;
      return result as undefined; // the engine rejects a promise
    });
  return Object.freeze({
    ...job,
    mapSetup: checked('mapSetup', mapSetup),
    reduceSetup: checked('reduceSetup', reduceSetup),
  });
}
