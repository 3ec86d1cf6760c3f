// Turns the default export of a job file into passes. It gives a dataset program what it cannot get
// by itself: the parameters, and the output of the passes that it broadcasts.
import { AsyncLocalStorage } from 'node:async_hooks';
import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { getHeapStatistics } from 'node:v8';
import {
  asJob,
  INPUT_SCOPE,
  isProgram,
  passesOf,
  readParameter,
  type AnyJob,
  type Context,
  type LispingError,
} from '@lisping/core';
import { watchCallbacks } from './pending-work.ts';

const CHUNK_BYTES = 64 * 1024;

/**
 * Returns the passes of a job, a pipeline, a dataset or a function that returns one of these, and null
 * for anything else.
 */
export function loadPasses(
  exported: unknown,
  parameters: Readonly<Record<string, string>> = {},
): readonly AnyJob[] | null {
  const parametersRead: string[] = [];
  let task: Context | undefined;
  const parameter = (name: string, fallback?: string): string => {
    // A function of a row may call this too. Its task then reports the parameter as used.
    if (task === undefined) parametersRead.push(name);
    else task.parameter(name, '');
    return readParameter(parameters, name, fallback);
  };
  const program =
    typeof exported === 'function'
      ? (exported as (context: object) => unknown)({ parameter })
      : exported;
  if (!isProgram(program)) return null;
  const passes = passesOf(program, {
    parametersRead,
    parameter,
    onTask: (context) => void (task = context),
    readLines,
    get memoryBytes() {
      return getHeapStatistics().heap_size_limit / 3;
    },
  });
  return passes.map(withSynchronousSetup);
}

/**
 * Calls `load`, which evaluates one job file and gets its passes. Those then know the inputs that this
 * file has declared, and none of any other program in the process.
 */
export function withOwnInputs<T>(load: () => T): T {
  if (!(INPUT_SCOPE in globalThis))
    Object.defineProperty(globalThis, INPUT_SCOPE, { value: new AsyncLocalStorage() });
  const scope = Reflect.get(globalThis, INPUT_SCOPE) as AsyncLocalStorage<Set<string>>;
  return scope.run(new Set(), load);
}

/** Makes a setup function throw if it leaves a callback behind, which would run after the task. */
function withSynchronousSetup(job: AnyJob): AnyJob {
  const { mapSetup, reduceSetup, facts } = job;
  if (facts.isPure || (mapSetup ?? reduceSetup) === null) return job;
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
  return asJob({
    ...job,
    mapSetup: checked('mapSetup', mapSetup),
    reduceSetup: checked('reduceSetup', reduceSetup),
  });
}

function* readLines(path: string): Generator<string> {
  const [fd, buffer, decoder] = [
    openSync(path, 'r'),
    Buffer.allocUnsafe(CHUNK_BYTES),
    new StringDecoder(),
  ];
  try {
    let rest = '';
    for (let length; (length = readSync(fd, buffer)) > 0;) {
      const lines = decoder.write(buffer.subarray(0, length)).split('\n');
      lines[0] = rest + lines[0]!;
      rest = lines.pop()!;
      yield* lines;
    }
  } finally {
    closeSync(fd);
  }
}
