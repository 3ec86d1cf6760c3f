/**
 * Stops user code that makes no progress, so that an infinite loop becomes an error instead of
 * hanging `sim` or `check`. The watchdog can only abort or restart an action; it never changes a
 * completed result.
 *
 * Synchronous code can be stopped only by a deadline that is set before it starts. So the action
 * reports each step of progress, and the time of its last step tells a hang from slow work. With a
 * timeout of 10 s, the first deadline is 12 s. If the last step was at 1 s, the action hangs. If it
 * was at 11 s, the action starts again, with a deadline of 12 + 3 × 11 = 45 s.
 *
 * The timeout is that of an idle machine, so that a slow step on a busy one counts as no hang.
 * If the thread gets only a third of a core, the action starts again with three times the timeout.
 *
 * The deadline is a timeout of `node:vm`, which user code cannot catch. Terminating the thread
 * would lose the current record, and a limit on a whole task would fail correct jobs on a busy
 * machine. A long built-in call, such as sorting a huge array, is stopped only after it returns.
 */
import { performance } from 'node:perf_hooks'; // fake timers stop the global one
import vm from 'node:vm';
import { errorCode, type AnyJob } from '@lisping/core';
import { measureSlowdown } from './cpu-time.ts';
import { isDebugging } from './debugger.ts';
import { noteTermination } from './leftovers.ts';

export class WatchdogTimeout extends Error {
  override readonly name: string = 'WatchdogTimeout';

  constructor(timeoutMs: number) {
    super(`The job made no progress for ${Math.round(timeoutMs)} ms`);
  }
}

/**
 * Reports progress. It must be tied to something finite, such as the input, and never to `emit`.
 */
export type Step = () => void;

// Bound early, since `check` replaces the timer that a job sees.
const now = performance.now.bind(performance);

/** The load of the machine is measured for this fraction of the timeout, or at most this long. */
const LOAD_SAMPLE = { share: 1 / 10, msMax: 100 };

/**
 * The base of each deadline, as a multiple of the timeout. It exceeds 1, so that a hang soon after
 * the start is recognized without a restart.
 */
const TIMEOUT_FACTOR = 1.2;
/**
 * A deadline is extended by this multiple of the time for which the previous try made progress, or
 * at first, of the expected duration.
 */
const PROGRESS_FACTOR = 3;

/**
 * Runs an action synchronously. V8 cannot extend a deadline, so an action that is still making
 * progress at its deadline is started again with a later one. Under a debugger, there is no
 * deadline.
 *
 * @param prepare Returns the action. It is called before each start, without a deadline.
 * @param expectedMs How long the action is expected to take. A good estimate avoids a restart.
 * @throws WatchdogTimeout if the action is stopped after `timeoutMs` without a step.
 */
export function runWithWatchdog<T>(
  prepare: (step: Step) => () => T,
  timeoutMs: number,
  expectedMs = 0,
): T {
  // Node starts a thread for each timeout, which costs more than running a small task.
  if (timeoutMs === Infinity || isDebugging()) return prepare(() => {})();
  let steppedAt = 0;
  let slowdown = 1;
  for (let progressMs = expectedMs; ;) {
    const action = prepare(() => void (steppedAt = now()));
    const began = (steppedAt = now());
    const deadlineMs = TIMEOUT_FACTOR * timeoutMs * slowdown + PROGRESS_FACTOR * progressMs;
    const finished = runWithin(action, deadlineMs);
    if (finished !== null) return finished.result;
    progressMs = steppedAt - began;
    const stalledMs = now() - steppedAt;
    if (stalledMs < timeoutMs) continue;
    slowdown = measureSlowdown(Math.min(LOAD_SAMPLE.share * timeoutMs, LOAD_SAMPLE.msMax));
    if (stalledMs >= timeoutMs * slowdown) throw new WatchdogTimeout(timeoutMs);
  }
}

/**
 * Watches the tasks of one job. It expects each to be like the slowest so far, so restarts are
 * rare.
 */
export class TaskWatchdog {
  #slowestMs = 0;

  /** See {@link runWithWatchdog}. */
  run<T>(prepare: (step: Step) => () => T, timeoutMs: number): T {
    let began = 0;
    const timed = (step: Step): (() => T) => {
      began = now();
      return prepare(step);
    };
    const result = runWithWatchdog(timed, timeoutMs, this.#slowestMs);
    this.#slowestMs = Math.max(this.#slowestMs, now() - began);
    return result;
  }
}

const box: { action: (() => void) | null } = { action: null };
const context = vm.createContext({ run: () => box.action?.() });
const script = new vm.Script('run()');

/** Returns null if the action was terminated, which skips its `finally` blocks. */
function runWithin<T>(action: () => T, milliseconds: number): { readonly result: T } | null {
  let finished: { readonly result: T } | null = null;
  const outer = box.action;
  box.action = () => void (finished = { result: action() });
  try {
    script.runInContext(context, { timeout: Math.min(Math.ceil(milliseconds), DEADLINE_MAX_MS) });
  } catch (error) {
    if (errorCode(error) !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    noteTermination();
  } finally {
    box.action = outer;
  }
  return finished;
}

/** The largest timeout that `node:vm` accepts. */
const DEADLINE_MAX_MS = 2 ** 32 - 1;

/**
 * Returns a job that steps for each key and each value that `reduce` or a combine function gets.
 */
export function withGroupSteps(job: AnyJob, step: Step): AnyJob {
  const { combine, reduce } = job;
  const stepping =
    (call: NonNullable<AnyJob['reduce']>): typeof call =>
    (key, values, emit, jobContext) => {
      step();
      return call(key, withValueSteps(values, step), emit, jobContext);
    };
  return {
    ...job,
    combine:
      combine.kind === 'function' ? { ...combine, combine: stepping(combine.combine) } : combine,
    reduce: reduce && stepping(reduce),
  };
}

/**
 * Calls `step` for each value that is read. The engine's iterator is changed in place, so that it
 * keeps its checks against misuse.
 */
export function withValueSteps(values: Iterable<unknown>, step: Step): IterableIterator<unknown> {
  const iterator = values as IterableIterator<unknown>; // the values are their own iterator
  const next = iterator.next.bind(iterator);
  iterator.next = () => {
    const result = next();
    if (result.done !== true) step();
    return result;
  };
  return iterator;
}
