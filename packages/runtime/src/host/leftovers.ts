// Notices what a job leaves behind in its thread or process, which a later job must not see.
import { createHook } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { DECLARATION_SCOPE } from '@lisping/core';

let wasTerminated = false;

/**
 * Records that the watchdog has terminated code on this thread. That skips `finally` blocks, so any
 * state may be left.
 */
export function noteTermination(): void {
  wasTerminated = true;
}

/**
 * Call before the job's code runs. Call the result after `waitUntilIdle`. It resolves to true if
 * the job has left a timer, a socket or other work behind, has changed a built-in object, or was
 * terminated.
 */
export function watchLeftovers(): () => Promise<boolean> {
  const hasOpenHandles = trackHandles();
  const hasChangedBuiltIns = trackBuiltIns();
  // Work on the thread pool has no handle, but keeps the event loop from becoming empty.
  let hasDrained = false;
  process.once('beforeExit', () => void (hasDrained = true));
  return async () =>
    (await hasOpenHandles()) || !hasDrained || wasTerminated || hasChangedBuiltIns();
}

/**
 * Watches the properties of global objects, such as `console` and `Array`, and of their prototypes.
 */
function trackBuiltIns(): () => boolean {
  // These are behind getters or in a namespace, so they are not among the values of `globalThis`.
  const hidden = [Buffer, crypto, performance, ...valuesOf(Intl)];
  const objects = [...valuesOf(globalThis), ...hidden]
    .filter((value) => value !== globalThis)
    .flatMap((value): unknown[] => [value, typeof value === 'function' ? value.prototype : null])
    .filter((value): value is object => value === Object(value));
  const snapshot = (): unknown[] => [
    ...objects.flatMap(valuesOf),
    ...objects.map((object) => Object.isExtensible(object)),
    // Node itself changes the values of `process`, so only new properties count.
    ...Reflect.ownKeys(process),
    // Other new globals are deleted before the next job.
    ...Reflect.ownKeys(globalThis).filter(isPermanentGlobal),
    performance.getEntries().length,
  ];
  const before = snapshot();
  return () => {
    const after = snapshot();
    return after.length !== before.length || after.some((value, i) => !Object.is(value, before[i]));
  };
}

/**
 * Returns true for a global that cannot be deleted. Lisping's own does not count, since it holds
 * nothing between runs.
 */
function isPermanentGlobal(key: string | symbol): boolean {
  if (key === DECLARATION_SCOPE) return false;
  return Object.getOwnPropertyDescriptor(globalThis, key)?.configurable === false;
}

/**
 * Returns the values of an object's own properties. It calls no getter, because Node's getters load
 * modules.
 */
function valuesOf(object: object): unknown[] {
  return Reflect.ownKeys(object).map(
    (key): unknown => Object.getOwnPropertyDescriptor(object, key)?.value,
  );
}

/**
 * Returns a function that tells whether a timer, socket or other handle that was created since this
 * call is still open. Unlike `process.getActiveResourcesInfo()`, this also sees timers and sockets
 * after `unref()`.
 */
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
