// Implements the `context` argument of a job's functions.
import { shellCommand } from '../strings.ts';
import { describeValue } from '../errors/describe.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { surplusContextError } from '../errors/surplus-arguments.ts';
import { isSideFileOfPass } from '../job/side-files.ts';
import type { Context, InputPosition, MapContext } from '../job/context.ts';
import { isReservedName, RESERVED_PREFIX } from '../exchange/names.ts';
import { trackDefaults, trackReads } from '../exchange/read-names.ts';
import type { FailureTracker } from './failure-tracker.ts';
import type { CounterSet } from './counters.ts';
import { createRandom } from './random.ts';
import type { TaskConfig } from './config.ts';

/** Creates the context of a reduce task. */
export function createContext(
  config: TaskConfig,
  counters: CounterSet,
  failures: FailureTracker,
): Context {
  return {
    ...commonContext('reduce', config, counters, failures),
    get attempt() {
      return attemptOf(config);
    },
  };
}

/** Creates the shared members. Getters are left out, because spreading would invoke them. */
function commonContext(
  kind: 'map' | 'reduce',
  config: TaskConfig,
  counters: CounterSet,
  failures: FailureTracker,
): Omit<Context, 'attempt'> {
  const { job, task, parameters, files = {}, onStatus } = config;
  const markParameterRead = trackReads('parameters', Object.keys(parameters), counters);
  const markDefault = trackDefaults(Object.keys(parameters), counters);
  const markFileRead = trackReads('files', givenFiles(config), counters);
  const rejectSurplus = (signature: string, surplus: unknown): void => {
    if (surplus !== undefined) throw failures.record(surplusContextError(signature, surplus));
  };
  let draw: (() => number) | null = null; // created lazily, since most jobs never use it
  return {
    task,
    memoryBytes: config.memoryBytes,
    scratchDirectory: config.scratchDirectory,
    warn: (warning, message) => counters.warn(warning, () => ({ message })),
    count: (name, n) => counters.add(name, n),
    hasFile: (name) => Object.hasOwn(files, name),
    counter(name, n = 1, surplus?: unknown) {
      rejectSurplus('counter(name, n)', surplus);
      if (counters.isClosed) throw failures.lateCall(kind, 'context.counter');
      const problem = counterProblem(name, n);
      if (problem !== null) throw failures.record(new LispingError('LISPING_E_COUNTER', problem));
      counters.add(name, n);
    },
    status(text, surplus?: unknown) {
      rejectSurplus('status(text)', surplus);
      onStatus?.(String(text));
    },
    random(surplus?: unknown) {
      rejectSurplus('random()', surplus);
      draw ??= createRandom(job.links?.index || '', job.name, kind, task);
      return draw();
    },
    file(name, surplus?: unknown) {
      rejectSurplus('file(name)', surplus);
      markFileRead(name);
      if (Object.hasOwn(files, name)) return files[name]!;
      const hint = `Pass it with ${shellCommand`--file ${name}=PATH`}.`;
      throw failures.record(
        new LispingError('LISPING_E_SIDE_FILE', `Missing side file "${name}"`, { hint }),
      );
    },
    parameter(name, fallback, surplus?: unknown) {
      rejectSurplus('parameter(name, fallback)', surplus);
      markParameterRead(name);
      if (typeof name === 'string') markDefault(name);
      try {
        return readParameter(parameters, name, fallback);
      } catch (error) {
        throw failures.record(error as LispingError);
      }
    },
  };
}

/** Implements `context.parameter`. */
export function readParameter(
  parameters: TaskConfig['parameters'],
  name: string,
  fallback?: string,
): string {
  const value = Object.hasOwn(parameters, name) ? parameters[name] : fallback;
  if (value !== undefined) return value;
  const hint = `Pass it with ${shellCommand`--param ${name}=VALUE`}.`;
  throw new LispingError('LISPING_E_PARAMETER', `Missing job parameter "${name}"`, { hint });
}

/** Lists the names of the side files, without those that are the output of earlier passes. */
function givenFiles({ job, files = {} }: TaskConfig): string[] {
  return Object.keys(files).filter((name) => !isSideFileOfPass(job, name));
}

/** Creates the context of a map task. `position` returns the location of the current record. */
export function createMapContext(
  config: TaskConfig,
  counters: CounterSet,
  failures: FailureTracker,
  position: () => InputPosition,
  internals?: Pick<MapContext, 'skipRest' | 'base' | 'bytesRead' | 'totalsSink'>,
): MapContext {
  return {
    ...commonContext('map', config, counters, failures),
    ...internals,
    get attempt() {
      return attemptOf(config);
    },
    get input() {
      return position();
    },
  };
}

function attemptOf({ attempt, onAttempt }: TaskConfig): number {
  onAttempt?.();
  return attempt;
}

/**
 * Hadoop Streaming reports counters as comma-separated lines of UTF-8, which restricts their names.
 * Fractions are rejected because their sum would depend on the order of addition.
 */
function counterProblem(name: unknown, n: unknown): string | null {
  if (typeof name !== 'string' || name === '' || /[,\r\n\p{Surrogate}]/u.test(name)) {
    return `Invalid counter name ${describeValue(name)}`;
  }
  if (isReservedName(name))
    return `Counter name "${name}" uses the reserved prefix "${RESERVED_PREFIX}"`;
  if (Number.isSafeInteger(n)) return null;
  return `Counter "${name}" must be incremented by an integer, got ${describeValue(n)}`;
}
