import { expect, test } from 'vitest';
import { linearizable, type ClientOperation, type SequentialModel } from './linearizable.ts';

const register: SequentialModel<number, number | 'read', number> = {
  initial: 0,
  after: (state, input, output) =>
    input !== 'read' ? input : output === undefined || output === state ? state : null,
};

type Operation = ClientOperation<number | 'read', number>;

/** A write of `value` from `began` to `ended`. If `ended` is null, it got no response. */
const write = (value: number, began: number, ended: number | null): Operation => ({
  client: 'writer',
  input: value,
  output: ended === null ? undefined : value,
  began,
  ended,
});
const read = (output: number, began: number, ended: number, client = 'reader'): Operation => ({
  client,
  input: 'read',
  output,
  began,
  ended,
});

test.each<[string, boolean, Operation[]]>([
  ['an empty history', true, []],
  ['a read that sees a completed write', true, [write(1, 0, 10), read(1, 20, 30)]],
  ['a read that misses a completed write', false, [write(1, 0, 10), read(0, 20, 30)]],
  ['old, then new value during a write', true, [write(1, 0, 30), read(0, 5, 10), read(1, 15, 20)]],
  ['new, then old value during a write', false, [write(1, 0, 30), read(1, 5, 10), read(0, 15, 20)]],
  ['a pending write that applies late', true, [write(1, 0, null), read(0, 5, 10), read(1, 90, 99)]],
  ['a pending write that never applies', true, [write(1, 0, null), read(0, 5, 10)]],
  ['a stale read that starts as a write ends', true, [write(1, 0, 10), read(0, 10, 20)]],
  ['a client that misses its own write', false, [write(1, 0, 10), read(0, 10, 20, 'writer')]],
  ['a client that sees its own write', true, [write(1, 0, 10), read(1, 10, 20, 'writer')]],
  ['a read of a value never written', false, [write(1, 0, 10), read(2, 20, 30)]],
])('%s: %s', (_what, expected, history) => {
  expect(linearizable(history, register)).toBe(expected);
});

test.each([
  ['bytes', Uint8Array.of(1), Uint8Array.of(2)],
  ['bigints', 1n, 2n],
  ['infinities', Infinity, -Infinity],
])('distinguishes states that are %s', (_what, one, two) => {
  type Value = Uint8Array | bigint | number;
  const cell: SequentialModel<Value, Value | 'read', Value> = {
    initial: one,
    after: (state, input, output) =>
      input !== 'read' ? input : String(output) === String(state) ? state : null,
  };
  const writes = [one, two].map((value) => ({
    client: String(value),
    input: value,
    output: value,
    began: 0,
    ended: 10,
  }));
  for (const output of [one, two]) {
    const seen = { client: 'reader', input: 'read', output, began: 20, ended: 30 } as const;
    expect(linearizable([...writes, seen], cell)).toBe(true);
    expect(linearizable([...writes.toReversed(), seen], cell)).toBe(true);
  }
});
