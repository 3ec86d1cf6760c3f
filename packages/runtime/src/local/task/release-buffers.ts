// Collects garbage earlier than V8 would, so that a run stays near its memory budget.
import { getHeapStatistics } from 'node:v8';
import { collectGarbage, usedBytes } from '@lisping/runtime/host';

/** Below this, a collection costs more time than the memory is worth. */
const GARBAGE_BYTES_MIN = 32 * 1024 * 1024;

/**
 * The fraction by which the heap may grow after a collection, on top of `GARBAGE_BYTES_MIN`, before
 * the next one.
 */
const HEAP_GROWTH = 0.25;

/** The memory that was in use after `releaseBuffers` last collected. */
let liveBytes = 0;

/**
 * Frees the buffers of a finished task, if they are a significant part of its budget. V8 would
 * collect them only after the next task has filled its own, which doubles the memory of a run.
 */
export function releaseBuffers(memoryBytes: number): void {
  const used = usedBytes();
  liveBytes = Math.min(liveBytes, used);
  // A long program alone may exceed the minimum, and must not be collected after each of its tasks.
  if (used < Math.max(GARBAGE_BYTES_MIN, memoryBytes / 4, liveBytes + GARBAGE_BYTES_MIN / 2))
    return;
  collectGarbage();
  liveBytes = usedBytes();
}

/**
 * Returns a function that a task calls now and then, to collect garbage once the thread exceeds the
 * task's budget. V8 would let the heap grow to four times the live objects.
 */
export function createGarbageLimiter(memoryBytes: number): () => void {
  let limit = Math.max(memoryBytes, 2 * GARBAGE_BYTES_MIN);
  return () => {
    if (usedBytes() <= limit) return;
    collectGarbage();
    // If live objects fill the budget, collecting again soon would only cost time. That time grows
    // with the heap, but not with the buffers, such as the one for sorting.
    const allowance = getHeapStatistics().used_heap_size * HEAP_GROWTH + GARBAGE_BYTES_MIN;
    limit = Math.max(memoryBytes, usedBytes() + allowance);
  };
}
