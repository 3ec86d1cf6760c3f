/** Formats a duration in seconds for violation messages. */
import type { Microseconds } from '@lisping/protocol';

export function seconds(time: Microseconds): string {
  return (time / 1_000_000).toFixed(1);
}
