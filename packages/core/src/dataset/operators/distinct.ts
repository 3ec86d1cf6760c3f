// Implements `distinct()`, `intersect()` and `except()`, as groupings whose key is the whole row.
//
// The rows `{ a: 1, b: 2 }` and `{ b: 2n, a: 1 }` are equal. So the key is a canonical encoding, in
// which properties are sorted and equal numeric values have one type. A row's "form" is what that
// encoding loses: the order of its properties and its numeric types. Among equal rows, the one with
// the smallest form is kept, here the first, so that the result does not depend on which row
// arrives first.
import {
  compareUtf8,
  ByteWriter,
  checkNesting,
  isStruct,
  setProperty,
  type RowCodec,
} from '@lisping/core';
import type { Join } from '../logical/nodes.ts';
import type { Aggregate } from './aggregate.ts';
import { MIN_PACKING } from './aggregators.ts';
import { textBytesOf } from './encoding.ts';
import { folded } from './folds.ts';
import { createLayouts, type Grouping } from './grouping.ts';
import { canonicalScalar } from './keys.ts';
import type { Operator } from './operator.ts';
import type { Shuffle } from './task.ts';

/**
 * The form of a row. If all the row's values are canonical scalars, the form is the rank of its
 * column order (see `rankOf`), which avoids shuffling the row as both key and value. Otherwise the
 * form is the encoded row. Every rank compares as smaller than every encoded row.
 */
type Form = number | string;

/**
 * The most columns for which a rank is computed. 18! is the largest factorial that is a safe
 * integer.
 */
const RANKED_COLUMNS_MAX = 18;

/** Stands for the form of a row of the second dataset in a set operation. No rank is negative. */
const OTHER_MARK = -1;

/** The key of a row: its canonical encoding, with the form that this loses. */
interface CanonicalRow {
  readonly bytes: ByteWriter;
  form: Form;
}

export function distinct(operator: Operator, codec: RowCodec): Shuffle {
  const restore = createRestorer(codec);
  return folded(operator, {
    grouping: groupingByRow(codec),
    inputOf: (_, { form }) => form,
    aggregates: [SMALLEST_FORM],
    finish: ({ key }, [form], push) => push(restore(key, form as Form)),
  });
}

/**
 * Returns the shuffle of `intersect` or `except`. It is that of `distinct` on the rows of both
 * datasets. A row of the first dataset contributes its form, and a row of `other` only a mark,
 * since it is never output. Each group keeps its smallest form, and whether it has had the mark.
 */
export function setOperation(operator: Operator, codec: RowCodec, { type }: Join): Shuffle {
  const restore = createRestorer(codec);
  const shuffleOf = (inputOf: (row: unknown, key: CanonicalRow) => Form): Shuffle =>
    folded(operator, {
      grouping: groupingByRow(codec),
      inputOf,
      aggregates: [
        { ...SMALLEST_FORM, select: (input) => (input === OTHER_MARK ? null : input) },
        { ...SMALLEST_FORM, select: (input) => (input === OTHER_MARK ? 0 : null) },
      ],
      finish({ key }, [form, mark], push) {
        const isInOther = mark !== null;
        if (form !== null && isInOther === (type === 'semi')) push(restore(key, form as Form));
      },
    });
  const left = shuffleOf((_, { form }) => form);
  const other = shuffleOf(() => OTHER_MARK);
  return { ...left, mapSides: [...left.mapSides, ...other.mapSides] };
}

function groupingByRow(codec: RowCodec): Grouping<CanonicalRow> {
  const writeCanonical = createCanonicalWriter(codec);
  const current: CanonicalRow = { bytes: new ByteWriter(), form: 0 };
  return {
    keyOf(row) {
      current.bytes.length = 0;
      current.form = writeCanonical(current.bytes, row);
      return current;
    },
    encode: ({ bytes }) => ({ key: bytes, form: '' }),
    identify: ({ bytes }, words) => words.appendBytes(bytes),
    decode: (key) => codec.fromText(key),
  };
}

/** Returns the function that appends the canonical encoding of a row, and returns its form. */
function createCanonicalWriter(codec: RowCodec): (out: ByteWriter, row: unknown) => Form {
  const writer = codec.createWriter();
  const layoutOf = createLayouts();
  const values: unknown[] = [];
  let rankedNames: readonly string[] = [];
  let rank = 0;
  return (out, row) => {
    if (!isStruct(row)) {
      const value = canonical(row, 0);
      writer.write(out, value);
      // A canonical scalar has no columns to order, so it has the first rank.
      return Object.is(value, row) ? 0 : codec.toText(row);
    }
    const { names, sorted } = layoutOf(row);
    let isRanked = sorted.length <= RANKED_COLUMNS_MAX;
    for (let at = 0; at < sorted.length; at++) {
      const value = row[sorted[at]!];
      values[at] = typeof value === 'string' ? value : canonical(value, 1);
      if (!Object.is(values[at], value)) isRanked = false;
    }
    writer.writeColumns(out, sorted, values);
    if (!isRanked) return codec.toText(row);
    if (names !== rankedNames) {
      rankedNames = names;
      rank = rankOf(names, sorted);
    }
    return rank;
  };
}

function canonical(row: unknown, depth: number): unknown {
  if (!Array.isArray(row) && !isStruct(row)) return canonicalScalar(row);
  checkNesting(row, depth);
  // `map` would add two frames for each level, which the stack of a main thread cannot hold.
  if (Array.isArray(row)) {
    const items: unknown[] = [];
    for (const item of row) items.push(canonical(item, depth + 1));
    return items;
  }
  const struct = {};
  for (const name of Object.keys(row).sort(compareUtf8))
    setProperty(struct, name, canonical(row[name], depth + 1));
  return struct;
}

/**
 * Numbers an order of columns: returns the lexicographic rank of `names` among all permutations of
 * `sorted`, from its Lehmer code. For the columns a, b and c, the order a, b, c has the rank 0,
 * then a, c, b has 1, and c, b, a has 5.
 */
function rankOf(names: readonly string[], sorted: readonly string[]): number {
  const remaining = [...sorted];
  let rank = 0;
  for (const name of names) {
    const at = remaining.indexOf(name);
    rank = rank * remaining.length + at;
    remaining.splice(at, 1);
  }
  return rank;
}

/** The inverse of `rankOf`. */
function namesOfRank(rank: number, sorted: readonly string[]): string[] {
  const choices: number[] = [];
  let rest = rank;
  for (let count = 1; count <= sorted.length; count++) {
    choices.unshift(rest % count);
    rest = Math.floor(rest / count);
  }
  const remaining = [...sorted];
  return choices.flatMap((at) => remaining.splice(at, 1));
}

/** Returns a function that rebuilds the original row from its canonical encoding and its form. */
function createRestorer(codec: RowCodec): (key: string, form: Form) => unknown {
  const layoutOf = createLayouts();
  let last = { rank: 0, sorted: [] as readonly string[], names: [] as readonly string[] };
  return (key, form) => {
    if (typeof form === 'string') return codec.fromText(form);
    const canonicalRow = codec.fromText(key);
    if (form === 0 || !isStruct(canonicalRow)) return canonicalRow;
    const { sorted } = layoutOf(canonicalRow);
    if (form !== last.rank || sorted !== last.sorted)
      last = { rank: form, sorted, names: namesOfRank(form, sorted) };
    const row = {};
    for (const name of last.names) setProperty(row, name, canonicalRow[name]);
    return row;
  };
}

function smallerForm(a: Form | null, b: Form | null): Form | null {
  if (a === null || b === null) return a ?? b;
  if (typeof a === 'number') return typeof b === 'number' ? Math.min(a, b) : a;
  return typeof b === 'number' || compareUtf8(b, a) < 0 ? b : a;
}

const SMALLEST_FORM: Aggregate = {
  select: (form) => form,
  start: () => null,
  add: smallerForm,
  merge: smallerForm,
  result: (best) => best,
  bytesOf: (best) => (typeof best === 'string' ? textBytesOf(best) : 0),
  packing: MIN_PACKING,
};
