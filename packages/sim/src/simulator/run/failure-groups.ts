/** Counts the failed schedules of a simulation by the check that each has failed first. */
import type { LispingError } from '@lisping/core';
import type { Check } from '../checkers/index.ts';

/** The schedules that have failed in the same way. */
export interface FailureGroup {
  /** The name of the check that has failed first. If none has, the code of the job's error. */
  readonly check: string;
  /** The number of schedules. */
  readonly count: number;
  /** The zero-based index of the first one. */
  readonly schedule: number;
}

/** Returns the `check` of the group to which a failed schedule belongs. */
export function firstFailedCheck(checks: readonly Check[], error: LispingError | null): string {
  const [first] = checks
    .filter((check) => !check.ok)
    .sort((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity));
  return first?.name ?? error?.code ?? 'LISPING_E_INVARIANT';
}

export class FailureGroups {
  private readonly groups = new Map<string, FailureGroup>();

  /** Counts a failed schedule. Schedules must be added in order. */
  add(check: string, schedule: number): void {
    const group = this.groups.get(check) ?? { check, count: 0, schedule };
    this.groups.set(check, { ...group, count: group.count + 1 });
  }

  /** Returns the groups in the order of their first schedules. */
  list(): FailureGroup[] {
    return [...this.groups.values()];
  }
}
