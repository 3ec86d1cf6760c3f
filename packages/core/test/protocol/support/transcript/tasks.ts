// Scripted user code. Rules set a task's duration, output and failure. A task without a rule runs
// for the default duration and produces the output `A`.
import type { ErrorCode } from '@lisping/core';
import type { AttemptId, Microseconds, NodeId } from '../../../../src/protocol/index.ts';
import { nodeName } from './names.ts';

export interface TaskRule {
  /** The task's name, such as `map-1` or `reduce-0`. */
  readonly task: string;
  /** Restricts the rule to this replica. */
  readonly on?: string;
  /** Restricts the rule to the task's n-th execution in the cluster, counting from 1. */
  readonly run?: number;
  readonly duration?: Microseconds;
  /** The task advances at the default rate to this fraction, and stalls until its time is up. */
  readonly stallsAt?: number;
  /** The length of a map's split, in bytes. */
  readonly bytes?: number;
  /** The letter that stands for the task's output. */
  readonly output?: string;
  /** The error code with which the task fails. */
  readonly fails?: ErrorCode;
  /** The record in which the task's process crashes. */
  readonly crashesAt?: number;
  /** The error code with which the replica fails to get the task's code or input. */
  readonly unavailable?: ErrorCode;
}

/** How one execution of a task behaves. */
export interface Behavior {
  readonly duration: Microseconds;
  /** The fraction that is done after a given running time. */
  readonly progress: (elapsed: Microseconds) => number;
  readonly output: string;
  readonly fails: ErrorCode | null;
  readonly crashesAt: number | null;
  readonly unavailable: ErrorCode | null;
}

const DEFAULT_DURATION: Record<AttemptId['kind'], Microseconds> = {
  map: 2_000_000,
  reduce: 1_000_000,
};

export class Tasks {
  private readonly rules: TaskRule[] = [];
  private readonly runs = new Map<string, number>();

  add(rule: TaskRule): void {
    this.rules.push(rule);
  }

  clear(): void {
    this.rules.length = 0;
  }

  splitLength(map: number): number {
    return (
      this.rules.findLast(({ task, bytes }) => task === `map-${map}` && bytes !== undefined)
        ?.bytes ?? 100
    );
  }

  /** Counts a new execution and returns its behavior. Later rules override earlier ones. */
  begin(node: NodeId, attempt: AttemptId): Behavior {
    const task = `${attempt.kind}-${attempt.task}`;
    const key = `${attempt.job} ${task}`;
    const run = (this.runs.get(key) ?? 0) + 1;
    this.runs.set(key, run);
    const matching = this.rules.filter(
      (rule) =>
        rule.task === task &&
        (rule.on ?? nodeName(node)) === nodeName(node) &&
        (rule.run ?? run) === run,
    );
    const merged = matching.reduce<Partial<TaskRule>>((all, rule) => ({ ...all, ...rule }), {});
    const usual = DEFAULT_DURATION[attempt.kind];
    const { duration = usual, stallsAt } = merged;
    return {
      duration,
      progress: (elapsed) =>
        stallsAt === undefined ? elapsed / duration : Math.min(stallsAt, elapsed / usual),
      output: merged.output ?? 'A',
      fails: merged.fails ?? null,
      crashesAt: merged.crashesAt ?? null,
      unavailable: merged.unavailable ?? null,
    };
  }
}
