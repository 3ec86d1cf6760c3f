// Tests that CSV as people save it gives the rows of a clean file: with titles, other delimiters,
// blank rows, repeated headers and footers.
import { isLispingError, type InputFormat, type OutputFormat } from '@lisping/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { csv, type CsvOptions } from '../../src/formats/index.ts';
import { allRecords, readSplits, type ReadOptions } from './support/read-splits.ts';
import { SPELLED_TYPES, spelledValue, spellingOptions } from './support/spellings.ts';

const SCHEMA = { id: 'int', city: 'string', units: 'int' } as const;
const HEADER = 'id,city,units\n';
const BODY = '1,Leeds,3\n2,York,12\n';
const ROWS = [
  { id: 1, city: 'Leeds', units: 3 },
  { id: 2, city: 'York', units: 12 },
];

function formatOf(options: CsvOptions): InputFormat<unknown> & OutputFormat {
  return csv({ header: true, schema: SCHEMA, ...options } as never) as never;
}

/** Returns a format that reads only some columns, as in a program that aggregates. */
function selecting(columns: string[], options: CsvOptions = {}): InputFormat<unknown> {
  return formatOf(options).table!.select!(columns);
}

/** Reads a file with several sizes of splits and chunks, which must all give the same result. */
function read(format: InputFormat<unknown>, file: string | Buffer, options: ReadOptions = {}) {
  const [first, ...others] = [1000, 9, 1].map((size) => {
    try {
      const reads = readSplits(format, Buffer.from(file), 2 * size, size, {
        scans: true,
        ...options,
      });
      const counts = reads.flatMap(({ counters }) =>
        Object.entries(counters).flatMap(([name, n]) => Array.from({ length: n }, () => name)),
      );
      return { rows: allRecords(reads).map(([row]) => row), counts: counts.sort() };
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return { message: error.message, hint: error.hint };
    }
  });
  for (const other of others) expect(other).toEqual(first);
  return first!;
}

const refusal = (message: string, hint: string) => ({
  message: expect.stringContaining(message),
  hint: expect.stringContaining(hint),
});

describe.each([{}, { quotedNewlines: false }])('with %o', (dialect) => {
  const rowsOf = (file: string, options: CsvOptions = {}, more?: ReadOptions) => {
    const result = read(formatOf({ ...dialect, ...options }), file, more);
    return result.rows ?? result;
  };
  const unitsOf = (file: string | Buffer, options: CsvOptions = {}, more?: ReadOptions) =>
    read(selecting(['units'], { ...dialect, ...options }), file, more);

  test.each([
    'Orders for March,,\n,,\n',
    '\uFEFFsep=,\r\n',
    'Report "March", 5" wide\n\n"Cut off\n',
    'Exported,2026-03-04\n',
    'title\n'.repeat(19),
  ])('the header is found below %j', (titles) => {
    expect(rowsOf(titles + HEADER + BODY)).toEqual(ROWS);
  });

  test.each(['\t', ';', '|'])('the delimiter %j is found, unless one is declared', (delimiter) => {
    const file = `Orders, March\n${(HEADER + BODY).replaceAll(',', delimiter)}`;
    expect(rowsOf(file)).toEqual(ROWS);
    expect(rowsOf(file, { delimiter: ',' })).toEqual(
      refusal('has no column', `\`delimiter: ${JSON.stringify(delimiter)}\``),
    );
  });

  test('a header below a title need not have optional columns, or those of the path', () => {
    const schema = { ...SCHEMA, day: 'day', note: 'string?' } as const;
    const file = `Orders\n${HEADER}${BODY}`;
    const path = 'day=2026-03-04/f';
    expect(rowsOf(file, { schema, optional: ['note'] }, { path })).toEqual(
      ROWS.map((row) => ({ ...row, day: '2026-03-04', note: null })),
    );
    expect(rowsOf(file, { schema }, { path })).toEqual(refusal('"note"', "`optional: ['note']`"));
  });

  test.each([BODY, 'title\n'.repeat(20) + HEADER + BODY])(
    'a file without a header is refused, even if no column is read (%#)',
    (file) => {
      expect(read(selecting([], dialect), file)).toEqual(
        refusal('no column "id"', 'header: false'),
      );
    },
  );

  test('a header that has none of several nullable columns is refused', () => {
    const schema = { city: 'string?', units: 'int?' } as const;
    expect(rowsOf('city^units\nYork^1\n', { schema })).toEqual(
      refusal('no column', 'set `delimiter`'),
    );
  });

  test('a row above the header is refused, and the hint skips it', () => {
    const file = `Orders\n\n0,Bath,7\n${HEADER}${BODY}`;
    expect(rowsOf(file)).toEqual(refusal('above the header', '`skipLines: 3`'));
    expect(rowsOf(file, { skipLines: 3 })).toEqual(ROWS);
    expect(rowsOf('apple\nword\nzebra\n', { schema: { word: 'string' } })).toEqual(
      refusal('above the header', '`skipLines: 1`'),
    );
  });

  test.each(['1,Bath\n', '1,Bath,\n', 'x,Bath,7\n', '1,Bath,n/a\n'])(
    'the row %j above the header is no title, although it does not fit',
    (row) => {
      expect(rowsOf(row + HEADER + BODY)).toEqual(refusal('above the header', '`skipLines: 1`'));
    },
  );

  test('an older header is no title', () => {
    const file = `id,city\nx,Bath\n${HEADER}${BODY}`;
    expect(rowsOf(file)).toMatchObject({ message: 'f has no column "units"' });
  });

  test('a title that names the columns in another case is not taken for the header', () => {
    const file = `City,,\n${HEADER}${BODY}`;
    const schema = { city: 'string' } as const;
    expect(rowsOf(file, { schema })).toEqual(refusal('Two records', '`skipLines: 1`'));
    expect(unitsOf(`Units,,\n${HEADER}${BODY}`)).toEqual({
      rows: [{ units: 3 }, { units: 12 }],
      counts: ['lisping.title_records'],
    });
  });

  test('a valid record is never skipped in a part, nor lost in a file that the run replaces', () => {
    const schema = { a: 'string', b: 'string' } as const;
    const file = 'a,b\na,b\n , \n';
    expect(rowsOf(file, { schema })).toEqual([]);
    expect(rowsOf(file, { schema }, { path: 't/part-00000.csv' })).toHaveLength(2);
    expect(rowsOf(file, { schema }, { host: { isRewrite: true } })).toEqual(
      refusal('would delete it', 'quote its first field'),
    );
  });

  test('a preamble of one byte is no row', () => {
    const schema = { a: 'int?' } as const;
    expect(rowsOf('a', { schema })).toEqual([]);
    expect(rowsOf('\n1\n', { schema, header: false, skipLines: 1 })).toEqual([{ a: 1 }]);
  });

  test('a space after each delimiter of the header settles `trim`, unless that is given', () => {
    const file = (HEADER + BODY).replaceAll(',', ', ');
    expect(rowsOf(file)).toEqual(ROWS);
    expect(rowsOf(file.replace('city', '"city"').replace('York', '"York"'))).toEqual(ROWS);
    const schema = { id: 'int', city: 'string' } as const;
    expect(rowsOf(file, { schema, trim: false })).toMatchObject([{ city: ' Leeds' }, {}]);
    expect(rowsOf(`${HEADER}1, Leeds,3\n`)).toMatchObject([{ city: ' Leeds' }]);
  });

  test('blank records are skipped and counted', () => {
    expect(unitsOf(`${HEADER},,\n1,Leeds,3\n  \n , ,\t\n,\n2,York,12\n,,`)).toEqual({
      rows: [{ units: 3 }, { units: 12 }],
      counts: Array.from({ length: 5 }, () => 'lisping.blank_records'),
    });
  });

  test('a blank record is a row if it is quoted, or if all stored columns allow null', () => {
    const texts = { a: 'string', b: 'string' } as const;
    expect(rowsOf('a,b\n"",\n', { schema: texts })).toEqual([{ a: '', b: '' }]);
    expect(rowsOf('a,b\n,\n', { schema: texts, quote: false })).toEqual([{ a: '', b: '' }]);
    const schema = { a: 'string?', b: 'int?', p: 'int' } as const;
    expect(rowsOf('a,b\n,\nx,1\n', { schema }, { path: 'p=1/f' })).toMatchObject([
      { a: null, b: null, p: 1 },
      {},
    ]);
  });

  test('an empty line in a single column is null, except at the end of the file', () => {
    const file = 'n\r\n\r\n1\r\n\r\n2\r\n\r\n\r\n';
    expect(rowsOf(file, { schema: { n: 'int?' } })).toEqual([null, 1, null, 2].map((n) => ({ n })));
    expect(rowsOf(file, { schema: { n: 'int' } })).toEqual([{ n: 1 }, { n: 2 }]);
  });

  test.each([HEADER, '"id","city","units"\n'])('the repeated header %j is skipped', (header) => {
    expect(unitsOf(`${header}1,Leeds,3\n${header}\uFEFF${header}2,York,12\n`)).toEqual({
      rows: [{ units: 3 }, { units: 12 }],
      counts: ['lisping.repeated_headers', 'lisping.repeated_headers'],
    });
  });

  test('a header that is repeated with other quotes is checked in all columns', () => {
    const file = `${HEADER}${BODY}"id","city","units"\n${BODY.repeat(4)}`;
    expect(read(selecting(['city'], dialect), file).message).toContain('"id" must be an int');
  });

  test('all columns are checked in the first and the last record, and in no other', () => {
    expect(unitsOf(`${HEADER}1,Leeds,3\nx,Bath,1\n2,York,12\n`).rows).toHaveLength(3);
    expect(unitsOf(`${HEADER},,\nx,Bath,1\n${BODY}`).message).toContain('"id" must be an int');
    expect(unitsOf(`${HEADER}${BODY}x,Bath,1\n,,\n`).message).toContain('"id" must be an int');
    expect(unitsOf(`x,Bath,1\n${BODY}`, { header: false }).message).toContain('"id" must be');
  });

  test('the hint for a row of units skips it', () => {
    const file = `Orders\n${HEADER}no.,name,pcs\n${BODY}`;
    expect(read(selecting(['city'], dialect), file).hint).toContain(
      '`header: false` and `skipLines: 3`',
    );
    expect(rowsOf(file, { header: false, skipLines: 3 })).toEqual(ROWS);
  });

  test.each([
    ['Total,,15', 1],
    [',,15\r\n\r\n', 1],
    ['\nTotal,,15\n,,\n\nExported by "Shop" 2.0\n', 4],
    [`Total,,15\n${',,\n'.repeat(50)}`, 51],
    ['(2 rows affected)\n', 1],
  ])('the hint for the footer %j skips it', (footer, footerLines) => {
    const file = HEADER + BODY + footer;
    expect(unitsOf(file).hint).toContain(`\`footerLines: ${footerLines}\``);
    expect(rowsOf(file, { footerLines })).toEqual(ROWS);
  });

  test('a subtotal is checked in all columns', () => {
    const file = `${HEADER}${BODY}Subtotal,,15\n${BODY.repeat(4)}`;
    expect(unitsOf(file)).toEqual(refusal('"id" must be an int', 'a row of totals'));
  });

  test('the title of an appended file is checked in all columns', () => {
    const file = `${HEADER}${BODY.repeat(3)}Orders for April,,\n${HEADER}${BODY.repeat(4)}`;
    expect(read(selecting(['city'], dialect), file)).toEqual(refusal('"id" must be', 'the title'));
  });

  test('a title with the name of one nullable column is not the header', () => {
    const schema = { city: 'string?', units: 'int?' } as const;
    expect(rowsOf('city,\ncity,units\nYork,1\n', { schema })).toEqual([{ city: 'York', units: 1 }]);
  });

  test('a last row with an invalid value is not taken for a footer', () => {
    expect(unitsOf(`${HEADER}${BODY}3,Total Energies,1.5\n`).hint).not.toContain('footerLines');
  });

  test('a footer may be longer than the file has rows', () => {
    expect(rowsOf(HEADER + BODY, { footerLines: 5 })).toEqual([]);
  });

  test('a row with surplus fields is malformed without a header too', () => {
    const file = '1,Leeds,3\n2,York,1,200\n3,Bath,1\n';
    expect(rowsOf(file, { header: false })).toEqual(refusal('got 4', 'unquoted delimiter'));
    expect(rowsOf(file, { header: false, relaxColumnCount: true })).toHaveLength(3);
  });

  test('invalid bytes count only in a column that is read', () => {
    const host = { allows: () => false };
    const file = Buffer.from(`${HEADER}1,M\xf6lln,3\n\xa0,York,12\n`, 'latin1');
    expect(unitsOf(file, {}, { host }).rows).toHaveLength(2);
    const replacement = Buffer.from(`${HEADER}\xa0,\xef\xbf\xbd,3\n`, 'latin1');
    expect(read(selecting(['city'], dialect), replacement, { host }).rows).toEqual([
      { city: '\uFFFD' },
    ]);
    expect(read(selecting(['city'], dialect), file, { host })).toEqual(
      refusal('Invalid UTF-8 in f at byte 14: column "city"', 'csv({ encoding:'),
    );
    expect(read(selecting(['city'], dialect), file, { host: { allows: () => true } })).toEqual({
      rows: [{ city: 'M\uFFFDlln' }, { city: 'York' }],
      counts: ['lisping.invalid_utf8_lines'],
    });
  });

  test('invalid bytes in the header do not make an optional column null', () => {
    const options = {
      ...dialect,
      schema: { id: 'int', größe: 'int?' },
      optional: ['größe'],
    } as const;
    const file = Buffer.from('id,größe\n1,2\n', 'latin1');
    const host = { allows: () => false };
    expect(read(formatOf(options), file, { host }).message).toContain('Invalid UTF-8');
    expect(read(formatOf({ ...options, encoding: 'latin1' }), file).rows).toEqual([
      { id: 1, größe: 2 },
    ]);
  });
});

test('a header that is repeated with other quotes is a row, with a warning', () => {
  const [split] = readSplits(csv({ header: true }), Buffer.from('a,b\n"a","b"\n'), 100, 100);
  expect(split).toMatchObject({
    records: { length: 1 },
    warnings: [expect.stringContaining('HEADER_ROW')],
  });
});

test.each([1, 2])('skipLines: %i skips all of a title with a quoted line break', (skipLines) => {
  const format = csv({ header: true, skipLines });
  expect(read(format, '"Orders,\nMarch",\na,b\n1,2\n').rows).toEqual([{ a: '1', b: '2' }]);
});

describe('what the writer writes', () => {
  const write = (format: OutputFormat, rows: readonly object[]): string => {
    const part = format.openOutput();
    return part.header + rows.map((row) => String(part.format(row, undefined))).join('');
  };

  test('reads back, whatever its rows look like', async () => {
    const text = fc.constantFrom('', ' ', '\t', 'a', 'b', '\uFEFFa', 'x\ny\tz', 'x\n\ty\n', '"');
    const rows = fc.array(fc.record({ a: text, b: text }, { noNullPrototype: true }));
    const schema = { a: 'string', b: 'string' } as const;
    await fc.assert(
      fc.property(rows, fc.constantFrom(',', '\t'), fc.boolean(), (given, delimiter, isTyped) => {
        const options = { delimiter, schema: isTyped ? schema : undefined } as CsvOptions;
        const file = write(
          formatOf(isTyped ? options : { ...options, columns: ['a', 'b'] }),
          given,
        );
        const reads = readSplits(formatOf(options), Buffer.from(file), 1000, 1000);
        expect(reads.flatMap(({ warnings }) => warnings).join()).not.toContain('HEADER_ROW');
        expect(allRecords(reads).map(([row]) => row)).toEqual(given);
      }),
    );
  });

  test('cannot equal the header without quotes', () => {
    const format = formatOf({ schema: { a: 'string', b: 'string' }, quote: false });
    expect(() => write(format, [{ a: 'a', b: 'b' }])).toThrow('the row equals the header');
  });
});

const savedFiles = fc
  .record({
    types: fc.array(fc.constantFrom(...SPELLED_TYPES), { minLength: 1, maxLength: 4 }),
    spelling: spellingOptions,
  })
  .chain(({ types, spelling }) =>
    fc.record({
      types: fc.constant(types),
      spelling: fc.constant(spelling),
      delimiter: fc.constantFrom(',', '\t', ';', '|'),
      lineBreak: fc.constantFrom('\n', '\r\n'),
      titles: fc.subarray(['sep=;', 'Sales of "March"', '', '"Two\nlines",,', ',,']),
      isUpperCase: fc.boolean(),
      lines: fc.array(
        fc.oneof(
          { weight: 4, arbitrary: fc.tuple(...types.map((type) => spelledValue(type, spelling))) },
          fc.constantFrom('empty', 'blank', 'header'),
        ),
        { maxLength: 20 },
      ),
      footer: fc.subarray(['Total 15', '', 'Printed by "Shop" 2.0']),
      finalBreaks: fc.nat(2),
      quotedNewlines: fc.boolean(),
      splitBytes: fc.integer({ min: 1, max: 300 }),
      chunkBytes: fc.integer({ min: 1, max: 300 }),
    }),
  );

test('random rows in random spellings are read from a saved file, in any splits', async () => {
  await fc.assert(
    fc.property(savedFiles, (saved) => {
      const { types, delimiter, lineBreak, quotedNewlines } = saved;
      const columns = [['note', 'string'], ...types.map((type, at) => [`c${at}`, type])] as const;
      const names = columns.map(([name]) => name);
      const header = names.map((name) => (saved.isUpperCase ? name.toUpperCase() : name));
      const note = quotedNewlines ? 'a\nb' : 'a';
      const rows: object[] = [];
      const lines = saved.lines.map((line) => {
        if (line === 'empty') return '';
        if (line === 'blank') return delimiter.repeat(types.length);
        if (line === 'header') return `\uFEFF${header.join(delimiter)}`;
        const values = [note, ...line.map(({ value }) => value)];
        rows.push(Object.fromEntries(names.map((name, at) => [name, values[at]])));
        const texts = line.map(({ text }) => (text.includes(delimiter) ? `"${text}"` : text));
        return [`"${note}"`, ...texts].join(delimiter);
      });
      const footer = saved.footer.at(-1) === '' ? saved.footer.slice(0, -1) : saved.footer;
      const all = [...saved.titles, header.join(delimiter), ...lines, ...footer];
      const file = Buffer.from(all.join(lineBreak) + lineBreak.repeat(saved.finalBreaks));
      const schema = Object.fromEntries(columns) as CsvOptions['schema'];
      const options = { schema, quotedNewlines, footerLines: footer.length, ...saved.spelling };
      const format = formatOf(options as CsvOptions);
      const reads = readSplits(format, file, saved.splitBytes, saved.chunkBytes, { scans: true });
      expect(allRecords(reads).map(([row]) => row)).toEqual(rows);
    }),
  );
});
