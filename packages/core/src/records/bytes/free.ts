// Frees large buffers without waiting for the garbage collector.

/**
 * Frees the whole buffer of an array, which is empty afterward. V8 collects buffers late, since
 * they lie outside its heap. Without this call, a thread would keep about 64 MiB of dead blocks,
 * and the sort buffer of its last map task throughout the next reduce task.
 */
export function free({ buffer }: ArrayBufferView): void {
  if (buffer instanceof ArrayBuffer) buffer.transfer(0);
}
