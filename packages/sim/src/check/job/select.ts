// Selects the records on which properties are tested. It selects by key, because records that are
// drawn independently seldom meet in a reducer: a join would find no matches.
//
// The records are grouped by a seeded hash of the key that `map` emits, and groups are taken until
// the sample is full. For example, in a join by customer id, a customer is selected together with
// that customer's orders.
import { recordText, type LispingError } from '@lisping/core';
import { Draws, hashText } from '@lisping/runtime/host/instruments';
import { ROWS_MIN } from '../overtime.ts';
import { byFile, type Subject } from '../harness/harness.ts';
import { bytesOf, spread } from '../harness/read.ts';
import type { InputRecord } from '../records.ts';

/** The limits of a sample. Input within them is used whole. */
export interface SampleLimits {
  readonly records: number;
  readonly bytes: number;
  readonly pairs: number;
}

/** The sample has at least this many records, however large they are. */
export const RECORDS_MIN = 8;
/** A key may take this share of the sample, or more if there are few keys. */
const GROUP_SHARE = 1 / 10;
/** Only this many of a record's keys are considered. */
const KEYS_MAX = 4;

/** What `map` emits for the records of a subject. */
export interface Survey {
  /** The records by their key of lowest hash, so that records with a common key tend to meet. */
  readonly groups: ReadonlyMap<number, readonly InputRecord[]>;
  /** The number of pairs. It is extrapolated above `pairsMax`. */
  readonly pairs: number;
  /** The records that were mapped, which stops above `pairsMax`. */
  readonly mapped: readonly MappedRecord[];
  readonly error: LispingError | null;
}

interface MappedRecord {
  readonly record: InputRecord;
  pairs: number;
  /** The lowest hash of its keys. A record without a key has a hash of its own. */
  hash: number;
}

/** Maps the subject's records without keeping their pairs. */
export function survey({ records, run, seed, reduces }: Subject, pairsMax: number): Survey {
  const draws = new Draws(seed, 'sample');
  let mapped: MappedRecord[] = [];
  let pairs = 0;
  const emit = (key: unknown): void => {
    const current = mapped.at(-1)!;
    pairs++;
    current.pairs++;
    if (reduces === 0 || current.pairs > KEYS_MAX) return;
    const hash = draws.bits(hashText(recordText(key)));
    current.hash = current.pairs === 1 ? hash : Math.min(current.hash, hash);
  };
  const { error } = run({
    splits: [records],
    onRestart() {
      mapped = [];
      pairs = 0;
    },
    onRecord(record) {
      if (pairs <= pairsMax) mapped.push({ record, pairs: 0, hash: draws.bits(mapped.length) });
    },
    adapt: (job) => ({
      ...job,
      map: (value, _emit, context) =>
        pairs > pairsMax ? undefined : job.map(value, emit, context),
      mapCleanup: null,
    }),
  });
  const groups = new Map<number, InputRecord[]>();
  for (const { record, hash } of mapped) groups.getOrInsert(hash, []).push(record);
  return { groups, pairs: (pairs * records.length) / Math.max(1, mapped.length), mapped, error };
}

/** Returns the surveyed records if they are few, or else those of some keys, in input order. */
export function select(
  records: readonly InputRecord[],
  { groups, pairs }: Survey,
  limits: SampleLimits,
): readonly InputRecord[] {
  const share = Math.min(limits.bytes / bytesOf(records), limits.pairs / pairs);
  const fitting = Math.floor(Math.min(limits.records, share * records.length));
  if (records.length <= RECORDS_MIN || fitting >= records.length) return records;
  const count = Math.max(RECORDS_MIN, fitting);
  const groupMax = Math.max(2, Math.ceil(count * Math.max(GROUP_SHARE, 1 / groups.size)));
  const ranked = [...groups].sort(([a], [b]) => a - b).map(([, group]) => group);
  const selected = new Set<InputRecord>();
  const fill = (candidates: readonly (readonly InputRecord[])[], limit: number): void => {
    for (const group of candidates) {
      if (selected.size >= limit) return;
      for (const record of thin(group, groupMax)) selected.add(record);
    }
  };
  // Keys that occur in several files or several records may be rare, so they come first.
  fill(
    ranked.filter((group) => byFile([group[0]!, group.at(-1)!]).length > 1),
    count / 3,
  );
  fill(
    ranked.filter((group) => group.length > 1),
    (2 * count) / 3,
  );
  fill(ranked, count);
  // If one key has most of the records, its share of the sample may leave too few for a verdict.
  const least = Math.min(count, ROWS_MIN);
  fill(
    spread(records, least).map((record) => [record]),
    least,
  );
  return records.filter((record) => selected.has(record));
}

/** Reduces a group to about `count` records. The smallest file in it loses the fewest. */
function thin(group: readonly InputRecord[], count: number): readonly InputRecord[] {
  if (group.length <= count) return group;
  const files = byFile(group).sort((a, b) => a.length - b.length);
  const kept = spread(files, count);
  return kept.flatMap((records) => spread(records, Math.ceil(count / kept.length)));
}
