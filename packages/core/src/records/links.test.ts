// Each function that walks an arbitrary value must end quickly, whatever the links within it.
import { describe, expect, test } from 'vitest';
import { ByteWriter } from './bytes/byte-writer.ts';
import { deepEqual } from './codec/deep-equal.ts';
import { encodeJson } from './codec/json.ts';
import { WHOLE } from './analysis/projection.ts';
import { recordText } from './errors/describe.ts';
import { isTangled } from './links.ts';
import { writeKey } from './rows/key-writer.ts';
import { RowCodec } from './rows/row-codec.ts';
import { copyRow, validateRow } from './rows/row.ts';
import { estimateAccumulatorBytes } from './task/map/accumulator-size.ts';
import { cloneValue, isSelfContained } from './task/map/clone-value.ts';
import { estimateBytes } from './task/map/value-size.ts';

/** Returns `levels` nested arrays, each of which has `width` links to the next. */
function nest(levels: number, width = 1): unknown {
  let value: unknown = 1;
  for (let level = 0; level < levels; level++) value = Array.from({ length: width }).fill(value);
  return value;
}

function createFamily(): object {
  const root = { children: [] as object[] };
  for (let id = 0; id < 1000; id++) root.children.push({ id, parent: root });
  return root;
}

function createList(): object {
  interface Item {
    next: Item | null;
    readonly previous: Item | null;
  }
  const first: Item = { next: null, previous: null };
  for (let last = first, i = 0; i < 3000; i++, last = last.next!)
    last.next = { next: null, previous: last };
  return first;
}

const ENCODERS: ((value: unknown) => unknown)[] = [
  encodeJson,
  validateRow,
  (value) => copyRow(value, WHOLE),
  (value) => new RowCodec().toText(value),
  (value) => writeKey(new ByteWriter(), value),
];
const TOO_DEEP = 'circular or nested more than 2,000 levels deep';

describe.each([
  ['links to the parent', createFamily, TOO_DEEP],
  ['a doubly linked list', createList, TOO_DEEP],
  ['2,001 levels', () => nest(2001), TOO_DEEP],
  ['paths that double', () => nest(1500, 2), 'links to shared objects'],
  ['many links to each level', () => nest(10, 100), 'links to shared objects'],
])('a value with %s', (_, create, problem) => {
  test('is refused by every encoder', () => {
    for (const encode of ENCODERS) expect(() => encode(create())).toThrow(problem);
  });

  test('is shared by a fold, and is neither measured nor printed', () => {
    const value = create();
    expect(cloneValue(value) === value).toBe(true);
    expect(isSelfContained(value)).toBe(false);
    expect([estimateBytes(value), estimateAccumulatorBytes(value)]).toEqual([64, 64]);
    expect(recordText(value)).toMatch(/^an (array|object)$/);
  });

  test('can be compared', () => {
    expect(deepEqual(create(), create())).toBe(true);
    expect(deepEqual([1, create()], [2, create()])).toBe(false);
  });
});

test('every encoder accepts 2,000 levels', () => {
  for (const encode of ENCODERS) encode(nest(2000));
  expect(isTangled(nest(2000))).toBe(false);
});

test('a fold gets a separate copy for each of a few links to one object', () => {
  const vector = Array.from({ length: 5000 }, () => 0);
  const [low, high] = cloneValue([vector, vector]) as unknown[];
  expect(new Set([vector, low, high]).size).toBe(3);
});

test('a cycle through a Map is found', () => {
  const root = { children: new Map<number, object>() };
  for (let id = 0; id < 1000; id++) root.children.set(id, { root });
  expect(cloneValue(root) === root).toBe(true);
});

test('an invalid value is located beside shared objects', () => {
  const row = { shared: nest(3, 2), unwritten: nest(60, 2), bad: undefined };
  const projection = new Map([
    ['shared', WHOLE],
    ['bad', WHOLE],
  ]);
  expect(() => copyRow(row, projection)).toThrow('at bad');
  expect(() => encodeJson({ a: [1, { b: Number.NaN }] })).toThrow('NaN at a[1].b');
});

test('a fold gets a copy of a value that repeats one array many times', () => {
  const value = { items: Array<number[]>(1000).fill(Array<number>(200).fill(0)) };
  expect(cloneValue(value) === value).toBe(false);
});
