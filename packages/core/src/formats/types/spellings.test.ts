import { decimal } from '@lisping/core';
import { expect, test } from 'vitest';
import type { Field, ScalarType } from './column-type.ts';
import { parseScalar } from './declaration.ts';
import { withoutRounding } from './exact.ts';
import { suggestSpelling } from './spelling-hints.ts';
import { createTextParser, type SpellingRules } from './spellings.ts';

const COMMA = { decimalMark: ',' } as const;
const POINT = { decimalMark: '.' } as const;
const DMY = { dateOrder: 'dmy' } as const;
const MDY = { dateOrder: 'mdy' } as const;
const FOUND = { isDelimiterFound: true };

const columnOf = (type: string): Field<ScalarType> => parseScalar(type, 'v')!;

// The property test in test/formats/spellings.test.ts has the usual spellings.
test.each<[type: string, rules: SpellingRules, texts: string[], value: unknown]>([
  ['int', {}, ['5.0', '+5.00', '5.0000'], 5],
  ['int', POINT, ['1.000'], 1],
  ['int', COMMA, ['1.000', '1.000,000'], 1000],
  ['bigint', {}, ['9007199254740991.0'], 9007199254740991n],
  ['bigint', COMMA, ['9.007.199.254.740.993'], 9007199254740993n],
  ['number', {}, ['1.200'], 1.2],
  ['number', {}, ['−8.4'], -8.4],
  ['number', POINT, [' -1,020.25 ', "-1'020.25", '−1’020.25'], -1020.25],
  ['number', { ...FOUND, ...POINT }, ['1.200'], 1.2],
  ['number', FOUND, ['0.125', '.125', '1.250e-1'], 0.125],
  ['number', FOUND, ['1234.567'], 1234.567],
  ['float32', COMMA, ['0,5', ',5', '5,0E-01'], 0.5],
  ['decimal(9,2)', COMMA, ['-1.200', '-1\u202f200,00'], decimal('-1200')],
  [
    'day',
    MDY,
    ['2026/9/1', '2026-Sep-01', '01SEP2026', 'Sept. 1, 2026', 'Tue 1st Sep, 2026'],
    '2026-09-01',
  ],
  ['datetime', {}, ['2026-03-04 12:05 a.m.'], '2026-03-04T00:05:00.000000'],
  ['timestamp', DMY, ['4.3.2026 12:05:10.5 PM +01:00'], '2026-03-04T11:05:10.500000Z'],
])('%s with %j reads %j', (type, rules, texts, value) => {
  const parse = createTextParser(columnOf(type).type, rules);
  expect(texts.map(parse)).toEqual(texts.map(() => value));
});

test.each<[type: string, rules: SpellingRules, texts: string[]]>([
  ['boolean', {}, ['ye', 'none', 'ja', '1.0']],
  ['int', {}, ['1.000', '-12.000', '1,000', '1 000', '5,0', '5.', '5.01', '5.0e0']],
  ['int32', {}, ['2147483648.0']],
  ['bigint', {}, ['9007199254740992.0', '-9007199254740993.00']],
  ['bigint', COMMA, ['9007199254740992,0', '5.0']],
  ['number', {}, ['19,99', '1,200', '1,299.50', '1.234.567']],
  ['number', FOUND, ['1.200', '−1.200', '-12.500', '999.999']],
  ['decimal(9,3)', FOUND, ['1.200']],
  ['number', COMMA, ['19.99', '0.125', '1234.567', '1.20.000', '1.200 000', '1.200E+03', '1,2,3']],
  [
    'number',
    POINT,
    ['19,99', '0,125', '12,34,567', '1,2000', '1.200,5', ',200', '1  200', "1'20", '−−1'],
  ],
  ['decimal(9,2)', COMMA, ['1,234']],
  ['day', {}, ['03/04/2026', '15/02/2026', '04.04.2026', '20260304', '2026/03-04', 'Mar 2026']],
  ['day', {}, ['30 Feb 2026', '4 Marc 2026', 'Monday, March 4, 2026', '2026-3-456', '24-Apr-16']],
  ['day', {}, ['2026-03-04 00:00:01', '2026-03-04 24:00', '2026-03-04 12:00 PM']],
  ['day', {}, ['2026-03-04T00:00:00+02:00', '2026-03-04T00:00Z', '2026-03-04 00:00:00.0000001']],
  ['day', DMY, ['02/15/2026', '03/04/26', '03/04-2026', '2026/15/02']],
  ['day', MDY, ['15/02/2026']],
  [
    'timestamp',
    {},
    ['2026/3/4 13:00 PM', '2026/3/4 0:30 AM', '2026/3/4 2:05 PM:10', '2026/3/4 2:60'],
  ],
  ['datetime', {}, ['4 Mar 2026 2:05 PM UTC', '4 Mar 2026 2:05:00.0000001']],
])('%s with %j refuses %j', (type, rules, texts) => {
  const parse = createTextParser(columnOf(type).type, rules);
  expect(texts.filter((text) => parse(text) !== undefined)).toEqual([]);
});

test.each<[type: string, text: string, hint: RegExp]>([
  [
    'int',
    '1.200',
    /thousands, it is 1200: set `decimalMark: ','`\. .* 1\.2: set `decimalMark: '\.'`, and .* 'number'/,
  ],
  [
    'number',
    '1,200',
    /thousands, it is 1200: set `decimalMark: '\.'`\. .* 1\.2: set `decimalMark: ','`\.$/,
  ],
  ['decimal(9,2)', '1.234', /1234: set `decimalMark: ','`\. .* 1\.234: .* 'decimal\(38,3\)'/],
  ['int', '1 200', /0,5, set `decimalMark: ','`\. .* 0\.5, set `decimalMark: '\.'`/],
  ['bigint', '9007199254740992.0', /may have rounded it/],
  ['day', '03/04/2026', /2026-04-03: set `dateOrder: 'dmy'`.* 2026-03-04: set `dateOrder: 'mdy'`/],
  ['date', '3/4/26 14:05', /year of two digits/],
])('the hint for the %s %s names every reading', (type, text, hint) => {
  expect(suggestSpelling(columnOf(type), text, {})).toMatch(hint);
});

test.each([
  ['number', '0,12345678901234567890123'],
  ['date', '4 Mar 2026 2:05:10.123456 PM'],
])('a run that replaces its input does not round the %s %s', (type, text) => {
  const parse = createTextParser(withoutRounding(columnOf(type), 'f').type, COMMA);
  expect(() => parse(text)).toThrow('would round');
});

// Quadratic backtracking would take minutes for each of these.
test.each(['int', 'number', 'day', 'timestamp'])('a long field is refused as a %s', (type) => {
  const column = columnOf(type);
  const runs = ['1', '0', '.000', ' 000', 'a'].map((each) => each.repeat(500_000));
  for (const start of ['1', '1.', '1,', '2026-03-04 00:00:00.'])
    for (const text of runs.map((run) => `${start}${run}x`)) {
      for (const rules of [{}, COMMA, POINT])
        expect(createTextParser(column.type, rules)(text)).toBeUndefined();
      expect(suggestSpelling(column, text, {})).toBeUndefined();
    }
});
