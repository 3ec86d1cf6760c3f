/** S1: the output equals the sequential run's byte for byte, or the job fails as that run does. */
import { formatSeconds } from '@lisping/core';
import type {
  AttemptId,
  ContentChecksum,
  Effect,
  JobCompleted,
  JobId,
  Microseconds,
  NodeId,
  TaskError,
} from '@lisping/core/protocol';
import type { FaultKind } from '../../cluster/faults/fault.ts';
import type { Execution, OutputView } from '../../cluster/observer.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { findExcuse } from '../fault-excuses.ts';
import { BaseChecker } from '../base-checker.ts';
import {
  deathsByRecord,
  countReplicas,
  POISON_RECORD_REPLICAS,
} from '../support/process-deaths.ts';
import type { CheckContext, Verdict } from '../checker.ts';
import type { ExpectedFailure } from '../../oracle/expected.ts';
import { isBefore, type Committed, type CommittedLog } from '../support/committed-log.ts';
import { measureFetchDisruption } from '../support/fetch-disruption.ts';

/** Converts a line of output for a message. */
type ShowLine = (line: string) => string;

export class OutputChecker extends BaseChecker {
  readonly name: string = 'output-equals-oracle';
  readonly title: string = 'Output equals the sequential run';
  readonly failureTitle: string = 'Output differs from the sequential run';
  readonly interest: Interest = { of: 'primaries', effects: ['journal-write'] };
  private readonly journal: CommittedLog;
  /** By map: the checksums of its first execution. */
  private readonly produced: (readonly ContentChecksum[])[] = [];
  /** A map whose output changed on a re-run, or -1. Such a job has no single correct output. */
  private nondeterministicMap = -1;
  private cancelled = false;
  /** When a primary last decided the job's outcome. The client may learn of it much later. */
  private decidedAt: Microseconds | null = null;

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    this.journal = journal;
  }

  asked(now: Microseconds, _node: NodeId, effect: Effect): void {
    if (effect.kind !== 'journal-write') return;
    for (const entry of effect.entries) {
      if (entry.kind === 'job-outcome' && entry.job === this.context.job) this.decidedAt = now;
    }
  }

  executed(
    _now: Microseconds,
    _node: NodeId,
    { kind, attempt, checksums, error }: Execution,
  ): void {
    if (kind !== 'map' || error !== null || attempt.job !== this.context.job) return;
    const before = (this.produced[attempt.task] ??= checksums);
    if (before === checksums) return;
    if (before.some((checksum, i) => checksum !== checksums[i]))
      this.nondeterministicMap = attempt.task;
  }

  /** Checks the output at the moment when the user could first read it. */
  jobCompleted(now: Microseconds, _node: NodeId, { job, status, error }: JobCompleted): void {
    if (job !== this.context.job) return;
    const { expected } = this.context;
    switch (status) {
      case 'cancelled':
        this.cancelled = true;
        if (!this.wasCancelled())
          this.violation.report(now, 'the job ended as cancelled without a cancel request');
        return;
      case 'failed':
        return this.checkFailure(now, error);
      case 'succeeded':
        if (expected.kind === 'error') {
          this.violation.report(now, `the job succeeded, but ${describe(expected.failures)}`);
        } else if (this.hasUniqueOutput()) {
          this.compare(now, job, expected.parts, expected.showLine ?? String);
        }
        return;
    }
  }

  /**
   * Reports a failed job, unless a fault explains the error or the sequential run fails in the same
   * way.
   */
  private checkFailure(now: Microseconds, error: TaskError | null): void {
    const { expected } = this.context;
    const code = error?.code ?? 'no error';
    // The client does not know the result. FinalStatusChecker checks that this is justified.
    if (code === 'LISPING_E_JOB_EXPIRED') return;
    const failedAt = this.decidedAt ?? now;
    if (code === 'LISPING_E_SHUFFLE_STALLED') return this.checkStall(now, failedAt);
    const injected = new Set(this.context.faults.actedBy(failedAt).map(({ kind }) => kind));
    const excuse = findExcuse(error, injected);
    if (excuse === 'a task fault fails the job' && !this.hasExhaustedRetries(error, injected)) {
      return this.violation.report(
        now,
        `the job failed with ${code} before any task had used up its retries`,
      );
    }
    if (excuse !== null) return this.context.onExcuse(excuse);
    if (code === 'LISPING_E_NONDETERMINISTIC_MAP' && this.nondeterministicMap >= 0) {
      // Until a reduce commits, a new map output can simply replace the old one.
      if (this.journal.partsWon > 0) return;
      return this.violation.report(
        now,
        `the job failed with ${code} before any reduce had committed`,
      );
    }
    if (expected.kind === 'parts') {
      return this.violation.report(
        now,
        `the job failed with ${code}, but the sequential run succeeds`,
      );
    }
    if (expected.failures.some((failure) => isAt(failure, error))) return;
    const where = error?.record;
    const location = where === undefined ? '' : ` at offset ${where.offset} of ${where.input}`;
    this.violation.report(
      now,
      `the job failed with ${code}${location}, but ${describe(expected.failures)}`,
    );
  }

  /** A job may give up on its shuffle only after fetches have failed for the shuffle timeout. */
  private checkStall(now: Microseconds, failedAt: Microseconds): void {
    const { context } = this;
    const { isPartitioned, timing } = context;
    // A permanent partition has lasted since time 0.
    const disruption = isPartitioned ? failedAt : measureFetchDisruption(context, failedAt);
    if (disruption < timing.shuffleTimeout) {
      const cause = `faults had disrupted its fetches for only ${formatSeconds(disruption, 1)}`;
      this.violation.report(now, `the job failed with LISPING_E_SHUFFLE_STALLED, but ${cause}`);
    } else if (isPartitioned) {
      context.onExcuse('a permanent partition fails the job');
    } else {
      context.onExcuse('a disruption of fetches fails the job');
    }
  }

  /**
   * Injected task faults may fail the job only if a task has failed `attemptsPerTask` times, or one
   * record has killed its process on three replicas. With fewer replicas, the record must have
   * killed it on all of them, and `attemptsPerTask` times in total. Reports the excuse if it
   * has to assume that some replicas were lost.
   */
  private hasExhaustedRetries(error: TaskError | null, injected: ReadonlySet<FaultKind>): boolean {
    const { timing, replicas, isPartitioned } = this.context;
    if (error?.code !== 'LISPING_E_TASK_DIED') {
      return this.journal.failures.some((last) => {
        const { kind, task } = last.entry.attempt;
        const all = this.journal.failuresOf(kind, task);
        const thrown = all.filter(({ entry }) => entry.kind === 'attempt-failed');
        const isLast = thrown.at(-1) === last;
        return isLast && thrown.length >= timing.attemptsPerTask && !this.isFollowedByCommit(last);
      });
    }
    return deathsByRecord(this.journal.failures).some((deaths) => {
      const nodes = countReplicas(deaths);
      if (nodes >= POISON_RECORD_REPLICAS) return true;
      if (deaths.length < timing.attemptsPerTask) return false;
      if (nodes >= replicas) return true;
      // The primary counts only the replicas that are registered with it and can run the task,
      // which the checker cannot see. That is all of them if only tasks are faulty.
      const mayHaveLostReplicas =
        isPartitioned || injected.values().some((kind) => kind !== 'task');
      if (mayHaveLostReplicas)
        this.context.onExcuse('a record is blamed on fewer replicas, since some may be lost');
      return mayHaveLostReplicas;
    });
  }

  /** Returns true if another attempt committed between this failure and the job's outcome. */
  private isFollowedByCommit(failure: Committed<{ readonly attempt: AttemptId }>): boolean {
    const { maps, parts, outcome } = this.journal;
    const { kind, task } = failure.entry.attempt;
    const committed = kind === 'map' && this.context.reduces > 0 ? maps[task] : parts[task];
    if (committed === undefined || outcome === null) return false;
    return isBefore(failure, committed) && isBefore(committed, outcome);
  }

  private wasCancelled(): boolean {
    const { faults, jobIndex } = this.context;
    return faults.acted.some(
      (fault) => fault.kind === 'cancel' && (fault.job ?? jobIndex) === jobIndex,
    );
  }

  /**
   * Whether the job has only one correct output. That holds if no map's output has changed on a
   * rerun, or if the simulator itself varies the bytes of map output, which does not change the
   * result.
   */
  private hasUniqueOutput(): boolean {
    return this.nondeterministicMap < 0 || this.context.nondeterministicMaps;
  }

  private compare(
    now: Microseconds,
    job: JobId,
    expected: readonly Uint8Array[],
    show: ShowLine,
  ): void {
    const output = this.world?.store.outputs().find((other) => other.job === job);
    for (let part = 0; part < expected.length; part++) {
      const problem = problemOf(output, part, expected[part], show);
      if (problem !== null) return this.violation.report(now, problem);
    }
    const count = output?.parts.size ?? 0;
    if (count > expected.length) {
      this.violation.report(now, `expected ${expected.length} parts, got ${count}`);
    }
  }

  override verdict(): Verdict {
    const reason = this.cancelled ? 'the job was canceled' : this.journal.noOutputReason;
    if (reason !== null) return this.violation.skipped(reason);
    if (this.hasUniqueOutput()) return this.violation.verdict();
    return this.violation.skipped(`map ${this.nondeterministicMap} is nondeterministic`);
  }
}

/**
 * Whether the error has the code and the record of an expected failure, as far as that names them.
 */
function isAt({ record, code }: ExpectedFailure, error: TaskError | null): boolean {
  if (code !== undefined && error?.code !== code) return false;
  if (record === null) return true;
  return error?.record?.input === record.input && error.record.offset === record.offset;
}

function describe([first]: readonly ExpectedFailure[]): string {
  if (first === undefined) return 'the sequential run fails';
  const { record, message, code } = first;
  if (code !== undefined) return `the expected error is ${code}: ${message}`;
  const location =
    record === null
      ? 'in a combiner, setup or cleanup'
      : `at offset ${record.offset} of ${record.input}`;
  return `the sequential run fails ${location}: ${message}`;
}

function problemOf(
  output: OutputView | undefined,
  part: number,
  expected: Uint8Array | undefined,
  show: ShowLine,
): string | null {
  const found = output?.parts.get(part)?.content.bytes;
  if (expected === undefined || found === expected) return null;
  if (found === undefined) return `part ${part} is missing`;
  if (Buffer.compare(found, expected) === 0) return null;
  return `part ${part} differs: ${firstDifference(found, expected, show)}`;
}

function firstDifference(found: Uint8Array, expected: Uint8Array, show: ShowLine): string {
  const left = Buffer.from(found).toString('utf8').split('\n');
  const right = Buffer.from(expected).toString('utf8').split('\n');
  const line = right.findIndex((text, i) => text !== left[i]);
  if (line < 0) return `it has ${left.length - right.length} extra lines`;
  return `line ${line + 1} is "${show(left[line] ?? '')}", expected "${show(right[line] ?? '')}"`;
}
