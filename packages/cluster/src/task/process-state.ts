// Resets a task process after an attempt, and decides whether the process can run another one.
import { createHook } from 'node:async_hooks';
import type { EventEmitter } from 'node:events';
import { readdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { trackGlobals } from '@lisping/bundle/load';

/** An attempt must not run out of memory because of what earlier instances have leaked. */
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
  const hasOpenHandles = trackHandles();
  const hasChangedBuiltIns = trackBuiltIns();
  // Work on the thread pool has no handle, but keeps the event loop from becoming empty.
  let hasDrained = false;
  process.once('beforeExit', () => void (hasDrained = true));
  return {
    async restore() {
      removeNewGlobals();
      removeNewListeners();
      restoreVariables();
      if ((await hasOpenHandles()) || !hasDrained || hasChangedBuiltIns()) return false;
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

/** Watches the properties of global objects, such as `console` and `Array`, and of their prototypes. */
function trackBuiltIns(): () => boolean {
  const objects = valuesOf(globalThis)
    .filter((value) => value !== globalThis)
    .flatMap((value): unknown[] => [value, typeof value === 'function' ? value.prototype : null])
    .filter((value): value is object => value === Object(value));
  const before = objects.flatMap(valuesOf);
  return () => {
    const after = objects.flatMap(valuesOf);
    return after.length !== before.length || after.some((value, i) => !Object.is(value, before[i]));
  };
}

/** Calls no getter, because Node's getters load modules. */
function valuesOf(object: object): unknown[] {
  return Reflect.ownKeys(object).map(
    (key): unknown => Object.getOwnPropertyDescriptor(object, key)?.value,
  );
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

/** Unlike `process.getActiveResourcesInfo()`, this also sees timers and sockets after `unref()`. */
function trackHandles(): () => Promise<boolean> {
  const open = new Set<number>();
  const created = createHook({
    init(id, _type, _trigger, resource) {
      if ('hasRef' in resource) open.add(id);
    },
  }).enable();
  const destroyed = createHook({ destroy: (id) => void open.delete(id) }).enable();
  return async () => {
    created.disable();
    await setImmediate(); // Node calls `destroy` in a batch before immediates
    destroyed.disable();
    return open.size > 0;
  };
}
