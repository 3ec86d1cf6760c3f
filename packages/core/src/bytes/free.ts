// Frees large buffers without waiting for the garbage collector.

/**
 * Frees the whole buffer of an array, which is empty afterward. A buffer lies outside the heap, so
 * V8 is in no hurry to collect it: a thread keeps about 64 MiB of dead blocks, and the sort buffer
 * of its last map task throughout the next reduce task.
 */
export function free({ buffer }: ArrayBufferView): void {
  if (buffer instanceof ArrayBuffer) buffer.transfer(0);
}
