// Resets a task process after an attempt, and decides whether the process can run another one.
import type { EventEmitter } from 'node:events';
import { readdirSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { trackGlobals } from '@lisping/runtime/bundle/evaluate';
import { watchLeftovers } from '@lisping/runtime/host';

/**
 * A process whose heap is fuller than this is not reused, so that no attempt fails because of
 * earlier leaks.
 */
const HEAP_FRACTION_MAX = 0.25;

/**
 * Call before an attempt. Call `restore` after it has succeeded and its asynchronous work has had
 * time to finish. It resolves to whether the process can run another attempt.
 */
export function watchProcessState(): { restore(): Promise<boolean> } {
  const restoreVariables = trackVariables();
  const directory = process.cwd();
  const removeNewGlobals = trackGlobals();
  const removeNewListeners = trackListeners(process);
  const hasLeftovers = watchLeftovers();
  return {
    async restore() {
      removeNewGlobals();
      removeNewListeners();
      restoreVariables();
      if (await hasLeftovers()) return false;
      const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
      const canPrint = process.stdout.writable && process.stderr.writable;
      return canPrint && used < HEAP_FRACTION_MAX * limit && isUnchanged(directory);
    },
  };
}

function trackVariables(): () => void {
  const { env } = process;
  const before = { ...env };
  return () => {
    process.env = env;
    for (const name of Object.keys(env)) Reflect.deleteProperty(env, name);
    Object.assign(env, before);
  };
}

/** Whether `directory` is still the working directory, and still empty. */
function isUnchanged(directory: string): boolean {
  try {
    return process.cwd() === directory && readdirSync(directory).length === 0;
  } catch {
    return false; // the job has removed it
  }
}

function trackListeners(emitter: EventEmitter): () => void {
  const known = new Set(emitter.eventNames().flatMap((name) => emitter.listeners(name)));
  return () => {
    for (const name of emitter.eventNames()) {
      for (const listener of emitter.listeners(name))
        if (!known.has(listener)) emitter.off(name, listener as () => void); // typed as Function
    }
  };
}
