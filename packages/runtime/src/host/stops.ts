// Adds what the watchers of a host have noticed to a task's counters, and fails the task if that is
// a stop. The driver would see the stop only after the whole pass.
import {
  withoutInput,
  CounterSet,
  enforceWarnings,
  instructionsIn,
  warningsIn,
  type Counters,
  type WarningKind,
} from '@lisping/core';

/** A warning of a watcher. Without a hint, the kind's default applies. */
export interface HostWarning {
  readonly kind: WarningKind;
  readonly message: string;
  readonly hint?: string | undefined;
}

export function withWarnings(counters: Counters, warnings: readonly HostWarning[]): Counters {
  if (warnings.length === 0) return counters;
  const all = new CounterSet();
  all.merge(counters);
  for (const { kind, message, hint } of warnings)
    all.warn(kind, () => (hint === undefined ? { message } : { message, hint }));
  return all.snapshot();
}

/**
 * Fails a task of a run that publishes its output. `parameters` are those of the task.
 *
 * @throws `LISPING_E_STOPPED` if `counters` has a stop that the run does not allow.
 */
export function enforceTaskStops(
  counters: Counters,
  parameters: Readonly<Record<string, string>>,
): void {
  const { allowedStops } = instructionsIn(parameters);
  if (allowedStops === undefined) return;
  // The task has already failed at a stop about an input for which that stop is not allowed.
  enforceWarnings(warningsIn(counters), { strict: false, allow: allowedStops.map(withoutInput) });
}
