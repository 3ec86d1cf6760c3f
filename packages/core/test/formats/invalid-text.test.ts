// Tests what the formats do with bytes that are invalid in their encoding.
import { readFileSync } from 'node:fs';
import type { InputFormat } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import {
  hive,
  json,
  jsonLines,
  keyValue,
  lines,
  sequenceFile,
  wholeFiles,
} from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';
import { SCHEMA_FORMATS, type Options } from './support/schema-formats.ts';

const raw = (text: string): Buffer => Buffer.from(text, 'latin1');

/** Reads a file as a run does by default, with `--allow`, or with `tryRead()`. */
function read(format: InputFormat<unknown>, file: Uint8Array, mode?: 'allow' | 'tryRead') {
  const rejected: string[] = [];
  const reject = ({ reason, text }: { reason: string; text: string }): void => {
    rejected.push(`${reason}: ${text}`);
  };
  const host = { allows: () => mode === 'allow', ...(mode === 'tryRead' && { reject }) };
  const splits = readSplits(format, file, 1e6, 7, { host });
  const records = allRecords(splits).map(([record]) => record);
  return { records, rejected, warnings: splits.flatMap(({ warnings }) => warnings) };
}

const failure = (hint: string): unknown =>
  expect.objectContaining({
    code: 'LISPING_E_RECORD',
    message: expect.stringMatching(/^Invalid \S+ in f/) as string,
    hint: expect.stringContaining(hint) as string,
  });

const withSchemas = Object.entries(SCHEMA_FORMATS).filter(([name]) => !name.startsWith('csv'));
describe.each(withSchemas)('%s', (_, { create, write }) => {
  const columns = { id: 'int', name: 'string', note: 'string' } as const;
  const rows = [
    [1, '\uFFFD', 'M~ller'],
    [2, 'M~ller', '~'],
    [3, 'Ada', 'x'],
  ];
  const written = Buffer.from(write({ columns, rows })).toString('latin1');
  const file = raw(written.replaceAll('M~ller', 'M\xfcller'));
  const selecting = (names: string[], options?: Partial<Options>): InputFormat<unknown> =>
    create({ schema: columns, ...options }, Object.keys(columns)).table!.select!(names);
  const valid = [{ name: '\uFFFD' }, { name: 'Ada' }];

  test('fails at a column that is read, and ignores the others', () => {
    expect(() => read(selecting(['name']), file)).toThrow(failure('--allow LISPING_W_ENCODING'));
    expect(read(selecting(['id']), file)).toMatchObject({ records: { length: 3 }, warnings: [] });
  });

  test('rejects only the record with the invalid bytes', () => {
    expect(read(selecting(['name']), file, 'tryRead')).toMatchObject({
      records: valid,
      rejected: [expect.stringMatching(/^Invalid UTF-8: .*M\uFFFDller/)],
    });
  });

  test('skips such records', () => {
    const format = create({ schema: columns, malformed: 'skip' }, Object.keys(columns));
    expect(read(format, file).records).toEqual([{ id: 3, name: 'Ada', note: 'x' }]);
  });

  test('replaces the bytes if that is allowed', () => {
    expect(read(selecting(['name']), file, 'allow')).toMatchObject({
      records: [valid[0], { name: 'M\uFFFDller' }, valid[1]],
      warnings: [expect.stringMatching(/^LISPING_W_ENCODING/)],
    });
  });
});

test.each([
  ['bytes()', lines()],
  ['bytes()', lines({ delimiter: ';' })],
  ["keyValue({ encoding: 'windows-1252' })", keyValue()],
  ['wholeFiles({ bytes: true })', wholeFiles()],
  ["malformed: 'skip'", jsonLines()],
  ["json({ encoding: 'windows-1252' })", json()],
  ['is not cp1252', lines({ encoding: 'cp1252' })],
  ['is not cp1252', wholeFiles({ encoding: 'cp1252' })],
  ['is not shift_jis', jsonLines({ encoding: 'sjis' })],
])('without a schema all text counts, and the hint has %s (%#)', (hint, format) => {
  const file = raw('"\x81"');
  expect(() => read(format, file)).toThrow(failure(hint));
  expect(read(format, file, 'tryRead')).toMatchObject({ records: [], rejected: { length: 1 } });
  expect(read(format, file, 'allow')).toMatchObject({ records: { length: 1 }, rejected: [] });
});

test('a column test cannot hide an invalid string by dropping its row', () => {
  const { create, write } = SCHEMA_FORMATS['parquet']!;
  const whole = create({ schema: { name: 'string' } }, []);
  const tested: InputFormat<unknown> = {
    ...whole,
    open(split, emit, context) {
      const list = () => [{ column: 'name', judge: () => 'rejects' as const }];
      return whole.open(split, emit, { ...context, columnTests: { emit, list, onDropped() {} } });
    },
  };
  const file = Buffer.from(write({ columns: { name: 'string' }, rows: [['M~ller']] }));
  expect(read(tested, file).records).toEqual([]);
  const invalid = raw(file.toString('latin1').replaceAll('M~ller', 'M\xfcller'));
  expect(() => read(tested, invalid)).toThrow(failure('must be UTF-8'));
});

test('an invalid name in JSON counts only if it may be that of a column', () => {
  const file = raw('{"id":1,"gr\xf6\xdfe":2}');
  const reading = (name: string) => jsonLines({ schema: { [name]: 'int?' } });
  expect(() => read(reading('größe'), file)).toThrow(failure('encoding'));
  expect(read(reading('id'), file).records).toEqual([{ id: 1 }]);
});

test('JSON that another encoding has made invalid gets the hint about the encoding', () => {
  const file = raw('{"a":"\x95\x5c"}'); // Shift JIS
  expect(() => read(jsonLines({ schema: { a: 'string' } }), file)).toThrow(failure('encoding'));
});

test('the key of a SequenceFile counts, except in hive(), which ignores it', () => {
  const url = new URL('../../testdata/formats/sequence-file/words-none.seq', import.meta.url);
  const words = raw(readFileSync(url, 'latin1').replace('\xc3\xa9\n', '\xff\xa9\n'));
  expect(() => read(sequenceFile(), words)).toThrow(failure('must be UTF-8'));

  const header = `SEQ\x06${'\x19org.apache.hadoop.io.Text'.repeat(2)}\0\0\0\0\0\0${'m'.repeat(16)}`;
  const pair = (key: string, value: string): Buffer =>
    raw(`${header}\0\0\0\x04\0\0\0\x02\x01${key}\x01${value}`);
  const format = hive({ schema: { a: 'string' } });
  expect(read(format, pair('\xff', 'x')).records).toEqual([{ a: 'x' }]);
  expect(() => read(format, pair('x', '\xff'))).toThrow(failure('hive() reads only UTF-8'));
});
