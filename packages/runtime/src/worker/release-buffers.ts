// Frees the buffers of a finished task. V8 would collect them only after the next task has filled
// its own, which doubles the memory of a run.
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Below this, a collection costs more time than the memory is worth. */
const GARBAGE_BYTES_MIN = 32 * 1024 * 1024;

let gc = globalThis.gc;

/** Runs a full collection if this thread holds a significant part of a task's memory budget. */
export function releaseBuffers(memoryBytes: number): void {
  const { external_memory: buffers, used_heap_size: heap } = getHeapStatistics();
  if (buffers + heap < Math.max(GARBAGE_BYTES_MIN, memoryBytes / 4)) return;
  collectGarbage();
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
