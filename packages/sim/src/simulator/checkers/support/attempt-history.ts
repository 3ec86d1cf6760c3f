/** Records the assignments, executions and revocations of a job's attempts for the checkers. */
import {
  sameAttempt,
  type AttemptId,
  type JobId,
  type Message,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import type { Execution } from '../../cluster/observer.ts';
import type { Fate } from '../../kernel/observer.ts';
import type { Interest, Observer } from '../../cluster/protocol.ts';

export interface AttemptRecord {
  readonly attempt: AttemptId;
  /** The attempt's last execution. */
  execution: Execution | null;
  /** A replica has started its user code. */
  hasStarted: boolean;
  /** By epoch: when the primary first revoked the attempt or rejected its report. */
  readonly revokedAt: Microseconds[];
  /** By epoch: when the primary first received a report of it that was not stale. */
  readonly reportedAt: Microseconds[];
}

export interface Assignment {
  readonly attempt: AttemptId;
  readonly to: NodeId;
  readonly at: Microseconds;
}

export class AttemptHistory implements Observer {
  readonly interest: Interest = { of: 'primaries', messages: ['assign'] };
  private readonly maps: AttemptRecord[][] = [];
  private readonly reduces: AttemptRecord[][] = [];
  private readonly mapAssignments: Assignment[][] = [];
  private readonly reduceAssignments: Assignment[][] = [];
  private readonly job: JobId;

  constructor(job: JobId) {
    this.job = job;
  }

  /** Returns the attempt's record, creating it if necessary. */
  recordOf(attempt: AttemptId): AttemptRecord {
    const tasks = attempt.kind === 'map' ? this.maps : this.reduces;
    const records = (tasks[attempt.task] ??= []);
    for (const record of records) if (sameAttempt(record.attempt, attempt)) return record;
    const record: AttemptRecord = {
      attempt,
      execution: null,
      hasStarted: false,
      revokedAt: [],
      reportedAt: [],
    };
    records.push(record);
    return record;
  }

  executed(_now: Microseconds, _node: NodeId, execution: Execution): void {
    this.recordOf(execution.attempt).execution = execution;
  }

  /** Returns true if the epoch has revoked the attempt or received its report. */
  isOver(attempt: AttemptId, epoch: number): boolean {
    const { revokedAt, reportedAt } = this.recordOf(attempt);
    return revokedAt[epoch] !== undefined || reportedAt[epoch] !== undefined;
  }

  /** Returns the assignments of a task in the order in which they were sent. */
  assignments(kind: AttemptId['kind'], task: number): readonly Assignment[] {
    return (kind === 'map' ? this.mapAssignments : this.reduceAssignments)[task] ?? [];
  }

  sent(at: Microseconds, _from: NodeId, to: NodeId, message: Message, fate: Fate): void {
    if (message.kind !== 'assign' || fate === 'duplicate') return;
    const { attempt } = message;
    if (attempt.job !== this.job) return;
    const tasks = attempt.kind === 'map' ? this.mapAssignments : this.reduceAssignments;
    (tasks[attempt.task] ??= []).push({ attempt, to, at });
  }
}
