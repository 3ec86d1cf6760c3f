import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findDifferingLines, type OutputFile } from './output-difference.ts';

let directory: string;
beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), 'lisping-outputs-'))));
afterAll(() => rmSync(directory, { recursive: true }));

/** Writes the lines to two parts, each with a header. */
function write(name: string, lines: readonly string[]): OutputFile[] {
  return [lines.slice(0, 3), lines.slice(3)].map((own, part) => {
    const path = join(directory, `${name}-${part}`);
    const text = [`header of ${name}`, ...own].map((line) => `${line}\n`).join('');
    writeFileSync(path, text);
    return { path, size: Buffer.byteLength(text), headerLines: 1, prefix: '' };
  });
}

const SMALL_WINDOW = { lines: 3, characters: 1000 };

function differ(left: readonly string[], right: readonly string[], window?: typeof SMALL_WINDOW) {
  const found = findDifferingLines(write('left', left), write('right', right), window);
  return found && found.map(({ lines }) => lines);
}

function surplusOf(lines: readonly string[], others: readonly string[]): string[] {
  const rest = [...lines];
  for (const other of others) if (rest.includes(other)) rest.splice(rest.indexOf(other), 1);
  return rest.sort().slice(0, 8);
}

test('finds the first lines that only one output has, however few fit in memory', async () => {
  const lines = fc.array(fc.stringMatching(/^[aé語]{0,3}$/), { maxLength: 30, size: 'max' });
  await fc.assert(
    fc.property(lines, lines, lines, (common, ofLeft, ofRight) => {
      const left = [...common, ...ofLeft];
      const right = [...ofRight, ...common.toReversed()];
      const expected = [surplusOf(left, right), surplusOf(right, left)];
      expect(differ(left, right, SMALL_WINDOW)).toEqual(
        expected.flat().length === 0 ? null : expected,
      );
    }),
    { numRuns: caseCount(300, { quick: 30 }) },
  );
});

test('counts the differing lines that it does not return', () => {
  const side = (name: string, length: number) =>
    write(
      name,
      Array.from({ length }, (_, at) => `${at} ${name}`),
    );
  expect(findDifferingLines(side('left', 3000), side('right', 2000))).toMatchObject([
    { omitted: 2992 },
    { omitted: 1992 },
  ]);
});

test('compares lines that are longer than a chunk of the file', () => {
  const long = '語'.repeat(200_000);
  expect(differ(['a', long], [long, 'a'])).toBeNull();
  expect(differ([`${long}1`], [`${long}2`])).toEqual([[`${long}1`], [`${long}2`]]);
});
