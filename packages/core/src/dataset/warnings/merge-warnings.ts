// A plan may repeat one mistake in many places. It gets one warning for all of them.
import type { Warning } from '@lisping/core';

/** Returns at most one warning, whose count is that of all. A doubt never hides a stop. */
export function mergeWarnings(warnings: readonly Warning[]): Warning[] {
  const gravest = warnings.find(({ severity }) => severity === 'stop') ?? warnings[0];
  return gravest === undefined ? [] : [{ ...gravest, count: warnings.length }];
}
