/**
 * Produces map output that is equivalent but has different bytes. Neither the order of a key's
 * values nor the amount of combining is guaranteed, so two attempts at a map may differ in both
 * without changing the job's result.
 *
 * For example, one attempt of a word count writes `(the, 2)`, and another writes `(the, 1)` twice.
 */
import { checksum, type AnyJob, type Segment } from '@lisping/core';

/** Removes the job's combiner. With a fold, each value is emitted as its own accumulator. */
export function withoutCombiner(job: AnyJob): AnyJob {
  const { combine, map, mapCleanup } = job;
  if (combine.kind !== 'fold') return { ...job, combine: { kind: 'none' } };
  const { fold } = combine;
  return {
    ...job,
    combine: { kind: 'none' },
    map: (record, emit, context) =>
      map(record, (key, value) => emit(key, fold.add(fold.start(), value)), context),
    mapCleanup:
      mapCleanup &&
      ((emit, context) =>
        mapCleanup((key, value) => emit(key, fold.add(fold.start(), value)), context)),
  };
}

/** The byte offsets of one pair in a segment. */
interface Pair {
  readonly start: number;
  readonly key: number;
  readonly keyEnd: number;
  readonly end: number;
}

/** Returns a copy of the segment with the values of each key in reverse order. */
export function reverseValues(segment: Segment): Segment {
  const { bytes, records } = segment;
  const pairs = pairsOf(bytes);
  const reversed = new Uint8Array(bytes.length);
  let at = 0;
  for (let from = 0; from < pairs.length;) {
    let to = from + 1;
    while (to < pairs.length && sameKey(bytes, pairs[from], pairs[to])) to++;
    for (let i = to - 1; i >= from; i--) {
      const pair = pairs[i];
      if (pair === undefined) continue;
      reversed.set(bytes.subarray(pair.start, pair.end), at);
      at += pair.end - pair.start;
    }
    from = to;
  }
  return { bytes: reversed, records, checksum: checksum(reversed) };
}

function pairsOf(bytes: Uint8Array): Pair[] {
  const pairs: Pair[] = [];
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = bytes[at++] ?? 0;
      value += (byte % 128) * factor;
      if (byte < 128) return value;
    }
  };
  while (at < bytes.length) {
    const start = at;
    const keyLength = varint();
    const valueLength = varint();
    const key = at;
    at += keyLength + valueLength;
    pairs.push({ start, key, keyEnd: key + keyLength, end: at });
  }
  return pairs;
}

function sameKey(bytes: Uint8Array, a: Pair | undefined, b: Pair | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const length = a.keyEnd - a.key;
  if (length !== b.keyEnd - b.key) return false;
  for (let i = 0; i < length; i++) if (bytes[a.key + i] !== bytes[b.key + i]) return false;
  return true;
}
