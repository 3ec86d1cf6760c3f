/** S2: a task commits once, a failure is counted once, and a published part never changes. */
import {
  attemptName,
  sameAttempt,
  type AttemptId,
  type JournalEntry,
  type MapCommitted,
  type Microseconds,
  type NodeId,
  type PartIdentity,
  type StoreOperation,
  type StoreStatus,
} from '@lisping/core/protocol';
import { nodeName } from '../../cluster/nodes.ts';
import type { OutputView, StoredPart } from '../../cluster/observer.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

export class CommitOnceChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'nothing-committed-twice';
  readonly title: string = 'Nothing is committed twice';
  readonly failureTitle: string = 'A commit was repeated or overwritten';
  private readonly journal: CommittedLog;
  /** By task: the first part that was published. */
  private readonly published: StoredPart[] = [];

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    this.journal = journal;
    journal.subscribe(this);
  }

  // ------------------------------------------------------------------ in the journal

  entry(now: Microseconds, entry: JournalEntry): void {
    if (entry.kind === 'part-committed') this.onPart(now, entry.attempt);
    else if (entry.kind === 'map-committed') this.onMap(now, entry);
    else if (entry.kind === 'attempt-failed' || entry.kind === 'process-lost') {
      this.onFailure(now, entry.attempt);
    }
  }

  private onFailure(now: Microseconds, attempt: AttemptId): void {
    const before = this.journal.failures.some(({ entry }) => sameAttempt(entry.attempt, attempt));
    if (before)
      this.violation.report(now, `the failure of ${attemptName(attempt)} was counted twice`);
  }

  private onPart(now: Microseconds, attempt: AttemptId): void {
    if (attempt.job !== this.context.job) return;
    const before = this.journal.parts[attempt.task];
    if (before === undefined) return;
    const first = attemptName(before.entry.attempt);
    this.violation.report(now, `${attemptName(attempt)} committed after ${first} had committed`);
  }

  /** A map commits again only if its output has changed, and then with the next version. */
  private onMap(now: Microseconds, { attempt, version, checksums }: MapCommitted): void {
    if (attempt.job !== this.context.job) return;
    const before = this.journal.maps[attempt.task];
    const expected = (before?.entry.version ?? 0) + 1;
    if (version !== expected) {
      const detail = `committed version ${version}, expected version ${expected}`;
      return this.violation.report(now, `${attemptName(attempt)} ${detail}`);
    }
    if (before === undefined) return;
    if (before.entry.checksums.some((checksum, i) => checksum !== checksums[i])) return;
    const name = attemptName(attempt);
    this.violation.report(
      now,
      `${name} committed the same output as ${attemptName(before.entry.attempt)}`,
    );
  }

  // ------------------------------------------------------------------ in the store

  storeApplied(
    now: Microseconds,
    issuer: NodeId,
    operation: StoreOperation,
    answer: StoreStatus,
  ): void {
    const isChange = operation.kind === 'publish' || operation.kind === 'delete-output';
    if (!isChange || answer !== 'ok' || this.world === null) return;
    const output = this.world.store.outputs().find((other) => other.output === operation.output);
    if (operation.kind === 'publish' && operation.attempt.job === this.context.job) {
      this.onPublish(now, issuer, operation.attempt, operation.part, output);
    } else if (output === undefined && operation.output === this.context.output) {
      this.onDelete(now);
    }
  }

  private onPublish(
    now: Microseconds,
    issuer: NodeId,
    attempt: AttemptId,
    wanted: PartIdentity,
    output: OutputView | undefined,
  ): void {
    const part = output?.parts.get(attempt.task);
    const name = attemptName(attempt);
    if (part === undefined) return;
    const before = (this.published[attempt.task] ??= part);
    const { bytes, checksum } = part.content;
    if (before !== part && before.content.checksum !== checksum) {
      return this.violation.report(
        now,
        `${nodeName(issuer)} replaced the part of ${attemptName(before.attempt)} with that of ${name}`,
      );
    }
    if (checksum !== wanted.checksum || bytes.length !== wanted.length) {
      this.violation.report(
        now,
        `part ${attempt.task} differs from the part that ${name} committed`,
      );
    }
  }

  /** Only a failed or cancelled job may delete its parts. */
  private onDelete(now: Microseconds): void {
    const outcome = this.journal.outcome?.entry.outcome;
    const isLoss = this.published.length > 0 && outcome !== 'failing' && outcome !== 'cancelling';
    if (isLoss) this.violation.report(now, 'published parts were deleted');
  }

  // ------------------------------------------------------------------ at the end

  end(now: Microseconds): void {
    const { outcome } = this.journal;
    if (outcome !== null && outcome.entry.outcome !== 'succeeding') return;
    const output = this.world?.store.outputs().find(({ job }) => job === this.context.job);
    this.published.forEach((part, task) => {
      const found = output?.parts.get(task);
      if (found?.content.checksum !== part.content.checksum) {
        this.violation.report(now, `part ${task} changed or disappeared after it was published`);
      }
    });
  }
}
