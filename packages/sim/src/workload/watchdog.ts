/**
 * Runs user code with a wall-clock timeout, so that an infinite loop becomes an error instead of
 * hanging the simulator. The timeout can only abort a task; it never changes a completed result.
 */
import vm from 'node:vm';
import { errorCode } from '@lisping/core';

export class WatchdogTimeout extends Error {
  override readonly name: string = 'WatchdogTimeout';
  readonly timeoutMs: number;

  constructor(timeoutMs: number) {
    super(`The job did not return within ${timeoutMs} ms`);
    this.timeoutMs = timeoutMs;
  }
}

const box: { task: (() => void) | null } = { task: null };
const context = vm.createContext({ run: () => box.task?.() });
const script = new vm.Script('run()');

/** Runs the task synchronously. Throws {@link WatchdogTimeout} if it takes too long. */
export function runWithWatchdog<T>(task: () => T, milliseconds: number): T {
  // Node starts a thread for each timeout, which costs more than running a small task.
  if (milliseconds === Infinity) return task();
  const results: T[] = [];
  const outer = box.task;
  box.task = () => void results.push(task());
  try {
    script.runInContext(context, { timeout: milliseconds });
  } catch (error) {
    throw isTimeout(error) ? new WatchdogTimeout(milliseconds) : error;
  } finally {
    box.task = outer;
  }
  const [result] = results;
  return result as T; // The task returned, so `results` has one element.
}

function isTimeout(error: unknown): boolean {
  return errorCode(error) === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
}
