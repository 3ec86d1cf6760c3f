// Decodes a column a page at a time, and assembles nested values. ORC itself has no pages: here, a
// page is as many rows as the caller asks for.
//
// A part has an entry only where its parent is not null. For the lists [7, 8], null and [9], the
// list has the present bits 101 and the lengths 2 and 1. So a page of these three rows takes a page
// of three entries from the item.
import type { DecodedArray } from 'hyparquet';
import type { Rows } from '../columnar/column-cursor.ts';
import { assertWithin, LIMITS } from '../columnar/limits.ts';
import { createFromGetters } from '../compile.ts';
import { converterOf } from '../parquet/values.ts';
import { vectorValues } from '../parquet/vectors.ts';
import type { FlatVector } from '../schema/vectors.ts';
import type { ScalarType } from '../types/column-type.ts';
import { openBooleans } from './byte-runs.ts';
import { openOffsets } from './integer-runs.ts';
import type { AbsentPart, Part } from './parts.ts';
import { createArray, ENTRY_BYTES, type StripeSource } from './physical.ts';
import { openScalars } from './scalars.ts';
import type { Next } from './stream.ts';
import type { ColumnStreams } from './stripe.ts';

/**
 * The items of lists are read in steps of so many, so that a corrupt length fails before it claims
 * memory.
 */
const ITEMS_STEP = 65_536;

/** Moves past `count` entries. The result finishes decoding them, and may be called once. */
export type NextPage<T> = Next<() => T>;

type Getter = (at: number) => unknown;

/** Some consecutive entries of a part. */
interface Entries {
  /** Returns a value as the file has it. */
  readonly stored: Getter;
  /**
   * Returns a value with the type of the schema. Null if there is no schema, or if a value does not
   * fit it.
   */
  readonly typed: Getter | null;
}

interface ScalarRows extends Rows {
  readonly vector: FlatVector | null;
}

/** For each entry, its position among those that are not null, or -1. */
interface Presence {
  readonly indexes: Int32Array;
  readonly presentCount: number;
}

export function openPages(part: Part, source: StripeSource): NextPage<Rows> {
  if (part.kind === 'scalar') return openScalarPages(part, source);
  return mapPages(openEntries(part, source), ({ stored, typed }) => ({
    vector: typed && { kind: 'nested', create: typed },
    storedValueAt: stored,
  }));
}

function mapPages<T, U>(next: NextPage<T>, convert: (page: T) => U): NextPage<U> {
  return (count) => {
    const finish = next(count);
    return () => convert(finish());
  };
}

/** Every part reads its presence first, so this also counts the memory of its entries. */
function openPresence({ id }: Part, { streamsOf, memory }: StripeSource): Next<Presence> {
  const streams = streamsOf(id);
  const next = streams.has('present') ? openPresentBits(streams) : openAllPresent();
  return (entries) => {
    memory.page.add(ENTRY_BYTES * entries);
    return next(entries);
  };
}

function openPresentBits(streams: ColumnStreams): Next<Presence> {
  const isPresent = openBooleans(streams.open('present'));
  return (entries) => {
    const indexes = new Int32Array(entries);
    let presentCount = 0;
    for (let at = 0; at < entries; at++) indexes[at] = isPresent() ? presentCount++ : -1;
    return { indexes, presentCount };
  };
}

/** The pages of a part without nulls share their indexes. */
function openAllPresent(): Next<Presence> {
  let ascending = new Int32Array(0);
  return (count) => {
    if (ascending.length < count) ascending = new Int32Array(count).map((_, at) => at);
    return { indexes: ascending.subarray(0, count), presentCount: count };
  };
}

function wantedType({ field }: Part): ScalarType | undefined {
  return field?.type.kind === 'scalar' ? field.type : undefined;
}

function openScalarPages(
  part: Part & { kind: 'scalar' },
  source: StripeSource,
): NextPage<ScalarRows> {
  const wanted = wantedType(part);
  const nextPresence = openPresence(part, source);
  const nextValues = openScalars(part.type, wanted, source);
  let previousValues: DecodedArray | undefined;
  let typed: FlatVector['values'] | null = null;
  return (entries) => {
    const presence = nextPresence(entries);
    const { presentCount } = presence;
    const finish = nextValues(presentCount);
    return () => {
      const { element, values, keys } = finish();
      const indexes = keys === undefined ? presence.indexes : spreadKeys(keys, presence);
      // A dictionary is converted once, for all pages.
      if (wanted !== undefined && values !== previousValues)
        typed = vectorValues(element, wanted, values);
      previousValues = values;
      return {
        vector: typed && { kind: 'flat', values: typed, indexes, hasNulls: presentCount < entries },
        storedValueAt: lookUp(indexes, values, converterOf(element, wanted)),
      };
    };
  };
}

/** Returns the key of each entry, or -1 for null. If there are nulls, it overwrites `indexes`. */
function spreadKeys(keys: Int32Array, { indexes, presentCount }: Presence): Int32Array {
  if (presentCount === indexes.length) return keys;
  for (let at = 0; at < indexes.length; at++) {
    const index = indexes[at]!;
    if (index >= 0) indexes[at] = keys[index]!;
  }
  return indexes;
}

function lookUp(
  indexes: Int32Array,
  values: ArrayLike<unknown>,
  convert?: (value: never) => unknown,
): Getter {
  return (at) => {
    const index = indexes[at]!;
    if (index < 0) return null;
    // The cast is safe: `convert` was made for these values.
    return convert === undefined ? values[index] : convert(values[index] as never);
  };
}

function openEntries(part: Part | AbsentPart, source: StripeSource): NextPage<Entries> {
  switch (part.kind) {
    case 'absent':
      return () => () => ({ stored: part.read, typed: part.read });
    case 'scalar':
      return mapPages(openScalarPages(part, source), (rows) => toEntries(rows, part));
    case 'struct': {
      const names = [...part.fields.keys()];
      const next = openTuples([...part.fields.values()], source, (getters) =>
        createFromGetters(names, getters),
      );
      return withNulls(part, source, next);
    }
    case 'list':
      return withNulls(
        part,
        source,
        openLists(source.streamsOf(part.id), openEntries(part.item, source)),
      );
    case 'map': {
      const nextPairs = openTuples(
        [part.key, part.value],
        source,
        (getters) => (at) => getters.map((get) => get(at)),
      );
      return withNulls(part, source, openLists(source.streamsOf(part.id), nextPairs));
    }
  }
}

function toEntries({ vector, storedValueAt: stored }: ScalarRows, part: Part): Entries {
  if (vector === null || !fitsSchema(part, vector.hasNulls)) return { stored, typed: null };
  return {
    stored,
    typed: lookUp(vector.indexes, vector.values, wantedType(part)?.pageForm?.fromPage),
  };
}

function fitsSchema({ field }: Part, hasNulls: boolean): boolean {
  return field !== undefined && (field.isNullable || !hasNulls);
}

/** Adds the nulls of a list, a map or a struct to its other entries. */
function withNulls(
  part: Part,
  source: StripeSource,
  nextPresent: NextPage<Entries>,
): NextPage<Entries> {
  const nextPresence = openPresence(part, source);
  return (entries) => {
    const { indexes, presentCount } = nextPresence(entries);
    const finish = nextPresent(presentCount);
    const hasNulls = presentCount < entries;
    const orNull =
      (get: Getter): Getter =>
      (at) =>
        indexes[at]! < 0 ? null : get(indexes[at]!);
    return () => {
      const page = hasNulls ? wrap(finish(), orNull) : finish();
      return fitsSchema(part, hasNulls) ? page : { ...page, typed: null };
    };
  };
}

/**
 * Reads parts that have equally many entries: the fields of a struct, or the key and the value of a
 * map.
 */
function openTuples(
  parts: readonly (Part | AbsentPart)[],
  source: StripeSource,
  join: (getters: Getter[]) => Getter,
): NextPage<Entries> {
  const readers = parts.map((part) => openEntries(part, source));
  return (count) => {
    const pages = readers.map((next) => next(count));
    return () => combine(pages, join);
  };
}

function openLists(streams: ColumnStreams, nextItems: NextPage<Entries>): NextPage<Entries> {
  const nextOffsets = openOffsets(streams, (longest, total) => {
    assertWithin(LIMITS.rowItems, longest, 'a list or a map');
    assertWithin(LIMITS.pageValues, total, 'a batch of lists or maps');
  });
  return (count) => {
    const offsets = nextOffsets(count);
    const finish = readInSteps(nextItems, offsets[count]!);
    const toList =
      (itemAt: Getter): Getter =>
      (at) => {
        const items: unknown[] = [];
        for (let item = offsets[at]!; item < offsets[at + 1]!; item++) items.push(itemAt(item));
        return items;
      };
    return () => wrap(finish(), toList);
  };
}

function readInSteps(next: NextPage<Entries>, count: number): () => Entries {
  if (count <= ITEMS_STEP) return next(count);
  const pages = createArray(Math.ceil(count / ITEMS_STEP), (step) =>
    next(Math.min(ITEMS_STEP, count - step * ITEMS_STEP)),
  );
  return () =>
    combine(pages, (getters) => (at) => getters[Math.floor(at / ITEMS_STEP)]!(at % ITEMS_STEP));
}

function wrap({ stored, typed }: Entries, around: (get: Getter) => Getter): Entries {
  return { stored: around(stored), typed: typed && around(typed) };
}

/**
 * Finishes some pages, and joins their entries. The result fits the schema only if all of them do.
 */
function combine(pages: readonly (() => Entries)[], join: (getters: Getter[]) => Getter): Entries {
  const finished = pages.map((finish) => finish());
  const typed = finished.map((page) => page.typed);
  return {
    stored: join(finished.map((page) => page.stored)),
    typed: typed.every((get) => get !== null) ? join(typed) : null,
  };
}
