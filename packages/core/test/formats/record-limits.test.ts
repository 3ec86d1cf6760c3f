// The limits on the bytes, the fields and the depth of a record of text.
import { decodeUtf8, type InputFormat } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  bytes,
  csv,
  hive,
  json,
  jsonLines,
  keyValue,
  lines,
  wholeFiles,
} from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const MIB = 1024 * 1024;
const CONTEXT = { decode: decodeUtf8, count() {}, warn() {} };

function read(
  format: InputFormat<unknown>,
  text: string | Buffer,
  splitBytes = 1e9,
  chunkBytes = 65_536,
) {
  const input = typeof text === 'string' ? Buffer.from(text) : text;
  return allRecords(readSplits(format, input, splitBytes, chunkBytes)).map(([record]) => record);
}

/** Streams a file that never ends. Returns the error, and how many MiB came before it. */
function readEndless(format: InputFormat<unknown>, start: string, repeated: string) {
  const split = { file: 'f', fileSize: Infinity, start: 0, length: Infinity };
  const parser = format.open(split, () => {}, CONTEXT);
  const chunk = Buffer.alloc(MIB, repeated);
  let mib = 0;
  try {
    parser.write(Buffer.from(start));
    for (; mib < 300; mib++) parser.write(chunk);
  } catch (error) {
    return { error, mib };
  }
  return expect.unreachable('the file is not refused');
}

describe('maxRecordBytes', () => {
  const maxRecordBytes = 10;

  test.each<[string, InputFormat<unknown>]>([
    ['lines', lines({ maxRecordBytes })],
    ['lines', lines({ maxRecordBytes, delimiter: '\r\n' })],
    ['lines', lines({ maxRecordBytes, encoding: 'gbk' })],
    ['bytes', bytes({ maxRecordBytes })],
    ['keyValue', keyValue({ maxRecordBytes })],
    ['jsonLines', jsonLines({ maxRecordBytes, malformed: 'skip' })],
    ['json', json({ maxRecordBytes })],
  ])('is the exact limit of %s()', (name, format) => {
    for (const chunkBytes of [1, 7, 100]) {
      expect(read(format, '1\r\n"12345678"\r\n2', 1e9, chunkBytes)).toHaveLength(3);
      for (const text of ['1\r\n"123456789"\r\n2', '1\r\n"123456789"']) {
        expect(() => read(format, text, 1e9, chunkBytes)).toThrow(
          expect.objectContaining({
            code: 'LISPING_E_LIMIT',
            message: expect.stringMatching(/exceeds 10 bytes in f(:2)? at byte 3$/),
            hint: expect.stringContaining(`raise \`maxRecordBytes\` in ${name}()`),
            record: expect.objectContaining({ text: expect.stringMatching(/^"123456789/) }),
          }),
        );
      }
    }
  });

  test('fails some split exactly if a line is longer, for any splits and chunks', async () => {
    const texts = fc.string({
      unit: fc.constantFrom('a', 'a', 'a', '\n', '\r'),
      maxLength: 60,
      size: 'max',
    });
    const sizes = fc.integer({ min: 1, max: 20 });
    const property = fc.property(texts, sizes, sizes, sizes, (text, limit, split, chunk) => {
      let records: unknown;
      try {
        records = read(lines({ maxRecordBytes: limit }), text, split, chunk);
      } catch (error) {
        records = (error as { code: string }).code;
      }
      const isTooLong = text.includes('a'.repeat(limit + 1));
      expect(records).toEqual(isTooLong ? 'LISPING_E_LIMIT' : read(lines(), text));
    });
    await fc.assert(property, { numRuns: caseCount(1000) });
  });

  test('applies to the lines that Hadoop has numbered', () => {
    const parser = lines({ maxRecordBytes }).openNumbered!('f', () => {}, CONTEXT);
    expect(() => parser.write(Buffer.from(`0\tshort\n6\t${'a'.repeat(40)}\n`))).toThrow(
      'A line exceeds 10 bytes in f at byte 6',
    );
  });

  test('must be a positive integer', () => {
    expect(() => lines({ maxRecordBytes: 0 })).toThrow('"maxRecordBytes" must be an integer');
  });
});

test.each<[string, InputFormat<unknown>]>([
  ['lines', lines()],
  ['CSV', csv({ header: true, malformed: 'skip' })],
  ["Hive's text", hive({ schema: { a: 'string' } })],
])('an endless line of %s is refused after 64 MiB', (_, format) => {
  expect(readEndless(format, 'a\n', 'a')).toMatchObject({
    error: { code: 'LISPING_E_LIMIT', message: 'A line exceeds 64 MiB in f at byte 2' },
    mib: 64,
  });
});

describe('wholeFiles()', () => {
  test('refuses a file of known size at its first chunk', () => {
    const split = { file: 'f', fileSize: 1024 * MIB, start: 0, length: 1024 * MIB };
    const write = (format: InputFormat<unknown>) =>
      format.open(split, () => {}, CONTEXT).write(Buffer.from('a'));
    expect(() => write(wholeFiles())).toThrow('A file exceeds 512 MiB in f');
    expect(write(wholeFiles({ bytes: true }))).toBe(true);
  });

  test('refuses a stream once it exceeds the limit', () => {
    expect(readEndless(wholeFiles({ maxRecordBytes: 2 * MIB }), '', 'a')).toMatchObject({
      error: { message: 'A file exceeds 2 MiB in f at byte 0' },
      mib: 2,
    });
  });
});

test.each([[{}], [{ quotedNewlines: false }], [{ quote: false, escape: '\\' }]] as const)(
  'a CSV record with over a million fields is malformed, with %j',
  (options) => {
    const text = `a,b\n${','.repeat(1_000_000)}x\n`;
    expect(() => read(csv(options), text)).toThrow(
      'Invalid CSV in f at byte 4: the record exceeds the limit of 1,000,000 fields',
    );
  },
);

test('JSON may be nested a million levels deep, and brackets in a string do not count', () => {
  const brackets = '['.repeat(1_000_001);
  expect(() => read(jsonLines(), brackets)).toThrow('nested more than 1,000,000 levels deep');
  expect(read(jsonLines(), JSON.stringify(`"${brackets}`))).toHaveLength(1);
});
