/** Sums the outcomes of a simulation's schedules, and decides its verdict. */
import type { Microseconds } from '@lisping/core/protocol';
import type { BaseFaultKind } from '../faults/fault.ts';
import { combinedHash } from '../kernel/trace-hash.ts';
import { lacksResponses, type MachineFailure, type MachinesResult } from './report.ts';
import type { MachineOutcome } from './run.ts';

export class Totals {
  private readonly hashes: string[] = [];
  private readonly faults = new Map<BaseFaultKind, number>();
  private readonly goals: Map<string, number>;
  private readonly history = { calls: 0, responses: 0 };
  private events = 0;
  private simulated: Microseconds = 0;
  private ineffectiveFaults = 0;
  private hasTimedOut = false;

  constructor(goals: readonly string[]) {
    this.goals = new Map(goals.map((name) => [name, 0]));
  }

  add(outcome: MachineOutcome): void {
    this.hashes.push(outcome.hash);
    this.events += outcome.events;
    this.simulated += outcome.now;
    this.ineffectiveFaults += outcome.ineffectiveFaults;
    this.history.calls += outcome.history.length;
    this.history.responses += outcome.history.filter(({ ended }) => ended !== null).length;
    this.hasTimedOut ||= outcome.violation?.isLiveness === true;
    for (const [kind, count] of outcome.applied) increase(this.faults, kind, count);
    for (const goal of outcome.reachedGoals) increase(this.goals, goal, 1);
  }

  toResult(failure: MachineFailure | null): Omit<MachinesResult, 'report'> {
    return {
      verdict: this.verdictFor(failure),
      schedules: this.hashes.length,
      events: this.events,
      simulatedMicroseconds: this.simulated,
      faults: Object.fromEntries(this.faults),
      ineffectiveFaults: this.ineffectiveFaults,
      goals: Object.fromEntries(this.goals),
      history: this.history,
      traceHash: combinedHash(this.hashes),
      failure,
    };
  }

  private verdictFor(failure: MachineFailure | null): MachinesResult['verdict'] {
    if (failure !== null) return this.hasTimedOut ? 'no-convergence' : 'failed';
    const hasMissedGoal = [...this.goals.values()].includes(0);
    return hasMissedGoal || lacksResponses(this.history) ? 'inconclusive' : 'passed';
  }
}

function increase<Key>(counts: Map<Key, number>, key: Key, by: number): void {
  counts.set(key, (counts.get(key) ?? 0) + by);
}
