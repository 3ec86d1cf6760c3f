// The two whole runs of a job find the bugs that need a record outside its sample, and fail no job
// that the sample would pass. The input has 3,000 long lines, of which the sample lacks the last.
// whole-runs-of-jobs.long.test.ts has the slower cases.
import type { CheckProgress, CheckResult } from '@lisping/sim/check';
import { job, max, pipeline } from '@lisping/core';
import { lines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import {
  RECORDS,
  PADDING,
  idOf,
  keyOf,
  check,
  failureOf,
  stopClock,
  firstValue,
  forwardFill,
  withRare,
  repeatedKeys,
  withCombiner,
} from './support/whole-runs-of-jobs.ts';

describe('a wrong job fails', () => {
  test('for a tie, with the lines that differ and the advice for a job', async () => {
    const result = await check(firstValue);
    expect(result.error?.code).toBe('LISPING_E_VALUE_ORDER');
    expect(failureOf(result)).toMatchObject({
      name: 'value-order',
      hint: expect.stringMatching(/sortValues[^]*exactSum[^]*small counterexample/) as unknown,
      counterexample: {
        records: [],
        outputs: [
          { label: 'records in order', lines: ['k2998\t2998'] },
          { label: 'records in reverse order', lines: ['k2998\t2999'] },
        ],
      },
    });
  });

  test('for a rare value in the middle of its key, which only a shuffle moves', async () => {
    const program = () =>
      job({
        map: (line: string, emit) => emit(`k${idOf(line) % 100}`, Math.abs(idOf(line) - 1490) < 9),
        reduce: (key, [first], emit) => emit(key, first),
      });
    expect(failureOf(await check(program, { only: [] }))).toMatchObject({
      name: 'value-order',
      counterexample: { outputs: [{ label: 'values in order' }, { label: 'values shuffled' }] },
    });
  });

  test('for a combiner that rejects the reverse order of the same pairs', async () => {
    // The sample has these records, so its test of the order is left out.
    const program = withCombiner(([first, second]) => first !== 2 || second !== 1);
    const result = await check(program, { only: [] });
    expect(failureOf(result)).toMatchObject({
      name: 'value-order',
      counterexample: { records: [] },
    });
  });
});

describe.each<[string, () => unknown]>([
  ['context.random() on a rare record', withRare(({ random }) => random())],
  ['a setup function', () => forwardFill({ mapSetup() {} })],
])('a job that is aware of its tasks through %s', (_, program) => {
  test('fails, unless that is allowed', async () => {
    expect(failureOf(await check(program))).toMatchObject({
      name: 'splits',
      hint: expect.stringContaining("allow: ['LISPING_W_PROPERTY']") as unknown,
    });
    expect(await check(program, { allow: ['LISPING_W_PROPERTY'] })).toMatchObject({
      verdict: 'passed',
      sample: { compared: { isWhole: false } },
    });
  });
});

test('`allow` does not accept the clock in a job that is aware of its tasks', async () => {
  const program = withRare(({ random }) => random() + Date.now());
  expect(failureOf(await check(program, { allow: ['LISPING_W_PROPERTY'] })).name).toBe('retry');
});

test.each<[string, () => unknown, RegExp]>([
  ['the whole runs have none either', () => job({ map() {} }), /^The whole input gives no output/],
  [
    'it has left a later job untested',
    () => pipeline([repeatedKeys(), job({ input: lines(), map: (line, emit) => emit(line) })]),
    /--sample all/,
  ],
])('the warning that the sample has no output stays if %s', async (_, program, hint) => {
  const { warnings } = await check(program);
  expect(warnings.find(({ code }) => code === 'LISPING_W_EMPTY_OUTPUT')?.hint).toMatch(hint);
});

describe('a right job passes, with every record compared,', () => {
  const expectCompared = ({ verdict, warnings, sample }: CheckResult): void =>
    expect({ verdict, warnings, compared: sample.compared }).toEqual({
      verdict: 'passed',
      warnings: [],
      compared: { records: RECORDS, isWhole: true },
    });

  test('if it relies on its number of reduce tasks', async () => {
    const program = () =>
      job({
        reduces: 2,
        partition: (key: string) => Number(key.slice(1)) % 2,
        map: (line: string, emit) => emit(keyOf(line), idOf(line)),
        combine: max,
        reduce: (key, ids, emit) => emit(key, max(ids)),
      });
    expectCompared(await check(program));
  });

  test('if its records come from a source', async () => {
    const source = () => Array.from({ length: RECORDS }, (_, id) => `${id}${PADDING}`);
    const map = (line: string, emit: (key: string) => void) => emit(keyOf(line));
    expectCompared(await check(() => job({ source, map }), { starts: [] }));
  });
});

test('no whole run begins once the sample has taken all of the time', async () => {
  const clock = stopClock();
  const progress = (event: CheckProgress): void => {
    if (event.kind === 'tested' && event.result.name === 'value-order') clock.ms = 3_600_000;
  };
  const { verdict, sample } = await check(firstValue, { only: ['value-order'], progress });
  expect(verdict).toBe('inconclusive');
  expect(sample.compared).toEqual({ records: 0, isWhole: false });
});

test('a limit in rows, as that of `sim`, keeps a job to its sample', async () => {
  const { verdict, sample } = await check(firstValue, { limit: { rows: 1e9 } });
  expect(verdict).toBe('passed');
  expect(sample).not.toHaveProperty('compared');
});
