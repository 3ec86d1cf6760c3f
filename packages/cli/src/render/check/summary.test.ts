import type { CheckResult, PropertyResult } from '@lisping/sim/check';
import { LispingError } from '@lisping/core';
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { PLAIN, type Output } from '../terminal/output.ts';
import { formatCheckSummary } from './summary.ts';

const TERMINAL: Output = { ...PLAIN, isTerminal: true };

function summarize(...properties: PropertyResult[]): string {
  const result: CheckResult = {
    job: 'job',
    seed: 's',
    verdict: 'failed',
    sample: { records: 9, bytes: 90, inputBytes: 90, share: 1, isWhole: true },
    passes: [{ index: 0, name: 'job', recordsIn: 9, recordsOut: 9 }],
    properties,
    functions: [],
    skew: [],
    warnings: [],
  };
  return formatCheckSummary(result, { wallMilliseconds: 1, rerunCommand: 'again' }, TERMINAL);
}

function failure(left: string[], right: string[], text = 'record'): PropertyResult {
  return {
    name: 'splits',
    pass: 0,
    status: 'failed',
    message: 'Output depends on the splits',
    hint: 'Fix it.',
    counterexample: {
      records: [{ file: 'in.txt', offset: 0, text }],
      outputs: [
        { label: 'one split', lines: left },
        { label: 'two splits', lines: right },
      ],
    },
  };
}

function compare(left: string[], right: string[], text?: string): string {
  const summary = summarize(failure(left, right, text));
  return summary.slice(summary.indexOf('      Input'), summary.indexOf('\n        Fix'));
}

test('states a failure once, with the outputs aligned side by side', () => {
  const same = ['a\t1', 'b\t1', 'c\t1'];
  const splits = failure([...same, 'd\t1', 'e\t1', '日本語\t1'], [...same, 'e\t1', '日本語\t2']);
  const combiner = { ...splits, name: 'combiner', message: 'The combiner changes it' } as const;
  expect(summarize(splits, combiner)).toMatchInlineSnapshot(`
    "  ✗ splits           Failed, see below
      ✗ combiner         The combiner changes it

         Sample  9 records | the whole input
     Properties  2 failed
       Duration  0.001s

      FAILED  Output depends on the splits  [splits]

          Input  1 record, from in.txt
                 1  record

         Output  one split │ two splits
                 ──────────┼───────────
                 …         │ …
                 c\\t1      │ c\\t1
                 d\\t1      │ (missing)
                 e\\t1      │ e\\t1
                 日本語\\t1 │ 日本語\\t2

            Fix  Fix it.

          Rerun  again
      Save test  again --as-test splits.test.ts
    "
  `);
});

test('shows the difference between long lines within the width', () => {
  const line = (end: string): string => `key\t${'語x'.repeat(5000)}${end}${'y'.repeat(500)}`;
  const text = compare([line('<1>')], [line('<2>')], line(''));
  expect(text).toMatch(/key\\t.*… *│ key\\t.*…\n.*<1>.*│.*<2>/);
  expect(text.split('\n').length).toBeLessThan(14);
  expect(Math.max(...text.split('\n').map((row) => stringWidth(row)))).toBeLessThanOrEqual(80);
});

test.each([
  ['a\u001B[2J', 'a\r', /a\\x1b\[2J +│ a\\r/],
  ['a', 'a ', /a +│ "a "/],
  ['a', 'a\u200B', /a +│ a\\u\{200b\}/],
  ['\u00E9', 'e\u0301', /\\xe9 +│ e\\u\{301\}/],
  ['', 'a', /\(empty\) +│ a/],
])('makes the difference between %j and %j visible', (left, right, expected) => {
  expect(compare([left], [right])).toMatch(expected);
});

const COMPARED = { records: 9, isWhole: false };

// prettier-ignore
test.each<[string, 'job' | 'dataset', boolean, CheckResult['sample']['compared'], RegExp]>([
  ['a whole job', 'job', true, undefined, /PASSED Rerun with: again $/],
  ['a sample of a job', 'job', false, undefined, /PASSED On a sample only.*--sample all, .* 8 minutes .* Rerun again $/],
  ['a job whose runs agree', 'job', false, { ...COMPARED, isWhole: true }, /Compared two runs on 9 records \| the whole input .*PASSED Two runs agree .* on a sample only\./],
  ['a job that was compared in part', 'job', false, COMPARED, /PASSED On a sample only\. Two runs were not .*--time-limit/],
  ['a job that cannot be reversed', 'job', false, { ...COMPARED, obstacle: 'It is odd' }, /Note It is odd .*PASSED On a sample only\. Two runs were not .* in the note\. To test/],
  ['a dataset without functions', 'dataset', true, undefined, /Compared not needed: the program has no functions/],
  ['a sample of a dataset', 'dataset', false, COMPARED, /PASSED On a sample only.*--sample all\. Rerun again $/],
  ['a whole comparison', 'dataset', true, { ...COMPARED, isWhole: true }, /Compared two runs on 9 records \| the whole input .*PASSED Rerun with/],
  ['a partial comparison', 'dataset', true, COMPARED, /9 records \| from the start .*PASSED Two runs were not .*--time-limit/],
  ['a comparison that more time would not help', 'dataset', true, { ...COMPARED, obstacle: 'x' }, /PASSED Two runs were not .* under "state"\. Rerun/],
])('says what a pass has left out: %s', (_, kind, isWhole, compared, expected) => {
  const sample = { records: 9, bytes: 90, inputBytes: 900, share: 0.1, isWhole, ...(compared && { compared }) };
  const empty = {
    job: 'job',
    seed: 's',
    passes: [],
    functions: [],
    properties: [],
    skew: [],
    warnings: [],
  };
  const run = { wallMilliseconds: 1, rerunCommand: 'again' };
  const text = formatCheckSummary({ ...empty, kind, verdict: 'passed', sample }, run, TERMINAL);
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(expected);
});

test('states once why a check is inconclusive, and does not say PASSED', () => {
  const stopped = { name: 'runs', pass: 1, status: 'warning', message: 'It threw' } as const;
  const result: CheckResult = {
    job: 'job',
    seed: 's',
    verdict: 'inconclusive',
    sample: { records: 9, bytes: 90, inputBytes: 900, share: 0.1, isWhole: false },
    passes: [],
    properties: [stopped],
    functions: [],
    skew: [],
    warnings: [],
    error: new LispingError('LISPING_E_INCONCLUSIVE', 'It threw').toJSON(),
  };
  const text = formatCheckSummary(result, { wallMilliseconds: 1, rerunCommand: 'again' }, TERMINAL);
  expect(text).toMatch(/INCONCLUSIVE [^]*It threw[^]*--sample all/);
  expect(text).not.toMatch(/PASSED|WARNING/);
});

test('shows one key in place of records that are too many', () => {
  const { counterexample, ...property } = failure(['k\t1'], ['k\t2']);
  const group = { key: 'k', values: ['1', '2'], count: 300 };
  const text = summarize({ ...property, counterexample: { ...counterexample!, group } });
  expect(text).toContain('Key  "k" with 300 values: 1, 2, …\n');
  expect(text).not.toContain('Input');
});

test('counts the differences that it omits', () => {
  const lines = (value: number): string[] => Array.from({ length: 100 }, (_, i) => `${i}=${value}`);
  expect(compare(lines(1), lines(2))).toMatch(/5=1 +│ 5=2\n +… 94 more differences\n$/);
});

test('counts the differences that the counterexample has omitted too', () => {
  const outputs = [1, 2].map((value) => ({
    label: `run ${value}`,
    lines: Array.from({ length: 8 }, (_, i) => `${i}=${value}`),
    omitted: 4992,
  }));
  const text = summarize({ ...failure([], []), counterexample: { records: [], outputs } });
  expect(text).toContain('… at least 4,994 more differences\n');
});
