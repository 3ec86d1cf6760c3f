// Decides whether a thread can serve another run, which must see nothing of the last one.
import type { EventEmitter } from 'node:events';
import { trackGlobals } from '@lisping/runtime/bundle/evaluate';
import {
  changeEnvironment,
  prepareHost,
  watchLeftovers,
  type HostOptions,
  type Watchers,
  collectGarbage,
  usedBytes,
} from '@lisping/runtime/host';

/** The most memory that an idle task thread may hold. */
const IDLE_BYTES_MAX = 64 * 1024 * 1024;

/**
 * The variables as they are before `prepareHost` wraps them. Reading the wrapper would count as a
 * read by the job.
 */
const variables = process.env;

/** Gives this thread the variables that a new thread would inherit from `parent`. */
export function resetVariables(parent: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(variables)) delete variables[name];
  process.env = Object.assign(variables, parent);
}

let watchers: Watchers | undefined;

/** Prepares this thread for its first or next run of a job file. Call `resetVariables` first. */
export function enterHost(jobFile: string, host: HostOptions): Watchers {
  watchers =
    watchers === undefined ? prepareHost(jobFile, host) : changeEnvironment(watchers, host);
  return watchers;
}

/**
 * Records the thread's state before a run. The returned function compares that state once the run's
 * asynchronous work has settled, deletes the globals that the run has added, and resolves to true
 * if the thread can serve another run.
 */
export function watchThreadState(bytesMax: number = IDLE_BYTES_MAX): () => Promise<boolean> {
  const globals = Object.entries(Object.getOwnPropertyDescriptors(globalThis)).filter(
    ([, { writable }]) => writable === true,
  );
  const snapshot = (): unknown[] => [
    ...globals.map(([name]): unknown => Reflect.get(globalThis, name)),
    ...listenersOf(process),
  ];
  const before = snapshot();
  const removeNewGlobals = trackGlobals();
  const hasLeftovers = watchLeftovers();
  return async () => {
    if (await hasLeftovers()) return false;
    const after = snapshot();
    if (after.length !== before.length || after.some((value, at) => value !== before[at]))
      return false;
    removeNewGlobals();
    if (usedBytes() > bytesMax) collectGarbage();
    return usedBytes() <= bytesMax;
  };
}

function listenersOf(emitter: EventEmitter): unknown[] {
  return emitter.eventNames().flatMap((name) => emitter.listeners(name));
}
