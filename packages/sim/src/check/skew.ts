// Measures how evenly a pass spreads its sample over keys and reduce tasks.
import { recordText } from '@lisping/core';
import { encodedText, type Subject } from './harness/harness.ts';
import type { Skew } from './result.ts';

export const HEAVIEST_KEYS = 5;
/**
 * The number of reduce tasks to measure with if the job has the default of one, which could show no
 * imbalance.
 */
export const TYPICAL_REDUCES = 8;

/** Returns null if the pass shuffles nothing, or fails. */
export function measureSkew(subject: Subject): Skew | null {
  const { job, records, pass } = subject;
  if (subject.reduces === 0) return null;
  const isFree = subject.reduces === 1 && job.reduces === null && job.partition === null;
  const reduces = isFree ? TYPICAL_REDUCES : subject.reduces;
  const emitted = groupsOf(subject, reduces, false);
  const shuffled = job.combine.kind === 'none' ? emitted : groupsOf(subject, reduces, true);
  if (records.length === 0 || emitted.length === 0 || shuffled.length === 0) return null;

  const sizes = new Map<number, number>();
  for (const { task, pairs } of shuffled) sizes.set(task, (sizes.get(task) ?? 0) + pairs);
  const largest = [...sizes.values()].reduce((a, b) => Math.max(a, b));
  const heaviest = emitted.toSorted((a, b) => b.pairs - a.pairs).slice(0, HEAVIEST_KEYS);
  return {
    pass,
    records: records.length,
    pairs: totalOf(emitted),
    keys: emitted.length,
    heaviest: heaviest.map(({ key, pairs }) => ({ key, pairs })),
    combined: shuffled === emitted ? null : totalOf(shuffled),
    partitions:
      reduces === 1 ? null : { count: reduces, largest, mean: totalOf(shuffled) / reduces },
  };
}

interface Group {
  readonly key: string;
  readonly task: number;
  readonly pairs: number;
}

/** Runs the pass with a reducer that only counts. Returns no groups if the run fails. */
function groupsOf(subject: Subject, reduces: number, combines: boolean): Group[] {
  const groups = new Map<string, Group>(); // by key, because a slow run may start over
  const { error } = subject.run({
    splits: [subject.records],
    reduces,
    adapt: (job) => ({
      ...job,
      combine: combines ? job.combine : { kind: 'none' },
      reduceSetup: null,
      reduceCleanup: null,
      reduce: (key, values, _emit, { task }) => {
        let pairs = 0;
        for (const _ of values) pairs++;
        const shown = recordText(key);
        groups.set(encodedText(job.key, key), { key: shown, task, pairs });
      },
    }),
  });
  return error === null ? [...groups.values()] : [];
}

function totalOf(groups: readonly Group[]): number {
  return groups.reduce((sum, { pairs }) => sum + pairs, 0);
}
