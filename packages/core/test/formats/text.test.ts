// Tests the encodings of the text formats, and their refusal of files that are not text.
import { deflateSync, gzipSync } from 'node:zlib';
import { decodeUtf8, type FormatContext, type InputFormat, job, pipeline } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import {
  bytes,
  csv,
  json,
  jsonLines,
  keyValue,
  lines,
  wholeFiles,
} from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const raw = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

function recordsOf<R>(format: InputFormat<R>, file: Uint8Array, split = 1e6, chunk = 4096): R[] {
  return allRecords(readSplits(format, file, split, chunk)).map(([record]) => record);
}

/** Reads a file as one split, or as the numbered lines that Hadoop Streaming makes of it. */
function read(format: InputFormat<unknown>, file: Buffer, host: 'local' | 'hadoop') {
  const records: unknown[] = [];
  const warnings: string[] = [];
  const context: FormatContext = {
    decode: decodeUtf8,
    count() {},
    warn: (_code, describeWarning) => void warnings.push(describeWarning().message),
  };
  const emit = (record: unknown): void => void records.push(record);
  const split = { file: 'f', fileSize: file.length, start: 0, length: file.length };
  const numbered = [...file.toString('latin1').matchAll(/(?!$)([^\r\n]*)(?:\r\n?|\n|$)/g)]
    .map((match) => `${match.index}\t${match[1]!}\n`)
    .join('')
    .replace(/^0\t\xef\xbb\xbf/, '0\t');
  const parser =
    host === 'local' ? format.open(split, emit, context) : format.openNumbered!('f', emit, context);
  parser.write(host === 'local' ? file : raw(numbered));
  parser.end();
  return { records, warnings };
}

describe.each(['local', 'hadoop'] as const)('%s', (host) => {
  test.each([
    ['Parquet', raw('PAR1\x15\x04\x15\x2a')],
    ['Parquet', raw('PAR1\x05\x02\x04\x05\x04\x2a')],
    ['Parquet', raw('PARE\x80\0\0\0\x06G')], // encrypted
    ['ORC', raw('ORC\n\x06\x12\x04\x08\x03P\0')],
    ['Avro', raw('Obj\x01\x04\x16avro.schema')],
    ['SequenceFile', raw('SEQ\x06\x19org.apache.hadoop.io.Text')],
    ['gzip', gzipSync('oak\n')],
    ['zlib', deflateSync('oak\n')],
    ['zlib', deflateSync('oak\n', { level: 1 })],
    ['zlib', deflateSync('oak\n', { level: 4 })],
    ['snappy', raw('\0\0\0\x04\0\0\0\x06\x04\x0coak\n')],
    ['bzip2', raw('BZh91AY&SY')],
    ['spreadsheet', raw(`PK\x03\x04${'\0'.repeat(26)}[Content_Types].xml`)],
    ['ZIP', raw('PK\x03\x04\n\0')],
    ['tar', raw(`${'a\r\nb\n'.padEnd(257, '\0')}ustar\0`)],
    ['UTF-16LE', utf16('\uFEFFa\r\n')],
    ['UTF-16BE', utf16('no byte order mark').swap16()],
    ['UTF-16LE', utf16('id\nada\nben\n')],
    ['UTF-16BE', utf16('id\r\nada\r\n').swap16()],
    ['UTF-32', raw('\xff\xfe\0\0a\0\0\0')],
  ])('refuses %s', (name, file) => {
    const formats = [lines(), jsonLines(), keyValue(), ...(host === 'local' ? [csv()] : [])];
    for (const format of formats) {
      expect(() => read(format, file, host)).toThrow(new RegExp(`^Cannot read f as .* ${name}\\b`));
    }
    expect(read(bytes(), file, host).records).not.toEqual([]);
  });

  test.each([
    ['PAR1\x15\x04', 'Read it with parquet()'],
    ['Obj\x01\x04\x16avro.schema', 'Read it with avro()'],
    ['SEQ\x06\x19', 'Read it with sequenceFile()'],
    ['ORC\x06', 'Read it with orc()'],
    ['ARROW1\0\0', 'Lisping has no format for it'],
  ])('names the format for %j', (head, hint) => {
    expect(() => read(lines(), raw(head), host)).toThrow(
      expect.objectContaining({ hint: expect.stringContaining(hint) as string }),
    );
  });

  test.each(['ORC', 'PAR1', 'SEQ', 'BZh', 'BZh9', 'PK', 'Obj', 'RCF', 'x', '%PDF-1.4'])(
    'reads text that starts with %s',
    (word) => {
      for (const rest of ['', '\t1', ',a', 'HID', '\x01hive\x02row']) {
        const text = [word + rest, 'next'];
        expect(read(lines(), raw(text.join('\n')), host).records).toEqual(text);
      }
    },
  );

  test.each(['x\x01é\x04nested', 'x^2 ≥ 0', '\0\0\0\x05\0\0\0\x06\x04text'])(
    'reads %j, which only starts like compressed data',
    (line) => expect(read(lines(), Buffer.from(line), host).records).toEqual([line]),
  );

  test('the hint for UTF-16 shows the format of the program', () => {
    expect(() => read(jsonLines(), utf16('\uFEFF1'), host)).toThrow(
      expect.objectContaining({
        hint: "Name its encoding, as in `jsonLines({ encoding: 'utf-16le' })`.",
      }),
    );
  });

  test('jsonLines() drops the byte order marks of joined files, but not one in a string', () => {
    const file = Buffer.from('\uFEFF{"a":"x"}\n\uFEFF\uFEFF{"a":"\uFEFF"}\n\uFEFF');
    for (const format of [jsonLines(), jsonLines({ schema: { a: 'string' } })])
      expect(read(format, file, host).records).toEqual([{ a: 'x' }, { a: '\uFEFF' }]);
  });

  test('invalid bytes in JSON Lines count only in a column that is read', () => {
    const format = jsonLines({ schema: { a: 'string' } });
    const file = raw('{"a":"\xef\xbf\xbd","b":"\xfc"}\n{"a":"\xfc"}\n');
    expect(read(format, file, host).warnings).toEqual([
      'Invalid UTF-8 in f at byte 20 was replaced by U+FFFD',
    ]);
  });

  test('refuses a UTF-8 byte order mark in another encoding', () => {
    const format = lines({ encoding: 'latin1' });
    expect(() => read(format, Buffer.from('\uFEFFé\nb\n'), host)).toThrow('it is UTF-8 text');
    expect(read(format, raw('\xe9\r\nb\r\n'), host).records).toEqual(['é', 'b']);
  });

  test('tells windows-1252 from latin1', () => {
    const file = raw('\x80\x93\xfc\n');
    expect(read(lines({ encoding: 'windows-1252' }), file, host).records).toEqual(['€“ü']);
    expect(read(lines({ encoding: 'latin1' }), file, host).records).toEqual(['\x80\x93ü']);
  });

  test('warns about invalid bytes, but not about a U+FFFD in the data', () => {
    expect(read(lines(), raw('\xef\xbf\xbd\nM\xfc\n'), host).warnings).toEqual([
      'Invalid UTF-8 in f at byte 4 was replaced by U+FFFD',
    ]);
    expect(read(lines({ encoding: 'cp1252' }), raw('a\n\xc2\x81\n'), host).warnings).toEqual([
      'Invalid cp1252 in f at byte 2 was replaced by U+FFFD',
    ]);
  });
});

test('the formats that read whole files refuse binary files, in any chunk size', () => {
  for (const format of [csv(), wholeFiles()] as InputFormat<unknown>[]) {
    expect(() => recordsOf(format, gzipSync('a'), 1e6, 1)).toThrow('it is gzip data');
  }
});

test.each([
  ['latin1', raw],
  ['utf-16le', (text: string) => utf16(`\uFEFF${text}`)],
  ['UTF-16BE', (text: string) => utf16(text).swap16()],
])('every text format reads %s in small splits and chunks', (encoding, encode) => {
  const of = <R>(format: InputFormat<R>, text: string): R[] =>
    recordsOf(format, encode(text), 4, 3);
  expect(of(lines({ encoding }), 'Müller\r\nMöller\n')).toEqual(['Müller', 'Möller']);
  expect(of(jsonLines({ encoding }), '"ß"\n["é"]')).toEqual(['ß', ['é']]);
  expect(of(keyValue({ encoding, separator: '§' }), 'ä§ö')).toEqual([['ä', 'ö']]);
  expect(of(wholeFiles({ encoding }), 'ä\nö')).toEqual(['ä\nö']);
  expect(of(csv({ encoding, header: true }), 'é\n"ä\nö"')).toEqual([{ é: 'ä\nö' }]);
  expect(of(csv({ encoding, delimiter: 'þ', quote: false }), 'äþö')).toEqual([['ä', 'ö']]);
});

test('UTF-16 keeps characters that contain the byte of a line ending, or span chunks', () => {
  const format = lines({ encoding: 'utf-16le' });
  expect(recordsOf(format, utf16('上😀\n不'), 2, 1)).toEqual(['上😀', '不']);
  expect(read(format, utf16('ab').subarray(0, 3), 'local')).toEqual({
    records: ['a\uFFFD'],
    warnings: ['Invalid UTF-16LE in f at byte 0 was replaced by U+FFFD'],
  });
});

// The bytes come from glibc's `iconv`. Most have a second byte that equals \\ (5c) or | (7c).
test.each([
  ['big5', '成功,會|四', 'a6a8a55c2cb77c7ca57c'],
  ['cp950', '成功,會|四', 'a6a8a55c2cb77c7ca57c'],
  ['Shift_JIS', '表ソ,ポ|①', '955c835c2c837c7c8740'],
  ['euc-jp', '表,丂|ｱ', 'c9bd2c8fb0a17c8eb1'],
  ['gb2312', '乗,亅|中', '815c2c817c7cd6d0'],
  ['gb18030', '乗,😀|\uFFFD', '815c2c9439fc367c8431a437'],
  ['euc-kr', '한글,똠|갂', 'c7d1b1db2c8c637c8141'],
])('decodes %s before it looks for delimiters, in any chunks', (encoding, text, hex) => {
  const file = Buffer.from(hex, 'hex');
  const quoted = Buffer.concat([raw('"'), file, raw('"')]);
  for (const chunk of [1, 2, 3, 99]) {
    const format = csv({ encoding, delimiter: '|', quote: false });
    expect(recordsOf(format, file, 2, chunk)).toEqual([text.split('|')]);
    expect(recordsOf(jsonLines({ encoding }), quoted, 2, chunk)).toEqual([text]);
  }
  expect(read(lines({ encoding }), file, 'local').warnings).toEqual([]);
  expect(read(lines({ encoding }), file.subarray(0, -1), 'local').warnings).toHaveLength(1);
});

test.each([
  ['big5', raw('\xa6\xa8\n\xa6\n\xa6\xa8'), '成'],
  ['utf-16le', utf16('\uFFFD\n\uD83D\n\uFFFD'), '\uFFFD'],
  ['utf-16be', utf16('😀\n\uDE00\n😀').swap16(), '😀'],
])('only the line with invalid %s is malformed', (encoding, file, valid) => {
  const rejected: string[] = [];
  const host = { allows: () => false, reject: ({ text }: { text: string }) => rejected.push(text) };
  const records = allRecords(readSplits(lines({ encoding }), file, 99, 1, { host }));
  expect(records.map(([line]) => line)).toEqual([valid, valid]);
  expect(rejected).toEqual(['\uFFFD']);
});

test('json() drops the byte order marks of joined files', () => {
  expect(recordsOf(json(), Buffer.from('\uFEFF[1]\uFEFF[2]\n\uFEFF{}'), 99, 1)).toEqual([1, 2, {}]);
  expect(() => recordsOf(json(), raw('[1]\xef\xbb[2]'))).toThrow('expected a value');
});

test('only the first job of a pipeline can have an encoding other than UTF-8', () => {
  const reading = (encoding: string) => job({ input: keyValue({ encoding }), map() {} });
  expect(pipeline([reading('latin1'), reading('utf8')]).jobs).toHaveLength(2);
  for (const encoding of ['latin1', 'UTF-16LE']) {
    expect(() => pipeline([reading('utf8'), reading(encoding)])).toThrow(
      `reads ${encoding} but is not the first job`,
    );
  }
});

test.each(['iso-2022-jp', 'utf-7', 'hex', 'cp864', 'utf-16', 'constructor', ''])(
  'rejects the encoding "%s"',
  (encoding) => {
    expect(() => lines({ encoding })).toThrow('unsupported encoding');
  },
);
