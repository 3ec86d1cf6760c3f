// A plan may repeat one mistake in many places. It gets one warning for all of them.
import type { Warning } from '@lisping/core';

/** Returns the first stop, or else the first warning, so that a doubt never hides a stop. */
export function gravestOf(warnings: readonly Warning[]): Warning | undefined {
  return warnings.find(({ severity }) => severity === 'stop') ?? warnings[0];
}

/** Returns at most one warning, whose count is that of all. */
export function mergeWarnings(warnings: readonly Warning[]): Warning[] {
  const gravest = gravestOf(warnings);
  return gravest === undefined ? [] : [{ ...gravest, count: warnings.length }];
}
