// Tests what the decoder accepts, changes and rejects.
import { expect, test } from 'vitest';
import { epoch, incarnation, jobId, type Message, type Outcome } from '../index.ts';
import { decodeMessage, encodeMessage } from './codec.ts';

const attempt = { job: jobId('j'), kind: 'map', task: 0, epoch: epoch(1), number: 0 } as const;

function report(outcome: Outcome): Message {
  return { kind: 'report', epoch: epoch(1), incarnation: incarnation(1), attempt, outcome };
}
function stored(counters: Record<string, number>): Message {
  return report({ kind: 'stored', part: { length: 1, checksum: 2 }, consumed: -3, counters });
}
function failed(message: string): Message {
  return report({ kind: 'failed', error: { code: 'LISPING_E_COUNTER', message } });
}
const valid = encodeMessage(stored({ lines: 7 }));

test('a message is accepted only on its own route', () => {
  expect(decodeMessage(valid, 'replica-to-primary')).toEqual(stored({ lines: 7 }));
  expect(decodeMessage(valid, 'client-to-primary')).toBeNull();
  expect(decodeMessage(valid, 'primary-to-replica')).toBeNull();
  expect(decodeMessage(valid, 'primary-to-client')).toBeNull();
});

test.each([
  ['truncated JSON', '}}', '}'],
  ['an unknown kind', '"report"', '"constructor"'],
  ['a missing field', '"task":0,', ''],
  ['a negative index', '"task":0', '"task":-1'],
  ['a fraction', '"task":0', '"task":0.5'],
  ['an unsafe integer', '"task":0', '"task":9007199254740992'],
  ['an infinite counter', '"lines":7', '"lines":1e999'],
  ['a counter that could overflow a sum', '"lines":7', '"lines":1e308'],
  ['a list of counters', '{"lines":7}', '[7]'],
  ['a path as a job id', '"j"', '"../x"'],
  ['a long job id', '"j"', `"${'j'.repeat(101)}"`],
])('rejects %s', (_, from, to) => {
  expect(decodeMessage(valid.replace(from, to), 'replica-to-primary')).toBeNull();
});

test('rejects a message that is cut at any length', () => {
  for (let length = 0; length < valid.length; length++) {
    expect(decodeMessage(valid.slice(0, length), 'replica-to-primary')).toBeNull();
  }
});

test('accepts the extremes of checksums, digests, counters and job ids', () => {
  const part = { length: 0, checksum: Number.MAX_SAFE_INTEGER };
  for (const consumed of [-(2 ** 31), 2 ** 32 - 1]) {
    const message = report({ kind: 'stored', part, consumed, counters: { a: -1, b: 2 ** 60 } });
    const text = encodeMessage(message).replace('"j"', `"0${'Z_-'.repeat(33)}"`);
    expect(decodeMessage(text, 'replica-to-primary')).toEqual(JSON.parse(text));
  }
});

test('drops properties that the protocol does not define', () => {
  const padded = valid.replace('"task":0', '"task":0,"padding":[1],"__proto__":{"task":1}');
  expect(decodeMessage(padded, 'replica-to-primary')).toStrictEqual(stored({ lines: 7 }));
});

test('keeps counters that are named like properties of Object', () => {
  const names = ['__proto__', 'constructor', 'prototype'];
  const text = encodeMessage(stored(Object.fromEntries(names.map((name) => [name, 1]))));
  expect(text).toContain('"__proto__":1');
  expect(JSON.stringify(decodeMessage(text, 'replica-to-primary'))).toBe(text);
});

test('truncates a long error message, so that the failure is still reported', () => {
  const text = encodeMessage(failed('x'.repeat(100_000)));
  expect(decodeMessage(text, 'replica-to-primary')).toEqual(failed(`${'x'.repeat(8191)}…`));
});
