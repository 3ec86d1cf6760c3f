/** Sums the counters and the partition sizes of a job's committed tasks, for the HTML report. */
import { statisticsOf, sumCounters } from '@lisping/core';
import type { Epoch, JobId, JournalEntry, Microseconds, NodeId } from '@lisping/core/protocol';
import type { Observer } from '../cluster/protocol.ts';

/** The totals over the tasks that committed, even if the job then failed. */
export interface CommittedTotals {
  readonly counters: Readonly<Record<string, number>>;
  /**
   * The input of each reduce. Empty unless every map committed. `records` is `null` unless the
   * reduce committed.
   */
  readonly partitions: readonly { readonly bytes: number; readonly records: number | null }[];
}

type Commit<Kind> = Extract<JournalEntry, { readonly kind: Kind }>;

export class CommitCollector implements Observer {
  private readonly job: JobId;
  /**
   * The latest commit of each task. A map commits again if a rerun has produced different output.
   */
  private readonly maps = new Map<number, Commit<'map-committed'>>();
  private readonly parts = new Map<number, Commit<'part-committed'>>();

  constructor(job: JobId) {
    this.job = job;
  }

  journalDurable(
    _now: Microseconds,
    _node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    for (const entry of entries) {
      if (!('attempt' in entry) || entry.attempt.job !== this.job) continue;
      if (entry.kind === 'map-committed') this.maps.set(entry.attempt.task, entry);
      if (entry.kind === 'part-committed') this.parts.set(entry.attempt.task, entry);
    }
  }

  totals(mapCount: number, reduces: number): CommittedTotals {
    const maps = [...this.maps.values()];
    const length = maps.length === mapCount ? reduces : 0;
    return {
      counters: sumCounters([...maps, ...this.parts.values()].map(({ counters }) => counters)),
      partitions: Array.from({ length }, (_, partition) => {
        const counters = this.parts.get(partition)?.counters;
        return {
          bytes: maps.reduce((sum, { lengths }) => sum + (lengths[partition] ?? 0), 0),
          records: counters === undefined ? null : (statisticsOf(counters).reduceInputRecords ?? 0),
        };
      }),
    };
  }
}
