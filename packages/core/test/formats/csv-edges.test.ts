// Tests the valid records at the top and the end of a CSV file that may be no data.
import { isLispingError } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { csv, markEnd, type CsvOptions } from '../../src/formats/index.ts';
import { allRecords, readSplits, type ReadOptions } from './support/read-splits.ts';

const HEADER = 'region,amount\n';
const BODY = 'North,30\nSouth,75\n';
const schema = { region: 'string?', amount: 'number?' } as const;

/** Returns the number of rows with the counters and warnings, or else the error. */
function verdictOf(
  file: string,
  options: CsvOptions,
  splitBytes: number,
  more?: ReadOptions,
): string {
  try {
    const format = csv({ header: true, schema, ...options } as never);
    const reads = readSplits(format, Buffer.from(file), splitBytes, splitBytes, {
      scans: true,
      ...more,
    });
    const counted = reads.flatMap(({ counters }) =>
      Object.entries(counters).flatMap(([name, n]) => Array.from({ length: n }, () => name)),
    );
    const warnings = reads.flatMap((each) => each.warnings);
    return [`${allRecords(reads).length} rows`, ...counted.sort(), ...warnings.sort()].join(', ');
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return `${error.message}. ${error.hint}`;
  }
}

function judge(rows: string, options: CsvOptions = {}, more?: ReadOptions): string {
  const verdict = verdictOf(HEADER + rows, options, 1000, more);
  expect(verdictOf(HEADER + rows, options, 5, more)).toBe(verdict);
  return verdict;
}

test.each([
  [`${BODY}Total,105\n`, '`footerLines: 1`'],
  [`${BODY}Grand Total:,106\n`, '`footerLines: 1`'],
  ['North,30\nTotal,30\n', '`footerLines: 1`'],
  [`${BODY}Total,105\nSource: finance,\n`, '`footerLines: 2`'],
  [`${BODY}Total général,105\n`, '`footerLines: 1`'],
  ['a,33.33\nb,33.33\nc,33.33\nTotal (EUR),100.00\n', '`footerLines: 1`'],
  ['North,30\na,10\nb,20\nSouth,75\na,30\nb,45\nGrand Total,105\n', 'filter()'],
  [`${BODY}Subtotal,105\n${BODY}Subtotal,105\n`, 'filter()'],
  [`Total,105\n${BODY}Total,105\n`, 'filter()'],
  [`${BODY}All,105\n`, '`footerLines: 1`'],
  [`${BODY},105\n`, '`footerLines: 1`'],
  [`Total,420\n${BODY.repeat(4)}`, 'filter()'],
  [`${BODY}Total,105\nWest,1\n`, 'filter()'],
  [`${BODY}North Total,105\n${BODY.repeat(3)}South Total,315\nGrand Total,420\n`, 'filter()'],
  [`${BODY.repeat(2)}Total,210\n${HEADER}${BODY.repeat(3)}Total,315\n`, 'filter()'],
])('the total in %j is refused, with a hint of %s', (rows, hint) => {
  expect(judge(rows)).toMatch(/^A row .* total/);
  expect(judge(rows)).toContain(hint);
  expect(judge(rows, { footerLines: 0 })).toMatch(/^\d+ rows/);
});

test.each([
  `${BODY}West,105\n`,
  `${BODY}Total Fitness Ltd,7\n`,
  `${BODY},7\n`,
  `${BODY}Gesamtschule,4\nSUM-2041,4\n`,
  'North,30\n,30\n',
  'Oats,3\nAll-purpose flour,3\nRice,3\nSalt,2\nTea,1\n',
  'a,2\nb,1\n,6\nc,1\nd,2\n',
  'a,1\nb,5\nc,2\n,4\n',
  `${BODY}Total,\n`,
  `${BODY}Total,105\n${BODY}Total,105\n`,
  `,\n${BODY}West,\n`,
])('%j is data', (rows) => {
  expect(judge(rows)).toBe(`${rows.split('\n').length - 1} rows`);
});

test('a label that recurs is no category if the record lacks a field that the rows fill', () => {
  const file = 'region,year,amount\nNorth,2025,1\nTotal,2025,1\nNorth,2026,2\nTotal,2026,2\n';
  expect(verdictOf(file, {}, 1000)).toBe('4 rows');
  expect(verdictOf(`${file}Total,,3\n`, {}, 1000)).toContain('total');
});

test('an id that is the sum of the others is no evidence, but the sum of a ROLLUP is', () => {
  expect(verdictOf('id,region,amount\n1,Alien,10\n2,Heat,20\n3,All About Eve,31\n', {}, 1000)).toBe(
    '3 rows',
  );
  const rollup = 'region,item,amount\nN,a,10\nN,b,20\nN,,30\nS,a,75\nS,,75\nNULL,,105\n';
  expect(verdictOf(rollup, { nulls: ['', 'NULL'] }, 1000)).toContain('filter()');
});

test.each([
  ',,42\nN,,30\nN,a,10\nN,b,20\nS,,12\nS,c,5\nS,d,7\n',
  'N,a,10\nN,b,20\nS,a,5\nS,b,7\nN,,30\nS,,12\n,,42\n',
  'N,a,33.33\nN,b,33.33\nN,c,33.33\nN,*,100.00\nS,d,5.10\nS,e,7.20\nS,*,12.30\n,*,112.30\n',
])('the subtotals of %j show its total', (rows) => {
  expect(verdictOf(`region,item,amount\n${rows}`, {}, 1000)).toContain('filter()');
});

test('what follows a total in the footer is no row', () => {
  expect(judge(`${BODY}Total,105\nAverage,52.5\n`, { footerLines: 2 })).not.toContain('FOOTER_ROW');
});

test('only a total that holds the sum of all other rows is skipped as malformed', () => {
  const options = { malformed: 'skip' } as const;
  expect(judge(`${BODY}Total,105\n`, options)).toMatch(/^2 rows, lisping.malformed_records/);
  expect(judge(`${BODY}Total,106\n`, options)).toMatch(/^A row seems to be a total/);
  const withSubtotal = `${BODY.repeat(2)}Subtotal,210\n${BODY.repeat(3)}Total,525\n`;
  expect(judge(withSubtotal, options)).toMatch(/^A row seems to be a total/);
});

test.each(['', 'All bran'])('a row with the label %j is never skipped as a total', (label) => {
  expect(judge(`${BODY}${label},105\n`, { malformed: 'skip' })).toMatch(
    /is a total.*`footerLines: 0`/,
  );
});

test('a clean file loses no row, and is refused only if a row at its edge holds a sum', async () => {
  const label = fc.constantFrom('', '', 'Oats', 'Rice', 'Tea', 'All-purpose flour');
  const quantity = fc.integer({ min: 1, max: 5 });
  const flag = fc.integer({ min: 0, max: 9 }).map((n) => Number(n === 0));
  const rowsOf = (amount: fc.Arbitrary<number>) =>
    fc.array(fc.tuple(label, amount), { minLength: 5, maxLength: 30 });
  const sum = (numbers: number[]): number => numbers.reduce((a, b) => a + b, 0);
  /** Returns true if the numbers are runs that each end with their sum. */
  const hasSubtotals = (numbers: number[]): boolean =>
    numbers.length === 0 ||
    numbers.some(
      (n, at) => at > 0 && n === sum(numbers.slice(0, at)) && hasSubtotals(numbers.slice(at + 1)),
    );
  const holdsSum = (edge: number, others: number[]): boolean =>
    edge === sum(others) ||
    (2 * edge === sum(others) && hasSubtotals(others)) ||
    3 * edge === sum(others);
  const property = fc.property(fc.oneof(rowsOf(quantity), rowsOf(flag)), (rows) => {
    const verdict = verdictOf(`${HEADER}${rows.join('\n')}\n`, { malformed: 'skip' }, 1000);
    if (verdict === `${rows.length} rows`) return;
    const amounts = rows.map(([, amount]) => amount);
    const isTotal =
      holdsSum(amounts[0]!, amounts.slice(1)) || holdsSum(amounts.at(-1)!, amounts.slice(0, -1));
    expect([verdict, isTotal]).toEqual([expect.stringMatching(/^A row .* total/), true]);
  });
  await fc.assert(property, { numRuns: caseCount(5000, { quick: 500, ci: 1250 }) });
});

test.each([{}, { malformed: 'skip' }, { schema: { region: 'string' } }] as const)(
  'a second header in another order fails with %j',
  (options) => {
    const body = BODY.repeat(9);
    expect(judge(`${body}\uFEFFamount,"region"\n${body}`, options)).toContain('another order');
  },
);

test('a total is found in a file of any size or encoding', () => {
  const rows = `${'x'.repeat(1000)},1\n`.repeat(1100);
  expect(verdictOf(`${HEADER}${rows},1100\n`, {}, 400_000)).toContain('is a total');
  const file = Buffer.from(`${HEADER}${BODY}All,105\n`, 'utf16le');
  const format = csv({ header: true, schema, encoding: 'utf-16le' });
  expect(() => readSplits(format, file, 1000, 7)).toThrow('is a total');
});

test.each([
  ['part-00000', '3 rows'],
  ['part-r-00000.csv', '3 rows'],
  ['part-prices.csv', 'is a total'],
])('in a file named %s, a total gives: %s', (path, verdict) => {
  expect(judge(`${BODY}Total,105\n`, {}, { path })).toContain(verdict);
});

test.each([
  ['Total,106\n', false],
  [',105\n', false],
  ['Source: finance,\n', false],
  ['Page,1 of 2\n', false],
  ['West,900\n', true],
  ['Total Fitness Ltd,7\n', true],
])('footerLines counts %j, and stops at it: %s', (line, isStop) => {
  const verdict = judge(BODY + line, { footerLines: 1 });
  expect(verdict).toMatch(/^2 rows, lisping.footer_lines/);
  expect(verdict.includes('LISPING_W_FOOTER_ROW')).toBe(isStop);
});

test.each([
  [',\n,\n,\n', 'A blank record', 3],
  [',\r\n\r\n', 'A blank record', 1],
  [',\nExported today,\n', 'A blank record', 2],
])('the end %j is ambiguous until footerLines settles it', (end, problem, footerLines) => {
  expect(judge(BODY + end, { malformed: 'skip' })).toMatch(
    new RegExp(`^${problem}.*\`footerLines: ${footerLines}\``),
  );
  expect(judge(BODY + end, { footerLines })).toMatch(/^2 rows(, lisping.footer_lines)+$/);
  expect(judge(BODY + end, { footerLines: 0 })).toMatch(/^[345] rows$/);
});

test('a note below a blank record is ambiguous, even if the blank record is no row', () => {
  const options = { schema: { region: 'string', amount: 'int?' } } as const;
  expect(judge(`${BODY},\nExported today,\n`, options)).toMatch(/may be a note.*`footerLines: 2`/);
});

test('printed rows of nulls read back', async () => {
  const row = fc.record({
    region: fc.option(fc.constant('North'), { freq: 2 }),
    amount: fc.option(fc.constant(1), { freq: 2 }),
  });
  await fc.assert(
    fc.property(fc.array(row, { maxLength: 9 }), (rows) => {
      const part = csv({ header: true, schema }).openOutput();
      const file = part.header + rows.map((each) => String(part.format(each, undefined))).join('');
      expect(verdictOf(file + markEnd(file), {}, 7)).toBe(`${rows.length} rows`);
    }),
  );
});

test('the verdict does not depend on the splits, the chunks or the dialect', async () => {
  const line = fc.constantFrom(
    'North,1',
    'South,2',
    '"West",3',
    'Total,3',
    'Total,6',
    'All,3',
    ',3',
    ',',
    '',
    'Note,',
    HEADER.trim(),
  );
  const footerLines = fc.constantFrom(0, 1, 2, 7);
  const options = fc.record(
    { footerLines, malformed: fc.constantFrom('fail', 'skip') },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(
      fc.array(line, { maxLength: 14, size: 'max' }),
      fc.constantFrom('\n', '\r\n'),
      options,
      fc.integer({ min: 1, max: 40 }),
      fc.boolean(),
      (lines, lineBreak, given, splitBytes, quotedNewlines) => {
        const file = HEADER + lines.join(lineBreak) + lineBreak;
        expect(verdictOf(file, { ...given, quotedNewlines }, splitBytes)).toBe(
          verdictOf(file, given, 1000),
        );
      },
    ),
    { numRuns: caseCount(5000, { quick: 300, ci: 1250 }) },
  );
});

test.each([
  ['day', '46056', "spreadsheet's serial number, it is 2026-02-03"],
  ['day', '20514', 'since 1970, it is 2026-03-02'],
  ['number', '$45.50', 'currency sign'],
  ['number', '#DIV/0!', "error of a spreadsheet's formula"],
] as const)('the hint for the %s %s names its cause', (type, text, cause) => {
  expect(judge(`North,${text}\n`, { schema: { amount: type } })).toContain(cause);
});
