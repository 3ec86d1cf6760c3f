// Measures the memory of the current thread.
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { HeapGauge } from '@lisping/core';

let gc = globalThis.gc;

/** The memory of this thread's heap and buffers. */
export function usedBytes(): number {
  const { external_memory: buffers, used_heap_size: heap } = getHeapStatistics();
  return buffers + heap;
}

/** Runs a full collection, even if Node was started without `--expose-gc`. */
export function collectGarbage(): void {
  // V8 rejects cached code while the flag differs, so restore it. All threads share the flag, and
  // another thread may restore it too early, so retry.
  while (gc === undefined) {
    setFlagsFromString('--expose-gc'); // adds `gc` to new contexts only
    gc = runInNewContext('globalThis.gc') as typeof gc;
    setFlagsFromString('--no-expose-gc');
  }
  gc();
}

/** The value of `TaskConfig.heap` for a task that runs on this thread. */
export const THREAD_HEAP: HeapGauge = { usedBytes, collectGarbage };
