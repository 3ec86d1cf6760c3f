// Checks what a task asks to have fetched, against what the real formats then read.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { feedParser, totalLength, type FileSlice, type InputFormat } from '@lisping/core';
import { hive, lines, orc, parquet } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import type { FileRef, OpenFile } from '../file-system.ts';
import { splitFiles } from '../input/read-split.ts';
import { streamedFile } from '../thread/streamed-file.ts';
import { contains } from './prefetcher.ts';
import { ReadAhead } from './read-ahead.ts';

const ORC = readFileSync(
  new URL('../../../../core/testdata/formats/orc/hive-sales-none.orc', import.meta.url),
);
const CONTEXT = {
  decode: (bytes: Uint8Array, start: number, end: number) =>
    Buffer.from(bytes.subarray(start, end)).toString(),
  count() {},
  warn() {},
};

/**
 * Reads the files a, b and c, which all have this content. `misses` names the file of each read
 * that was not predicted.
 */
function readCopies(format: InputFormat<unknown>, content: Buffer, budgetBytes: number) {
  const size = content.length;
  const slices = ['a', 'b', 'c'].map((path) => ({
    file: { path, location: path, size, version: '1' },
    range: { start: 0, length: size },
  }));
  const windows: (readonly FileSlice<FileRef>[])[] = [];
  const misses: string[] = [];
  const open: OpenFile = (file, opened) => {
    let rest = content;
    const request = (range: typeof opened): void => {
      if (!windows.at(-1)?.some((each) => contains(each, { file, range }))) misses.push(file.path);
      rest = content.subarray(range.start, range.start + range.length);
    };
    const take = (buffer: Uint8Array): number => {
      const count = rest.copy(buffer);
      rest = rest.subarray(count);
      return count;
    };
    return {
      ...streamedFile({ request, take, close() {} }, size, opened),
      prefetch: (wanted) => windows.push(wanted),
    };
  };
  const readAhead = new ReadAhead(slices, budgetBytes);
  for (const file of splitFiles({ format, open, slices, readAhead }))
    file.read((input) => feedParser(file.path, input, () => {}, CONTEXT));
  readAhead.close();
  const sizes = windows.map((window) => totalLength(window.map(({ range }) => range)));
  expect(Math.max(...sizes)).toBeLessThanOrEqual(budgetBytes);
  return { misses, windows: windows.map((window) => window.map(({ file }) => file.path).join('')) };
}

test.each([
  ['lines', lines(), Buffer.from('one\ntwo\n')],
  ['orc', orc(), ORC],
  ['hive', hive({ schema: { id: 'bigint?' } }), ORC],
])('%s() fetches small files whole, as many as fit the budget', (_, format, content) => {
  expect(readCopies(format, content, 4 * content.length)).toEqual({
    misses: [],
    windows: ['ab', 'bc', 'c', ''],
  });
});

test('predicts the stripes of ORC files that are too large to fetch whole', () => {
  // The first read of so short a file covers all of it, and so exceeds the budget.
  expect(readCopies(orc(), ORC, 2 * ORC.length - 2).misses).toEqual(['a', 'b', 'c']);
});

test.each([
  ['parquet', parquet({ schema: { id: 'int' } })],
  ['hive', hive({ schema: { id: 'int' } })],
])('%s() fetches the next footers and row groups of large files early', (_, format) => {
  const part = parquet({ schema: { id: 'int', padding: 'string' } }).openOutput();
  const groups = [1, 2, 3].map((id) => {
    part.format({ id, padding: randomBytes(30_000).toString('base64') }, undefined);
    return Buffer.from(part.buffer?.flush() ?? '');
  });
  const content = Buffer.concat([...groups, Buffer.from(part.footer?.() ?? '')]);
  const { misses, windows } = readCopies(format, content, 200_000);
  expect(misses).toEqual([]);
  // Three groups of the first file, and the footers of all files. hive() also reads their headers.
  expect(windows).toContain(format.name === 'hive' ? 'aaaaabbcc' : 'aaaabc');
});
