// Runs a `Reading` on a file in memory.
import type { Reading } from '@lisping/core';

export function complete<T>(bytes: Uint8Array, reading: Reading<T>): T {
  let step = reading.next();
  while (!step.done)
    step = reading.next(bytes.subarray(step.value.start, step.value.start + step.value.length));
  return step.value;
}
