// The fast paths must be invisible. The CSV scanner is compared with csv-parse alone, and compiled
// JSON shapes with JSON.parse alone. FC_RUNS sets the number of cases.
import { decodeUtf8, LispingError, type FormatContext, type InputFormat } from '@lisping/core';
import { Parser } from 'csv-parse';
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { utf8Csv } from '../../src/formats/csv/csv.ts';
import { checkCsvOptions, type CsvOptions } from '../../src/formats/csv/options.ts';
import { csv, jsonLines, type Schema } from '../../src/formats/index.ts';
import { createColumnMatcher } from '../../src/formats/schema/column-matcher.ts';
import { textFormat } from '../../src/formats/text/text-format.ts';
import { readSplits } from './support/read-splits.ts';

const numRuns = caseCount(500, { quick: 30, ci: 250 });
const TIMEOUT = 300_000 + 50 * numRuns;
const HOSTILE_NAMES = ['"', '\\', '`${process.exit(9)}`', '": process.exit(9), "', '\\u0061', '.*'];
const NAMES = [
  'a',
  '',
  '__proto__',
  'constructor',
  '0',
  '10',
  '-0',
  '\u2028',
  '(',
  ...HOSTILE_NAMES,
];

afterEach(() => void vi.restoreAllMocks());

/** Keeps what `toEqual` or JSON would ignore: the order of keys, the prototype, holes and -0. */
function snapshot(value: unknown): unknown {
  if (typeof value === 'number') return { number: Object.is(value, -0) ? '-0' : String(value) };
  if (typeof value === 'bigint') return { bigint: String(value) };
  if (value instanceof Date) return { date: value.getTime() };
  if (typeof value !== 'object' || value === null) return value ?? { missing: String(value) };
  const entries = Object.entries(value).map(([key, member]) => [key, snapshot(member)]);
  return [
    Array.isArray(value) ? value.length : Object.getPrototypeOf(value) === Object.prototype,
    entries,
  ];
}

/**
 * Reads a file in chunks of the given sizes, which repeat. Returns everything that a job can see.
 */
function read(format: InputFormat<unknown>, file: Buffer | string, sizes = [65_536]) {
  const bytes = Buffer.from(file);
  const records: string[] = [];
  const notices: string[] = [];
  const context: FormatContext = {
    decode: decodeUtf8,
    warn: (code, describe) => notices.push(`${code}: ${describe().message}`),
    count: (counter, n) => notices.push(`${counter} + ${n}`),
  };
  const parser = format.open(
    { file: 'f', fileSize: bytes.length, start: 0, length: bytes.length },
    (record, offset) => records.push(`${offset} ${JSON.stringify(snapshot(record))}`),
    context,
  );
  try {
    for (let at = 0, i = 0; at < bytes.length; i++) {
      const chunk = Uint8Array.from(bytes.subarray(at, (at += sizes[i % sizes.length]!)));
      parser.write(chunk);
      chunk.fill(0x2a); // the parser must not retain it
    }
    parser.end();
  } catch (error) {
    if (!(error instanceof LispingError)) throw error;
    return { records, error: [error.message, Object.entries(error)] };
  }
  // csv-parse lags behind the line splitter, so their warnings interleave differently.
  return { records, notices: notices.sort() };
}

const chunkSizes = fc.array(
  fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 10, max: 4000 })),
  {
    minLength: 1,
    maxLength: 4,
  },
);

/** Mostly `usual`. */
function rarely<T>(rare: fc.Arbitrary<T>, usual: fc.Arbitrary<T>, weight = 6): fc.Arbitrary<T> {
  return fc.oneof({ arbitrary: usual, weight }, { arbitrary: rare, weight: 1 });
}

function textOf(...pieces: string[]): fc.Arbitrary<string> {
  return fc.string({ unit: fc.constantFrom(...pieces), maxLength: 4 });
}

/** Encodes a text, with an invalid byte in place of each `¤`. */
function corrupt(text: string): Buffer {
  return Buffer.from(Buffer.from(text).toString('latin1').replaceAll('\xc2\xa4', '\xe9'), 'latin1');
}

describe('CSV', () => {
  const dialects = fc
    .tuple(
      fc.constantFrom<CsvOptions>(
        {},
        { quotedNewlines: false },
        { quote: false },
        { quote: false, quotedNewlines: true },
        { quote: false, escape: '\\' },
        { quote: false, escape: '\\', quotedNewlines: false },
        { maxRecordBytes: 12 },
        { quote: "'" },
        { escape: '\\' },
        { escape: '\\', quotedNewlines: false },
      ),
      fc.constantFrom<CsvOptions>({}, { header: true }, { columns: ['__proto__', '1'] }),
      fc.record({
        delimiter: fc.constantFrom(',', '\t', '\x01'),
        relaxQuotes: fc.boolean(),
        relaxColumnCount: fc.boolean(),
        malformed: fc.constantFrom('skip', 'skip', 'fail'),
      }),
      rarely<CsvOptions>(fc.constant({ comment: '#' }), fc.constant({}), 3),
    )
    .map(([quoting, names, rest, comment]): CsvOptions => ({
      ...quoting,
      ...names,
      ...rest,
      ...comment,
    }));
  const plain = textOf('a', 'bc', ' ', 'é', '世', '𝒳');
  const quoted = textOf('a', ',', '""', '\n', '\r', '\r\n', 'é').map((text) => `"${text}"`);
  const awkward = textOf(...`"""',a#\\\r\n\0\uFEFF\uFFFD¤`.split(''));
  const field = rarely(fc.oneof(awkward, fc.constantFrom(...NAMES)), rarely(quoted, plain, 2), 4);
  const row = fc
    .tuple(
      rarely(fc.array(field, { maxLength: 4 }), fc.tuple(field, field), 3),
      fc.constantFrom('\n', '\n', '\r\n', '\r'),
    )
    .map(([fields, ending]) => fields.join(',') + ending);
  // The scanner resumes only after a kilobyte.
  const filler = fc.integer({ min: 900, max: 1100 }).map((n) => `${'x'.repeat(n)},y\n`);
  const files = fc
    .tuple(
      rarely(fc.constant('\uFEFF'), fc.constant('')),
      fc.array(rarely(filler, row), { maxLength: 24, size: 'max' }),
      fc.array(field, { maxLength: 2 }),
    )
    .map(([bom, rows, last]) => bom + rows.join('') + last.join(','));

  function readBoth(options: CsvOptions, file: Buffer | string, sizes?: number[]) {
    const checked = checkCsvOptions(options);
    const expected = read(utf8Csv({ ...checked, isScannable: false }), file);
    expect(read(utf8Csv(checked), file, sizes)).toEqual(expected);
  }

  test('the scanner agrees with csv-parse', { timeout: TIMEOUT }, async () => {
    await fc.assert(
      fc.property(dialects, files, chunkSizes, (options, text, sizes) => {
        const local = text
          .replaceAll(',', options.delimiter!)
          .replaceAll('"', options.quote || '"');
        readBoth(options, corrupt(local), sizes);
      }),
      { numRuns },
    );
  });

  test('finds no blank line in the CRLF of a skipped record, wherever a chunk ends', () => {
    const options = checkCsvOptions({ malformed: 'skip' });
    expect(read(utf8Csv(options), 'a\nb"c,,,\r\n', [1]).notices).toEqual([
      expect.stringContaining('LISPING_W_MALFORMED_RECORD'),
      'lisping.malformed_records + 1',
    ]);
  });

  const digits = fc.string({
    unit: fc.constantFrom(...'0123456789'.split('')),
    minLength: 1,
    maxLength: 18,
    size: 'max',
  });
  const day = fc
    .tuple(
      fc.constantFrom('0000', '1900', '2000', '2023'),
      fc.nat(13),
      fc.constantFrom(0, 1, 28, 29, 30, 31),
    )
    .map((parts) => parts.map((part) => String(part).padStart(2, '0')).join('-'));
  const VALUES = {
    string: fc.oneof(plain, quoted),
    int: digits,
    number: fc
      .tuple(digits, fc.nat(18))
      .map(([text, at]) => `${text.slice(0, at)}.${text.slice(at)}`),
    bigint: digits,
    boolean: fc.constantFrom('true', 'FALSE'),
    date: fc.tuple(day, fc.constantFrom('', '', '', 'T08:30Z')).map((parts) => parts.join('')),
  };
  const oddValue = fc.oneof(
    field,
    textOf('0', '1', '9', '-', '+', '.', 'e', '/', ':', ' '),
    fc.constantFrom('', '""', 'NA', '0', '-0', '"7"', '2000-01-01', '2000-01-0:', '2000/01/01'),
  );
  const types = fc.constantFrom('string', 'int', 'number', 'bigint', 'boolean', 'date');
  const tables = fc
    .array(fc.record({ type: types, mark: fc.constantFrom('', '?'), isRead: fc.boolean() }), {
      minLength: 1,
      maxLength: 4,
    })
    .chain((columns) => {
      const names = ['a', 'é', '__proto__', '1'].slice(0, columns.length);
      const values = fc.tuple(...columns.map(({ type }) => rarely(oddValue, VALUES[type], 12)));
      const odd = fc.oneof(
        row,
        filler,
        fc.constantFrom('\n', `${names.join(',')}\n`, `"${names.join('","')}"\n`),
      );
      const usual = fc
        .tuple(values, fc.constantFrom('\n', '\r\n'))
        .map(([fields, end]) => fields.join(',') + end);
      const schema: Schema = Object.fromEntries(
        columns.map(({ type, mark }, i) => [names[i]!, `${type}${mark}` as const]),
      );
      return fc.record({
        schema: fc.constant(schema),
        selected: fc.constant(names.filter((_, i) => columns[i]!.isRead)),
        text: fc
          .array(rarely(odd, usual, 12), { maxLength: 24, size: 'max' })
          .map((rows) => `${names.join(',')}\n${rows.join('')}`),
      });
    });

  test('with a schema, the scanner agrees with csv-parse', { timeout: TIMEOUT }, async () => {
    const extras = fc.record({
      nulls: fc.constantFrom([''], ['NA', ''], ['0', '2000-01-01']),
      skipLines: rarely(fc.constant(1), fc.constant(0)),
    });
    const encodings = rarely(fc.constant('windows-1252'), fc.constant('utf-8'));
    await fc.assert(
      fc.property(
        dialects,
        extras,
        encodings,
        tables,
        chunkSizes,
        (dialect, extra, encoding, table, sizes) => {
          // Without a header, a name that is an integer is refused.
          fc.pre(dialect.header === true || !Object.hasOwn(table.schema, '1'));
          const { columns: _, ...syntax } = dialect;
          const checked = checkCsvOptions({ ...syntax, ...extra, schema: table.schema });
          const { all } = checked.table!;
          const selected = all.filter(({ name }) => table.selected.includes(name));
          const matcher = createColumnMatcher(selected, checked.skipsMalformed);
          const formatOf = (isScannable: boolean) =>
            textFormat(
              utf8Csv({ ...checked, table: { all, matcher }, isScannable }),
              { encoding },
              checked.quotedNewlines,
            );
          const file = corrupt(
            table.text.replaceAll(',', checked.delimiter).replaceAll('"', checked.quote || '"'),
          );
          expect(read(formatOf(true), file, sizes)).toEqual(read(formatOf(false), file, sizes));
        },
      ),
      { numRuns },
    );
  });

  test('a number or a date in `nulls` is null', () => {
    const format = csv({ schema: { n: 'int?', day: 'date?' }, nulls: ['99', '9999-12-31'] });
    const { records } = read(format, '99,9999-12-31\n'.repeat(5));
    expect(records.at(-1)).toBe(`56 ${JSON.stringify(snapshot({ n: null, day: null }))}`);
  });

  test('a field that is not read is not decoded, and neither is a number or a date', () => {
    const decode = vi.fn(decodeUtf8);
    for (const quotedNewlines of [true, false]) {
      const format = csv({ schema: { n: 'number', day: 'date' }, header: true, quotedNewlines });
      const file = Buffer.from(`n,day,note\n${'1.5,2026-03-02,"a, b"\n'.repeat(1000)}`);
      const split = { file: 'f', fileSize: file.length, start: 0, length: file.length };
      const emit = vi.fn();
      const parser = format.open(split, emit, { decode, warn() {}, count() {} });
      parser.write(file);
      parser.end();
      expect(emit).toHaveBeenLastCalledWith(
        { n: 1.5, day: new Date('2026-03-02') },
        file.length - 22,
      );
    }
    // Only the lines at the two ends of the file are decoded.
    expect(decode.mock.calls.length).toBeLessThan(100);
  });

  test(
    'splits of lines get the same records and warnings with the scanner',
    { timeout: TIMEOUT },
    async () => {
      await fc.assert(
        fc.property(tables, fc.integer({ min: 10, max: 200 }), ({ schema, text }, splitBytes) => {
          const checked = checkCsvOptions({
            schema,
            header: true,
            quotedNewlines: false,
            malformed: 'skip',
          });
          const readWith = (isScannable: boolean) =>
            readSplits(utf8Csv({ ...checked, isScannable }), corrupt(text), splitBytes, 64).map(
              ({ records, counters, warnings }) => [snapshot(records), counters, warnings.sort()],
            );
          expect(readWith(true)).toEqual(readWith(false));
        }),
        { numRuns: Math.ceil(numRuns / 5) },
      );
    },
  );

  test('a record that is too long for the scanner is read by csv-parse', () => {
    readBoth({}, `a,b\n"${'x\n'.repeat(600_000)}",c\nd,e\n`);
  });

  /** Returns the number of bytes that csv-parse reads, and the number of parsers that read them. */
  function fallbackOf(options: CsvOptions, file: string): { bytes: number; parsers: number } {
    const write = vi.spyOn(Parser.prototype, '_transform');
    expect(read(csv(options as { header?: false }), file)).not.toHaveProperty('error');
    const bytes = write.mock.calls.reduce((sum, [chunk]) => sum + chunk.length, 0);
    return { bytes, parsers: new Set(write.mock.contexts).size };
  }

  describe.each([true, false])('with quotedNewlines: %s', (quotedNewlines) => {
    const usual = 'one,"t,w""o",thrée\r\n'.repeat(2000);

    test('csv-parse reads nothing of a well-formed file', () => {
      const multiline = quotedNewlines ? '"a\nb"\n' : '';
      expect(fallbackOf({ quotedNewlines }, usual + multiline).bytes).toBe(0);
    });

    test.each<CsvOptions>([{ relaxQuotes: true }, { malformed: 'skip' }])(
      'the scanner resumes after a stray quote, with %o',
      (options) => {
        const file = `${usual}5" disk\n`.repeat(3) + usual;
        const { bytes, parsers } = fallbackOf({ quotedNewlines, ...options }, file);
        // A splittable file parses each invalid line again, to describe it.
        expect(parsers).toBe(options.malformed && !quotedNewlines ? 6 : 3);
        expect(bytes).toBeLessThan(4000);
      },
    );

    test('a file of unusual records needs few parsers, and is read once', () => {
      const file = '5" disk,3" disk\n'.repeat(4000);
      const { bytes, parsers } = fallbackOf({ quotedNewlines, relaxQuotes: true }, file);
      expect(parsers).toBeLessThan(20);
      expect(bytes).toBeLessThan(1.01 * file.length);
    });
  });

  test.each([NAMES.length, 300])('any text can name one of %i columns', (length) => {
    const columns = Array.from({ length }, (_, i) => NAMES[i] ?? `c${i}`);
    const expected = Object.fromEntries(columns.map((name, i) => [name, `${i}`]));
    expect(read(csv({ columns }), columns.map((_, i) => i).join(',')).records).toEqual([
      `0 ${JSON.stringify(snapshot(expected))}`,
    ]);
  });
});

describe('JSON Lines', () => {
  const SAMPLED_LINE = 64;
  const usualScalar = fc.oneof(
    textOf('a', ' ', 'é', '𝒳', ',', ':', '}', '\u2028', '\x7f').map((text) => `"${text}"`),
    fc.constantFrom('true', 'false', 'null', '0', '-0', '-0.0', '0.1', '999999999999999'),
    fc.double({ min: -1e6, max: 1e6, noNaN: true }).map((number) => number.toFixed(20)),
    fc.integer().map(String),
  );
  const awkwardScalar = fc.oneof(
    textOf('\\', '\\n', '\\"', '"', '\\u0061', '\t', '\0', '\x1f', '¤', 'a').map(
      (text) => `"${text}"`,
    ),
    textOf('0', '1', '-', '+', '.', 'e', 'e999', ' '),
    fc.constantFrom(
      '9007199254740991',
      '9007199254740993',
      '-9007199254740993.0',
      '01',
      '1.',
      '.5',
    ),
    fc.constantFrom('[]', '[1]', '{}', 'True', 'nul', 'undefined', 'NaN', '1,"a":2'),
  );
  const key = fc.constantFrom(...NAMES, '\ud800').map((name) => JSON.stringify(name));
  /** JSON text with `§` in place of each scalar. Keys may repeat. */
  const { template } = fc.letrec<{ template: string }>((tie) => ({
    template: fc
      .tuple(
        fc.array(
          fc.tuple(
            key,
            fc.oneof({ maxDepth: 2 }, fc.constant('§'), fc.constant('§'), tie('template')),
          ),
          {
            maxLength: 3,
          },
        ),
        fc.constantFrom('', ' '),
      )
      .map(([members, space]) => `{${members.map((m) => m.join(`:${space}`)).join(`,${space}`)}}`),
  }));
  const variant = fc.record({
    scalars: fc.array(rarely(awkwardScalar, usualScalar, 3), { minLength: 1, maxLength: 4 }),
    edit: fc.option(fc.tuple(fc.nat(), fc.nat(1), textOf(' ', 'a', '}', ',', '"', '\n')), {
      freq: 2,
    }),
  });

  test('a compiled shape agrees with JSON.parse', { timeout: TIMEOUT }, async () => {
    const options = fc.record({
      malformed: fc.constantFrom('skip', 'skip', 'fail'),
      bigints: fc.constantFrom('string', 'fail'),
    });
    const shapes = rarely(fc.constantFrom('§', '[§]'), template);
    const variants = fc.array(variant, { maxLength: 12, size: 'max' });
    await fc.assert(
      fc.property(options, shapes, variants, chunkSizes, (options, shape, variants, sizes) => {
        const lines = variants.map(({ scalars, edit }) => {
          let i = 0;
          const line = shape.replaceAll('§', () => scalars[i++ % scalars.length]!);
          if (edit === null) return line;
          const [position, deleted, inserted] = edit;
          const at = position % (line.length + 1);
          return line.slice(0, at) + inserted + line.slice(at + deleted);
        });
        const tail = corrupt(lines.join('\n'));
        const head = Buffer.from(`${shape.replaceAll('§', '1')}\n`.repeat(SAMPLED_LINE));
        // Blank lines keep the offsets, and leave too few records for a sample.
        const blank = Buffer.alloc(head.length, ' ').fill('\n', head.length - 1);
        const actual = read(jsonLines(options), Buffer.concat([head, tail]), sizes);
        actual.records.splice(0, SAMPLED_LINE);
        expect(actual).toEqual(read(jsonLines(options), Buffer.concat([blank, tail])));
      }),
      { numRuns },
    );
  });

  function parsedLines(file: string): number {
    const parse = vi.spyOn(JSON, 'parse');
    expect(read(jsonLines(), file)).not.toHaveProperty('error');
    return parse.mock.calls.length;
  }

  test('JSON.parse reads only the lines up to the sample, and those of another shape', () => {
    const usual = '{"a":1,"__proto__":{"b":"x"}}\n{"a": null, "__proto__": {"b": true}}\n';
    expect(parsedLines(`${usual.repeat(50)}[]\n`.repeat(100))).toBe(SAMPLED_LINE + 100);
  });

  test('a new shape is learned when the lines change', () => {
    expect(parsedLines('{"a":1}\n'.repeat(100) + '{"b":1}\n'.repeat(30_000))).toBeLessThan(20_000);
  });

  test.each([
    ['wide', (n: number) => JSON.stringify(Object.fromEntries(new Uint8Array(n).entries()))],
    ['deep', (n: number) => `${'{"":'.repeat(n)}0${'}'.repeat(n)}`],
    ['long', (n: number) => `{"${'é'.repeat(8 * n)}":0}`],
  ])('a %s sample does not exceed the limits of a regular expression', (_, lineOf) => {
    for (const n of [250, 20_000]) {
      const file = `${'0\n'.repeat(SAMPLED_LINE - 1)}${lineOf(n)}\n${lineOf(n)}\n`;
      let count = 0;
      const context = { decode: decodeUtf8, warn() {}, count() {} };
      const split = { file: 'f', fileSize: Infinity, start: 0, length: Infinity };
      jsonLines()
        .open(split, () => count++, context)
        .write(Buffer.from(file));
      expect(count).toBe(SAMPLED_LINE + 1);
    }
  });
});
