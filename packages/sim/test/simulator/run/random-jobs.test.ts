/**
 * A property test: any job from a small grammar, over any input and under any faults, produces the
 * output of the sequential run. fast-check generates and shrinks all three together.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { bytes, keyValue, lines } from '@lisping/core/formats';
import { exactSum, job, max, min, sum, withInstructions, type AnyJob } from '@lisping/core';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';

const SECOND = 1_000_000;
const REPLICAS = 3;

// ---------------------------------------------------------------- jobs

/** A job, as a choice from each part of the grammar. */
interface JobChoice {
  readonly record: 'lines' | 'bytes' | 'keyValue';
  readonly keyOf: 'word' | 'length' | 'first letter';
  readonly fold: 'none' | 'sum' | 'min' | 'max' | 'exactSum' | 'function' | 'custom';
  readonly partition: 'default' | 'custom';
  readonly twoLines: boolean;
}

const jobChoices: fc.Arbitrary<JobChoice> = fc.record({
  record: fc.constantFrom('lines', 'bytes', 'keyValue'),
  keyOf: fc.constantFrom('word', 'length', 'first letter'),
  fold: fc.constantFrom('none', 'sum', 'min', 'max', 'exactSum', 'function', 'custom'),
  partition: fc.constantFrom('default', 'custom'),
  twoLines: fc.boolean(),
});

/** A user-defined fold: addition modulo a prime. */
const MODULUS = 1009;
const custom = {
  start: (): number => 0,
  add: (a: number, value: number): number => (a + value) % MODULUS,
  merge: (a: number, b: number): number => (a + b) % MODULUS,
};
const FOLDS = { sum, min, max, exactSum, custom };

function merged(choice: JobChoice, values: Iterable<number>): number {
  switch (choice.fold) {
    case 'none':
    case 'function':
    case 'sum':
      return sum(values);
    case 'min':
      return min(values);
    case 'max':
      return max(values);
    case 'exactSum':
      return exactSum(values);
    case 'custom':
      return [...values].reduce(custom.merge, custom.start());
  }
}

function textOf(record: unknown): string {
  if (record instanceof Uint8Array) return [...record].map((byte) => byte.toString(36)).join(' ');
  return Array.isArray(record) ? record.join(' ') : String(record);
}

function keyOf(choice: JobChoice, word: string): string {
  switch (choice.keyOf) {
    case 'word':
      return word;
    case 'length':
      return `n${word.length}`;
    case 'first letter':
      // Take a whole code point, because a lone surrogate is not a valid key.
      return String.fromCodePoint(word.codePointAt(0) ?? 0);
  }
}

type Emit = (key: string, value?: number) => void;

function makeJob(choice: JobChoice): AnyJob {
  const map = (record: unknown, emit: Emit): void => {
    for (const word of textOf(record).split(' ')) emit(keyOf(choice, word), word.length);
  };
  const reduce = (key: string, values: Iterable<number>, emit: Emit): void => {
    emit(key, merged(choice, values));
    if (choice.twoLines) emit(`${key}!`);
  };
  const combine = (key: string, values: Iterable<number>, emit: Emit): void =>
    emit(key, sum(values));
  const formats = {
    lines: lines(),
    bytes: bytes(),
    keyValue: keyValue(),
  };
  const partition = (key: string, partitions: number): number => key.length % partitions;
  const definition: Record<string, unknown> = { map, reduce, input: formats[choice.record] };
  if (choice.partition === 'custom') definition['partition'] = partition;
  if (choice.fold === 'function') definition['combine'] = combine;
  else if (choice.fold !== 'none') definition['combine'] = FOLDS[choice.fold];
  // The definition is assembled at run time, so it has no static type. job() validates it.
  return job(definition as unknown as Parameters<typeof job>[0]);
}

// ---------------------------------------------------------------- inputs

const characters = fc.constantFrom(
  'a',
  'b',
  'the',
  ' ',
  ' ',
  '\t',
  '\n',
  '\r',
  '\r\n',
  '\\',
  '\uFEFF',
  'é',
  '世',
  '𝒳',
  '\0',
);
/** Text formats refuse a file that starts with eight ASCII characters in UTF-16. */
const mayBeUtf16 = (bytes: Uint8Array): boolean =>
  bytes.subarray(0, 16).filter((byte) => byte === 0).length >= 8;
const files = fc.array(
  fc
    .oneof(
      fc
        .array(characters, { maxLength: 40 })
        .map((parts) => new TextEncoder().encode(parts.join(''))),
      // The space keeps the bytes from starting like a binary file, which text formats refuse.
      fc.uint8Array({ maxLength: 60 }).map((bytes) => Uint8Array.of(0x20, ...bytes)),
    )
    .filter((bytes) => !mayBeUtf16(bytes)),
  { maxLength: 3 },
);

// ---------------------------------------------------------------- faults

const at = fc.integer({ min: 0, max: 40 * SECOND });
const length = fc.oneof(
  fc.integer({ min: 1, max: SECOND }),
  fc.integer({ min: 2_500_000, max: 4_500_000 }),
  fc.integer({ min: SECOND, max: 20 * SECOND }),
);
const replica = fc.nat(REPLICAS - 1).map((i) => `replica-${i}`);
const node = fc.oneof(replica, fc.constantFrom('primary', 'client', 'store'));
const link = fc
  .tuple(node, node, fc.constantFrom('->', '<->'))
  .filter(([a, b]) => a !== b)
  .map(([a, b, arrow]) => `${a}${arrow}${b}`);
const rate = fc.integer({ min: 50, max: 1000 });

const faults: fc.Arbitrary<Fault[]> = fc.array(
  fc.oneof(
    fc
      .tuple(at, length, replica, fc.constantFrom('kept', 'wiped'))
      .map(([start, duration, target, disk]): Fault => ({
        at: start,
        kind: 'crash',
        target,
        disk,
        until: start + duration,
      })),
    fc.tuple(at, length).map(([start, duration]): Fault => ({
      at: start,
      kind: 'crash',
      target: 'primary',
      disk: 'kept',
      until: start + duration,
    })),
    fc
      .tuple(at, length, fc.oneof(replica, fc.constant('primary')))
      .map(([start, duration, target]): Fault => ({
        at: start,
        kind: 'pause',
        target,
        until: start + duration,
      })),
    fc.tuple(at, length, link).map(([start, duration, target]): Fault => ({
      at: start,
      kind: 'cut',
      target,
      until: start + duration,
    })),
    fc
      .tuple(at, length, link, rate, fc.constantFrom('loss', 'duplication'))
      .map(([start, duration, target, perMille, kind]): Fault => ({
        at: start,
        kind,
        target,
        until: start + duration,
        perMille,
      })),
    fc
      .tuple(at, length, link, rate, length)
      .map(([start, duration, target, perMille, by]): Fault => ({
        at: start,
        kind: 'delay',
        target,
        until: start + duration,
        perMille,
        by,
      })),
    fc.tuple(at, replica, fc.nat(7)).map(([start, target, partition]): Fault => ({
      at: start,
      kind: 'corruption',
      target,
      partition,
    })),
    at.map((start): Fault => ({ at: start, kind: 'successor', target: 'successor' })),
  ),
  { maxLength: 6 },
);

describe('a random job', () => {
  test("produces the oracle's output for any input and faults", async () => {
    const property = fc.property(
      jobChoices,
      files,
      fc.integer({ min: 1, max: 50 }),
      fc.nat(4),
      faults,
      fc.string(),
      (choice, contents, splitBytes, reduces, faultList, seed) => {
        const result = simulate({
          job: makeJob(choice),
          jobName: 'random',
          inputs: contents.map((content, i) => ({ path: `in-${i}`, bytes: content })),
          replicas: REPLICAS,
          slots: 2,
          failRate: 0,
          reduces: reduces + 1,
          splitBytes,
          seed,
          schedules: 1,
          keepGoing: false,
          faults: faultList,
          parameters: withInstructions({}, { allowedWarnings: ['LISPING_W_ENCODING'] }),
          memo: false,
          taskTimeoutMs: Infinity,
        });
        expect([result.verdict, result.checks.filter((check) => !check.ok)]).toEqual([
          'passed',
          [],
        ]);
      },
    );
    await fc.assert(property, { numRuns: caseCount(150, { quick: 10 }) });
  });
});
