// Runs a `RangeReader` on a file in memory.
import type { RangeReader } from '@lisping/core';

export function complete<T>(bytes: Uint8Array, reader: RangeReader<T>): T {
  let step = reader.next();
  while (!step.done)
    step = reader.next(bytes.subarray(step.value.start, step.value.start + step.value.length));
  return step.value;
}
