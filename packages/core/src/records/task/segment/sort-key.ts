// Finds the job's key inside a sort key, which with `sortValues` is `key TAB value`.
import type { AnyJob } from '../../job/any-job.ts';

const TAB = 0x09;

/** Returns the end of the job's key. An encoded key never contains a TAB. */
export function keyEnd(job: AnyJob, bytes: Uint8Array, start: number, end: number): number {
  if (!job.sortValues) return end;
  let at = start;
  while (at < end && bytes[at] !== TAB) at++;
  return at;
}
