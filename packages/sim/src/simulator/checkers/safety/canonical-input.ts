/**
 * S5: every committed reduce consumed the canonical output of each map exactly once. The canonical
 * output is the one whose checksums are in the journal. It must not change after a reduce commits.
 */
import {
  attemptName,
  type AttemptId,
  type ContentChecksum,
  type JournalEntry,
  type MapCommitted,
  type Microseconds,
} from '@lisping/core/protocol';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext, Verdict } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

export class CanonicalInputChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'every-split-reduced-once';
  readonly title: string = 'Every split is reduced exactly once';
  readonly failureTitle: string = 'A reduce committed with the wrong input';
  private readonly journal: CommittedLog;
  private readonly history: AttemptHistory;

  constructor(context: CheckContext, journal: CommittedLog, history: AttemptHistory) {
    super(context);
    this.journal = journal;
    this.history = history;
    journal.subscribe(this);
  }

  entry(now: Microseconds, entry: JournalEntry): void {
    if (entry.kind === 'map-committed') this.onMap(now, entry);
    else if (entry.kind === 'part-committed') this.onPart(now, entry.attempt);
  }

  private onMap(now: Microseconds, { attempt, version, checksums }: MapCommitted): void {
    if (attempt.job !== this.context.job) return;
    const produced = this.history.recordOf(attempt).execution;
    if (produced === null)
      return this.violation.report(now, `${attemptName(attempt)} committed but never ran`);
    if (produced.checksums !== checksums) this.compare(now, attempt, produced.checksums, checksums);
    if (version > 1 && this.journal.partsWon > 0) {
      const name = attemptName(attempt);
      this.violation.report(now, `${name} replaced output that a committed reduce had consumed`);
    }
  }

  private compare(
    now: Microseconds,
    attempt: AttemptId,
    produced: readonly ContentChecksum[],
    committed: readonly ContentChecksum[],
  ): void {
    const isSame =
      produced.length === committed.length &&
      produced.every((checksum, i) => checksum === committed[i]);
    if (isSame) return;
    this.violation.report(
      now,
      `${attemptName(attempt)} committed checksums that do not match its output`,
    );
  }

  private onPart(now: Microseconds, attempt: AttemptId): void {
    const { job, maps, reduces } = this.context;
    if (attempt.job !== job) return;
    const produced = this.history.recordOf(attempt).execution;
    if (produced === null)
      return this.violation.report(now, `${attemptName(attempt)} committed but never ran`);
    if (reduces === 0) return;
    for (let map = 0; map < maps; map++) {
      const canonical = this.journal.maps[map]?.entry.checksums;
      const consumed = produced.consumed[map]?.checksums;
      // Fast path: usually both are the same array.
      if (canonical !== undefined && consumed === canonical) continue;
      const bytes = consumed?.[attempt.task];
      if (bytes !== undefined && bytes === canonical?.[attempt.task]) continue;
      const what = bytes === undefined ? 'no output' : 'non-canonical output';
      return this.violation.report(
        now,
        `${attemptName(attempt)} committed after consuming ${what} of map ${map}`,
      );
    }
  }

  override verdict(): Verdict {
    const reason = this.journal.noOutputReason;
    return reason === null ? this.violation.verdict() : this.violation.skipped(reason);
  }
}
