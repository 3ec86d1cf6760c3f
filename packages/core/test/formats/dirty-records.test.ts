// Tests malformed records, relaxed CSV, big integers in JSON, and record delimiters.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { HEADER_BYTES_MAX, type InputFormat } from '@lisping/core';
import { allRecords, readSplits } from './support/read-splits.ts';
import { csv, jsonLines, lines } from '../../src/formats/index.ts';

/** Reads `text` with several split and chunk sizes, which must all give the same result. */
function read<R>(format: InputFormat<R>, text: string) {
  const [first, ...others] = [1000, 7, 2, 1].map((size) => {
    const reads = readSplits(format, Buffer.from(text), size * 3, size);
    const found = allRecords(reads);
    return {
      records: found.map(([record]) => record),
      offsets: found.map(([, offset]) => offset),
      skipped: reads.reduce(
        (n, { counters }) => n + (counters['lisping.malformed_records'] ?? 0),
        0,
      ),
      warnings: reads.flatMap(({ warnings }) => warnings),
    };
  });
  for (const other of others)
    expect({ ...other, warnings: other.warnings.length }).toEqual({
      ...first,
      warnings: first!.warnings.length,
    });
  return first!;
}

describe.each([true, false])('csv with quotedNewlines: %s', (quotedNewlines) => {
  test('skips invalid quoting and rows of the wrong length, and keeps their neighbors', () => {
    const format = csv({ header: true, malformed: 'skip', quotedNewlines });
    const text = 'k,v\r\na,1\r\nb"x,2\r\nc,3\n"d"x,4\ne\n"f,6\n"g",7\n"h,8\ni,9';
    const { records, offsets, skipped, warnings } = read(format, text);
    expect(records.map(({ k }) => k)).toEqual(['a', 'c', 'g', 'i']);
    expect(offsets).toEqual(['a,1', 'c,3', '"g"', 'i,9'].map((row) => text.indexOf(row)));
    expect(skipped).toBe(5);
    expect(warnings[0]).toMatch(
      /^LISPING_W_MALFORMED_RECORD: .* f at byte 10: .*Skipped: `b"x,2`$/,
    );
  });

  test('loses only one line to a quote that is never closed', () => {
    const text = `"open\n${'a,b\n'.repeat(200)}`;
    const { records, skipped } = read(csv({ malformed: 'skip', quotedNewlines }), text);
    expect([records.length, skipped]).toEqual([200, 1]);
  });

  test('never skips the header', () => {
    const format = csv({ header: true, malformed: 'skip', quotedNewlines });
    expect(() => read(format, 'k"x,v\na,1\nb,2\n')).toThrow('Invalid CSV in f at byte 0');
  });

  test('supports relaxQuotes and escape', () => {
    expect(read(csv({ relaxQuotes: true, quotedNewlines }), '19" rack,"a,b"\n').records).toEqual([
      ['19" rack', 'a,b'],
    ]);
    expect(read(csv({ escape: '\\', quotedNewlines }), '"a\\"b","c\\\\"\n').records).toEqual([
      ['a"b', 'c\\'],
    ]);
  });

  test('keeps an escape that precedes neither a quote nor an escape', () => {
    expect(
      read(csv({ escape: '\\', quotedNewlines }), '"C:\\temp, \\"old\\"",\\n\n').records,
    ).toEqual([['C:\\temp, "old"', '\\n']]);
  });

  test.each(['"Item "#1\n', '""#1,2\n'])('refuses the comment prefix after a quote: %j', (text) => {
    expect(() => read(csv({ comment: '#', quotedNewlines }), text)).toThrow(
      'Invalid Closing Quote',
    );
  });

  test('trims a no-break space after a quote, but no other character', () => {
    const format = csv({ trim: true, quotedNewlines });
    expect(read(format, '"a"\u00a0,"b" \u3000\n').records).toEqual([['a', 'b']]);
    expect(() => read(format, '"a" é\n')).toThrow('Invalid Closing Quote');
  });

  test('supports trim', () => {
    const format = csv({ header: true, trim: true, quotedNewlines });
    const text = '\uFEFFk , "v"\r\n à ,  " 1, " \r\nb c,\t\n';
    const { records, offsets } = read(format, text);
    expect(records).toEqual([
      { k: 'à', v: ' 1, ' },
      { k: 'b c', v: '' },
    ]);
    expect(offsets).toEqual([' à', 'b c'].map((row) => Buffer.from(text).indexOf(row)));
  });

  test('supports trim together with relaxQuotes', () => {
    const format = csv({ trim: true, relaxQuotes: true, comment: '#', quotedNewlines });
    const text =
      '\uFEFF"é" ,"Old" Town\r\n# "\n "Old"Town\t, " a " ,#b ,"""c"" ",""  \nd , e\n"f" "g" ';
    expect(read(format, text).records).toEqual([
      ['é', '"Old" Town'],
      ['"Old"Town', ' a ', '#b', '"c" ', ''],
      ['d', 'e'],
      ['"f" "g"'],
    ]);
  });

  test('suggests only options that are not set', () => {
    const suggests = (options: object, hint: RegExp) =>
      expect(() => read(csv({ ...options, quotedNewlines }), '"open')).toThrow(
        expect.objectContaining({ hint: expect.stringMatching(hint) }),
      );
    suggests({}, /relaxQuotes.*`escape`/);
    suggests({ relaxQuotes: true, escape: '\\' }, /^(?!.*(relaxQuotes|escape)).*quote: false/);
    suggests({}, quotedNewlines ? /^(?!.*quotedNewlines)/ : /quotedNewlines: true/);
  });

  test('supports relaxColumnCount', () => {
    const format = csv({ columns: ['a', 'b'], relaxColumnCount: true, quotedNewlines });
    const { records, warnings } = read(format, '1\n2,3,4\n');
    expect(records).toStrictEqual([{ a: '1' }, { a: '2', b: '3' }]);
    expect(warnings).toEqual([]);
    const named = csv({ header: true, relaxColumnCount: true, quotedNewlines });
    expect(read(named, 'a,b\n2,3,4\n').warnings).toEqual([
      'LISPING_W_SURPLUS_FIELDS: Expected 2 columns, got 3 in f at byte 4. The surplus fields were dropped',
    ]);
  });

  test('gives a hint that reads rows with a trailing delimiter', () => {
    const text = 'id\n1,\n2,\n';
    const hint = expect.stringMatching(
      /`header: false` and `skipLines: 1`.*'string\?', in the schema/,
    );
    expect(() => read(csv({ header: true, schema: { id: 'int' }, quotedNewlines }), text)).toThrow(
      expect.objectContaining({ hint }),
    );
    const schema = { id: 'int', end: 'string?' } as const;
    expect(read(csv({ header: false, skipLines: 1, schema, quotedNewlines }), text)).toMatchObject({
      records: [{ id: 1 }, { id: 2 }],
      warnings: [],
    });
  });

  test('skips comment lines, also before the header', () => {
    const text = '\uFEFF# say "hi\r\n\n#\nurl,n\n# x\r\n/a#top,1\n#\n\n/b,#2\n# end';
    const { records, offsets } = read(csv({ header: true, comment: '#', quotedNewlines }), text);
    expect(records).toEqual([
      { url: '/a#top', n: '1' },
      { url: '/b', n: '#2' },
    ]);
    expect(offsets).toEqual(['/a', '/b'].map((row) => Buffer.from(text).indexOf(row)));
  });
});

describe('the length of a CSV record', () => {
  test('is limited, with its line break', () => {
    const format = csv({ maxRecordBytes: 8, malformed: 'skip' });
    const { records, skipped } = read(format, 'abc,efg\nabc,efgh\n"a\nb",c\nabc,efgh');
    expect(records).toEqual([
      ['abc', 'efg'],
      ['a\nb', 'c'],
      ['abc', 'efgh'],
    ]);
    expect(skipped).toBe(1);
  });

  test('ends the search for a closing quote', () => {
    const text = `a,"b\n${'c,d\n'.repeat(200)}e,f"\n`;
    expect(read(csv(), text).records).toHaveLength(1);
    expect(() => read(csv({ maxRecordBytes: 100 }), text)).toThrow(
      'at byte 0: the record has more than 100 bytes, perhaps because a quote is not closed',
    );
    const skipping = csv({ maxRecordBytes: 100, malformed: 'skip' });
    expect(() => read(skipping, text)).toThrow('Cannot tell a row from a line of a field');
    const { records, skipped } = read(skipping, text.replace('f"', 'f'));
    expect([records.length, skipped]).toEqual([201, 1]);
  });
});

describe('a split of CSV with a header', () => {
  const format = csv({ header: true, quotedNewlines: false, encoding: 'latin1' });

  test('decodes the header in the encoding of the file', () => {
    const reads = readSplits(format, Buffer.from('é\n1\n2\n3\n', 'latin1'), 2, 100);
    expect(reads.map(({ records }) => records)).toEqual([
      [[{ é: '1' }, 2]],
      [[{ é: '2' }, 4]],
      [[{ é: '3' }, 6]],
      [],
    ]);
  });

  test('fails rather than use a truncated header', () => {
    const file = Buffer.from(`${'a'.repeat(HEADER_BYTES_MAX)}\n1\n`);
    expect(readSplits(format, file, file.length, 65_536)[0]!.records).toHaveLength(1);
    expect(() => readSplits(format, file, HEADER_BYTES_MAX / 2, 65_536)).toThrow(
      'does not end within its first MiB',
    );
  });
});

describe.each([
  ['a tab', { delimiter: '\t' }, '\t'],
  ['relaxQuotes', { relaxQuotes: true }, ','],
])('a record that spans lines, with %s', (_, options, delimiter) => {
  const merged = 'a,1\n"b,2\nc,3\nd",4\n'.replaceAll(',', delimiter);
  const note = 'a,1\n"b\nc",3\n'.replaceAll(',', delimiter);

  test('is malformed if each line has the fields of a row, and otherwise a warning', () => {
    expect(() => read(csv(options), merged)).toThrow('each look like a row in f at byte 4');
    expect(read(csv(options), note).warnings).toEqual([
      'LISPING_W_MULTILINE_RECORD: A quote makes the record in f at byte 4 span several lines',
    ]);
  });

  test('is read if the job expects line breaks', () => {
    const { records, warnings } = read(csv({ ...options, quotedNewlines: true }), merged);
    expect([records.length, warnings]).toEqual([2, []]);
  });
});

test('in plain CSV, a record that spans lines is always read', () => {
  expect(read(csv(), 'a,1\n"b,2\nc",3\n')).toMatchObject({ offsets: [0, 4], warnings: [] });
});

describe('after an invalid record', () => {
  const schema = { id: 'int', note: 'string' } as const;
  const ids = (text: string, options = {}) =>
    read(
      csv({ header: true, schema, malformed: 'skip', ...options }),
      `id,note\n${text}`,
    ).records.map(({ id }) => id);

  test.each([
    '1,"5" nails:\n7,boxes\nthanks"\n2,ok\n',
    '1,"list:\n7,boxes\n5" nails"\n2,ok\n',
    '1,"5" nails:\r\n7,boxes\r\nsay ""hi""\r\n"\r\n2,ok',
  ])('a line that may belong to its quoted field is never a row: %j', (text) => {
    expect(() => ids(text)).toThrow('Cannot tell a row from a line of a field');
    expect(ids(text, { quotedNewlines: false })).toEqual([7, 2]);
  });

  test.each([
    ['1,"5" nails\n7,boxes\n2,"ok"\n', [7, 2]],
    ['1,"cut\n7,boxes\n2,"two\nlines"\n', [7, 2]],
    ['1,5" nails\n7,boxes\n2,pipe 5"\n', [7]],
    ['1,"5" nails:\nmany, boxes\nthanks"\n2,ok\n', [2]],
  ])('the other rows are read: %j', (text, expected) => {
    expect(ids(text)).toEqual(expected);
  });
});

describe('jsonLines', () => {
  test('skips invalid JSON on request', () => {
    expect(read(jsonLines({ malformed: 'skip' }), '1\n{"a":\n\nnull\n]')).toMatchObject({
      records: [1, null],
      skipped: 2,
      warnings: { 0: 'LISPING_W_MALFORMED_RECORD: Invalid JSON in f at byte 2. Skipped: `{"a":`' },
    });
  });

  test.each(['9007199254740993', '9007199254740993.0', '{"a":[-1436278513418522631]}'])(
    'refuses to round %s, even when skipping',
    (line) => {
      expect(() => read(jsonLines({ malformed: 'skip' }), `1\n${line}`)).toThrow(
        /^Inexact integer in f at byte 2: -?\d+ is too large/,
      );
    },
  );

  test.each(['1e400', '{"a":[0,-1.5E+309]}', `${'9'.repeat(400)}.5`])(
    'refuses a number that would become Infinity (%#)',
    (line) => {
      expect(() => read(jsonLines({ malformed: 'skip', bigints: 'string' }), line)).toThrow(
        /^Inexact number in f at byte 0: \S+ is too large/,
      );
    },
  );

  test('drops a fraction of zeros from a big integer, and reads other forms as doubles', () => {
    const line = '[-9007199254740993.00,42.0,9.007199254740993e15,1e308,"1e400"]';
    expect(read(jsonLines({ bigints: 'string' }), line).records).toEqual([
      ['-9007199254740993', 42, 2 ** 53, 1e308, '1e400'],
    ]);
  });

  test('leaves strings, fractions and safe integers alone', () => {
    const line = String.raw`["x 12345678901234567890","\" 12345678901234567890",0.12345678901234567890,12345678901234567890e2,9007199254740991]`;
    expect(read(jsonLines(), line).records).toEqual([JSON.parse(line)]);
  });

  test('keeps a big integer at any position as a string', () => {
    for (let pad = 0; pad < 40; pad++) {
      const line = `${' '.repeat(pad)}[9007199254740993,42]`;
      expect(read(jsonLines({ bigints: 'string' }), line).records).toEqual([
        ['9007199254740993', 42],
      ]);
    }
  });
});

test('lines cuts at a delimiter as String#split does, without an empty last record', async () => {
  const texts = fc.string({ unit: fc.constantFrom('\n', '\r', 'a', 'é'), maxLength: 30 });
  await fc.assert(
    fc.property(texts, fc.constantFrom('\n\n', '\n', 'aéa'), (text, delimiter) => {
      const expected = text.split(delimiter);
      if (expected.at(-1) === '') expected.pop();
      const { records, offsets } = read(lines({ delimiter }), text);
      expect(records).toEqual(expected);
      const before = (i: number) => expected.slice(0, i).map((record) => record + delimiter);
      expect(offsets).toEqual(expected.map((_, i) => Buffer.byteLength(before(i).join(''))));
    }),
  );
  expect(read(lines({ delimiter: ';' }), '\uFEFFa;b').records).toEqual(['a', 'b']);
});

test.each([
  [jsonLines, { malformed: 'ignore' }],
  [jsonLines, { bigints: true }],
  [csv, { relaxQuotes: 'no' }],
  [csv, { escape: 'n', quote: false }],
  [csv, { escape: '\\', quote: false, delimiter: 't' }],
  [csv, { escape: '\\', quote: false, trim: true }],
  [csv, { maxRecordBytes: 0 }],
  [csv, { comment: '' }],
  [lines, { delimiter: '' }],
  [lines, { delimiter: /\n\n/ }],
])('rejects an invalid option value (%#)', (format, options) => {
  expect(() => (format as (options: unknown) => unknown)(options)).toThrow(
    `Invalid ${format.name}() options`,
  );
});
