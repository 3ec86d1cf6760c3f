// For any split size and chunk size, every format must produce the same records and offsets as a
// naive reader of the whole file.
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { InputFormat } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import { allRecords, type OffsetRecord, readSplits } from './support/read-splits.ts';
import { bytes, csv, jsonLines, keyValue, lines } from '../../src/formats/index.ts';

const piece = fc
  .oneof(
    fc.constantFrom(
      '\n',
      '\r',
      '\r\n',
      '\n\n',
      '\r\r\n',
      'a',
      'b\t',
      'é',
      '世',
      '𝒳',
      '\uFEFF',
      ' ',
    ),
    fc.string({ maxLength: 5 }),
  )
  .map((text) => Buffer.from(text));
/** Random bytes can start like a binary file or UTF-16, which text formats refuse. */
const hasBinarySignature = ([first, second]: Uint8Array): boolean =>
  second === 0 || [0, 0x1f, 0x78, 0xfe, 0xff].includes(first ?? -1);
const broken = fc.uint8Array({ maxLength: 3 }).map((raw) => Buffer.from(raw));
const file = fc
  .array(fc.oneof({ weight: 5, arbitrary: piece }, { weight: 1, arbitrary: broken }), {
    maxLength: 30,
    size: 'max',
  })
  .map((pieces) => new Uint8Array(Buffer.concat(pieces)))
  .filter((input) => !hasBinarySignature(input));
const cuts = fc.record({
  splitBytes: fc.integer({ min: 1, max: 40 }),
  chunkBytes: fc.integer({ min: 1, max: 40 }),
});

/** The reference line reader. */
function naiveLines(input: Uint8Array): OffsetRecord<Uint8Array>[] {
  const records: OffsetRecord<Uint8Array>[] = [];
  const hasMark = input[0] === 0xef && input[1] === 0xbb && input[2] === 0xbf;
  let begin = hasMark ? 3 : 0;
  let at = begin;
  const end = (size: number): void => {
    records.push([input.slice(begin, at), hasMark && begin === 3 ? 0 : begin]);
    at += size;
    begin = at;
  };
  while (at < input.length) {
    if (input[at] === 0x0d && input[at + 1] === 0x0a) end(2);
    else if (input[at] === 0x0a || input[at] === 0x0d) end(1);
    else at++;
  }
  if (begin < input.length) end(0);
  return records;
}

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const strict = new TextDecoder('utf-8', { ignoreBOM: true, fatal: true });

function isInvalid(line: Uint8Array): boolean {
  try {
    strict.decode(line);
    return false;
  } catch {
    return true;
  }
}

test('bytes() matches the naive reader', async () => {
  await fc.assert(
    fc.property(file, cuts, (input, { splitBytes, chunkBytes }) => {
      expect(allRecords(readSplits(bytes(), input, splitBytes, chunkBytes))).toEqual(
        naiveLines(input),
      );
    }),
    { numRuns: caseCount(400, { quick: 50, ci: 200 }) },
  );
});

test('lines() matches the naive reader, and counts lines with invalid UTF-8', async () => {
  await fc.assert(
    fc.property(file, cuts, (input, { splitBytes, chunkBytes }) => {
      const naive = naiveLines(input);
      const reads = readSplits(lines(), input, splitBytes, chunkBytes);
      expect(allRecords(reads)).toEqual(
        naive.map(([line, offset]) => [decoder.decode(line), offset]),
      );
      const counters = reads.reduce(
        (n, read) => n + (read.counters['lisping.invalid_utf8_lines'] ?? 0),
        0,
      );
      expect(counters).toBe(naive.filter(([line]) => isInvalid(line)).length);
    }),
    { numRuns: caseCount(400, { quick: 50, ci: 200 }) },
  );
});

test('a split reads the lines that start in (start, end]', async () => {
  await fc.assert(
    fc.property(file, cuts, (input, { splitBytes, chunkBytes }) => {
      const naive = naiveLines(input);
      for (const { split, records } of readSplits(bytes(), input, splitBytes, chunkBytes)) {
        const { start } = split;
        const owned = naive.filter(
          ([, at]) => (start === 0 || at > start) && at <= start + split.length,
        );
        expect(records).toEqual(owned);
      }
    }),
    { numRuns: caseCount(400, { quick: 50, ci: 200 }) },
  );
});

test('keyValue() splits each line at the first TAB', async () => {
  await fc.assert(
    fc.property(file, cuts, (input, { splitBytes, chunkBytes }) => {
      const expected = naiveLines(input).map(([line, offset]) => {
        const [key = '', ...rest] = decoder.decode(line).split('\t');
        return [[key, rest.join('\t')], offset];
      });
      expect(allRecords(readSplits(keyValue(), input, splitBytes, chunkBytes))).toEqual(expected);
    }),
  );
});

test('jsonLines() parses every non-empty line', async () => {
  const jsonFile = fc.array(
    fc.tuple(
      fc.oneof(
        fc.json().filter((json) => !/(?<![\d.])\d{16}/.test(json)),
        fc.constant(''),
      ),
      fc.constantFrom('\n', '\r\n'),
    ),
  );
  await fc.assert(
    fc.property(jsonFile, cuts, (entries, { splitBytes, chunkBytes }) => {
      const input = Buffer.from(entries.map(([line, end]) => line + end).join(''));
      const records = allRecords(readSplits(jsonLines(), input, splitBytes, chunkBytes));
      const values = entries
        .filter(([line]) => line !== '')
        .map(([line]) => JSON.parse(line) as unknown);
      expect(records.map(([value]) => value)).toEqual(values);
    }),
  );
});

describe('csv()', () => {
  const field = fc.oneof(
    fc.constantFrom('', 'a', '"', ',', '\n', '\r\n', 'é', '""', ' x '),
    fc.string({ maxLength: 4 }).filter((text) => !text.includes('\uFEFF')),
  );
  const quoted = (text: string, force: boolean): string =>
    force || /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  const row = fc.array(fc.tuple(field, fc.boolean()), { minLength: 2, maxLength: 4 });
  const end = fc.constantFrom('\n', '\r\n');

  test('returns the fields and offsets that were written, for any chunk size', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(row, end, fc.boolean())), cuts, (rows, { chunkBytes }) => {
        let input = '';
        const expected = rows.map(([fields, ender, blankBefore]) => {
          if (blankBefore) input += ender;
          const offset = Buffer.byteLength(input);
          input += fields.map(([text, force]) => quoted(text, force)).join(',') + ender;
          return [fields.map(([text]) => text), offset];
        });
        expect(allRecords(readSplits(csv(), Buffer.from(input), 10, chunkBytes))).toEqual(expected);
      }),
      { numRuns: caseCount(400, { quick: 50, ci: 200 }) },
    );
  });

  test('a scan gives the splits of a tentative pass, unless that pass fails', async () => {
    const cell = fc.constantFrom('a', 'a long field', '"a""b"', '"\n"', '"a\r\n\nb"');
    const lineBreak = fc.constantFrom('\n', '\r\n', '\r', '\n\n');
    const files = fc.record({
      skipped: fc.array(fc.constantFrom('title\n', '5" nails\n', 'title\r'), { maxLength: 2 }),
      header: fc.boolean(),
      rows: fc.array(fc.tuple(cell, lineBreak), { maxLength: 5 }),
      last: fc.option(cell, { nil: '' }),
      splitBytes: fc.integer({ min: 1, max: 20 }),
    });
    const property = fc.property(files, ({ skipped, header, rows, last, splitBytes }) => {
      const content = Buffer.from([...skipped, ...rows.flat(), last].join(''));
      const skipLines = skipped.length;
      const format: InputFormat<unknown> = header ? csv({ header, skipLines }) : csv({ skipLines });
      const scanned = readSplits(format, content, splitBytes, 7, { scans: true });
      expect(allRecords(scanned)).toEqual(allRecords(readSplits(format, content, splitBytes, 7)));
      const readTentatively = () =>
        readSplits({ ...format, splittable: true }, content, splitBytes, 7);
      const multiples = readSplits(lines(), content, splitBytes, 7).map(({ split }) => split);
      if (
        isDeepStrictEqual(
          scanned.map(({ split }) => split),
          multiples,
        )
      )
        expect(readTentatively()).toEqual(scanned);
      else expect(readTentatively).toThrow('Invalid CSV');
    });
    await fc.assert(property, { numRuns: caseCount(3000, { quick: 200, ci: 1500 }) });
  });

  test('rejects an invalid header that follows the first split', () => {
    const format = csv({ header: true, skipLines: 1 });
    const file = Buffer.from('title\n"a\n');
    expect(() => readSplits(format, file, 2, 7, { scans: true })).toThrow('Invalid CSV');
  });

  test('can be split anywhere with quotedNewlines: false', async () => {
    const flat = fc.array(
      fc.tuple(
        field.map((text) => text.replace(/[\r\n]/g, '')),
        fc.boolean(),
      ),
      { minLength: 2, maxLength: 4 },
    );
    await fc.assert(
      fc.property(fc.array(fc.tuple(flat, end)), cuts, (rows, { splitBytes, chunkBytes }) => {
        let input = '';
        const expected = rows.map(([fields, ender]) => {
          const offset = Buffer.byteLength(input);
          input += fields.map(([text, force]) => quoted(text, force)).join(',') + ender;
          return [fields.map(([text]) => text), offset];
        });
        const format = csv({ quotedNewlines: false });
        expect(allRecords(readSplits(format, Buffer.from(input), splitBytes, chunkBytes))).toEqual(
          expected,
        );
      }),
      { numRuns: caseCount(200) },
    );
  });
});
