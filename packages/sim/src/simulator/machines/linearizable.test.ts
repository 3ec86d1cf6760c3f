import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import {
  linearizable,
  NotLinearizableError,
  type ClientOperation,
  type SequentialModel,
} from './linearizable.ts';
import { keyValueModel, registerModel, type KeyValueCall } from './models.ts';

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

/** Returns null if the history is linearizable. */
function namedCall(history: readonly Operation[]): NotLinearizableError['call'] | null {
  try {
    linearizable(history, register);
    return null;
  } catch (error) {
    if (error instanceof NotLinearizableError) return error.call;
    throw error;
  }
}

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
  expect(namedCall(history) === null).toBe(expected);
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

/** Tries every order. */
function hasOrder(calls: readonly Operation[], state: number): boolean {
  if (calls.every(({ ended }) => ended === null)) return true;
  return calls.some((call, index) => {
    if (calls.some(({ ended }) => ended !== null && ended < call.began)) return false;
    const next = register.after(state, call.input, call.output);
    return next !== null && hasOrder(calls.toSpliced(index, 1), next);
  });
}

test('names the first response after which the history has no order', async () => {
  const anyCall = fc
    .tuple(fc.constantFrom('read', 'write', 'lost'), fc.nat(2), fc.nat(20), fc.nat(8))
    .map(([kind, value, began, time]) => {
      if (kind === 'read') return read(value, began, began + time);
      return write(value, began, kind === 'lost' ? null : began + time);
    });
  const property = fc.property(fc.array(anyCall, { maxLength: 7 }), (calls) => {
    const history = calls.map((call, index) => ({ ...call, client: String(index) }));
    const asOf = (time: number): Operation[] =>
      history.map((call) =>
        (call.ended ?? 0) > time ? { ...call, ended: null, output: undefined } : call,
      );
    const ends = history.flatMap(({ ended }) => ended ?? []).sort((a, b) => a - b);
    expect(namedCall(history)?.ended).toBe(ends.find((time) => !hasOrder(asOf(time), 0)));
  });
  await fc.assert(property, { numRuns: caseCount(2000) });
});

test('handles a long history, and many calls without a response', () => {
  const done = Array.from({ length: 20_000 }, (_, index) => write(index, 2 * index, 2 * index + 1));
  const lost = Array.from({ length: 60 }, (_, index) => write(index, 50_000 + index, null));
  const wrong = read(-1, 60_000, 60_001);
  expect(namedCall([...done, ...lost, wrong])).toBe(wrong);
});

test('the key-value model has independent keys, and compares by content', () => {
  const calls: [KeyValueCall, unknown][] = [
    [{ kind: 'write', key: 'a', value: [1] }, null],
    [{ kind: 'read', key: 'b' }, null],
    [{ kind: 'cas', key: 'a', expected: [2], value: [3] }, false],
    [{ kind: 'cas', key: 'a', expected: [1], value: [2] }, true],
    [{ kind: 'read', key: 'a' }, [2]],
    [{ kind: 'delete', key: 'a' }, null],
    [{ kind: 'read', key: 'b' }, [2]],
    [{ kind: 'read', key: 'a' }, [2]],
  ];
  const history = calls.map(([input, output], at) => ({
    client: 'x',
    input,
    output,
    began: at,
    ended: at,
  }));
  expect(linearizable(history.slice(0, -2), keyValueModel())).toBe(true);
  expect(() => linearizable(history, keyValueModel())).toThrow('x called read {key: "b"}');
  expect(() => linearizable(history.toSpliced(-2, 1), keyValueModel())).toThrow('read {key: "a"}');
});

test.each([false, undefined])('a model that rejects with %s is an error', (rejection) => {
  const model: SequentialModel<unknown, unknown, unknown> = { initial: 0, after: () => rejection };
  expect(() => linearizable([read(1, 0, 1)], model)).toThrow('Return null');
});

test('a register compares sets regardless of their order', () => {
  const call = { ...read(0, 0, 1), input: { kind: 'read' }, output: new Set([2, 1]) } as const;
  expect(linearizable([call], registerModel(new Set([1, 2])))).toBe(true);
});
