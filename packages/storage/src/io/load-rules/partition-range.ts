// A range of partition values, such as the `2026-03-01..2026-03-30` in
// `--overwrite-partitions day=2026-03-01..2026-03-30`. Both ends belong to it.

/** A day or an integer. Two values of one kind compare as their ranks do. */
interface RankedValue {
  readonly kind: 'day' | 'integer';
  readonly rank: bigint;
}

export interface PartitionRange {
  readonly kind: RankedValue['kind'];
  readonly first: bigint;
  readonly last: bigint;
}

/** Returns null if the text is neither an integer nor a day such as `2026-03-01`. */
export function rankValue(text: string): RankedValue | null {
  if (/^-?\d+$/.test(text)) return { kind: 'integer', rank: BigInt(text) };
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return null;
  const time = Date.parse(text);
  // `Date.parse` takes February 30 for a day in March.
  const isDay = !Number.isNaN(time) && new Date(time).toISOString().startsWith(text);
  return isDay ? { kind: 'day', rank: BigInt(time) } : null;
}

/**
 * Parses `FIRST..LAST`, or says why it is no valid range. Returns null for a text that is not meant
 * as a range, such as `a..b`. `normalize` is that of the column's `PartitionLevel`.
 */
export function parseRange(
  text: string,
  normalize: (text: string) => string | undefined,
): PartitionRange | { readonly problem: string } | null {
  const ends = text.split('..');
  const [first = null, last = null] = ends.map(rankValue);
  // Months or times, such as `2026-01..2026-03`, are meant as a range too.
  const startWithDigits = ends.every((end) => /^\d/.test(end));
  if (ends.length !== 2 || (first === null && last === null && !startWithDigits)) return null;
  if (first === null || last === null || first.kind !== last.kind)
    return { problem: 'the ends of a range must be two days, such as 2026-03-01, or two integers' };
  if (first.rank > last.rank) return { problem: 'the range ends before it starts' };
  const fitsColumn = ends.every((end) => rankValue(normalize(end) ?? '')?.kind === first.kind);
  if (!fitsColumn) return { problem: `the values of the column are not ${first.kind}s` };
  return { kind: first.kind, first: first.rank, last: last.rank };
}

/** Null lies in no range, as in SQL's BETWEEN. */
export function locateInRange(
  value: string | null,
  { kind, first, last }: PartitionRange,
): 'inside' | 'outside' | 'incomparable' {
  if (value === null) return 'outside';
  const ranked = rankValue(value);
  if (ranked?.kind !== kind) return 'incomparable';
  return first <= ranked.rank && ranked.rank <= last ? 'inside' : 'outside';
}

const DAY_MS = 86_400_000n;

/** Yields the values of a range in order. */
export function* listRange({ kind, first, last }: PartitionRange): Generator<string> {
  for (let rank = first; rank <= last; rank += kind === 'day' ? DAY_MS : 1n)
    yield kind === 'day' ? new Date(Number(rank)).toISOString().slice(0, 10) : String(rank);
}
