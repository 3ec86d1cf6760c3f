// Compares the scanner of JSON Lines with the general path. FC_RUNS sets the number of cases.
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { jsonLines, type Schema } from '../../src/formats/index.ts';
import { createJsonRowReader } from '../../src/formats/json/rows.ts';
import { createColumnMatcher } from '../../src/formats/schema/column-matcher.ts';
import { columnsOf } from '../../src/formats/schema/schema.ts';
import { nestedTables, recordingContext } from './support/nested-rows.ts';

const numRuns = caseCount(600, { quick: 25 });
const timeout = 300_000 + 20 * numRuns;

function readerOf(schema: Schema, { rejects = false, isRewrite = false } = {}) {
  return createJsonRowReader(
    createColumnMatcher(columnsOf('jsonLines', { schema }) ?? [], false),
    'f',
    { ...recordingContext([], rejects), isRewrite },
    () => {},
    { kind: 'ignore' },
  );
}

function linesOf(schema: Schema, rows: readonly object[]): string[] {
  const part = jsonLines({ schema }).openOutput();
  return rows.map((row) => String(part.format(row, undefined)).trimEnd());
}

/** Unlike `toEqual`, this also compares the order of properties. */
const shown = (value: unknown): string => inspect(value, { depth: null });

test('the scanner reads every line that Lisping writes', { timeout }, async () => {
  const property = fc.property(nestedTables, ({ schema, rows }) => {
    const reader = readerOf(schema);
    expect(shown(linesOf(schema, rows).map((line) => reader.scan(line, 0)))).toBe(shown(rows));
  });
  await fc.assert(property, { numRuns });
});

const TOKEN = /"(?:[^"\\]|\\.)*"|[\w.+-]+|./g;
const ODD_TOKENS =
  String.raw`0 -0 1 1.0 1.50 -0.0 01 1. .5 - 1e2 1E-2 1e999 16777217 2147483648 999999999999999
  9007199254740993 0.30000000000000004 1.00000000000000001 "7" "\ud800" "\u0061" "\x" "a" true null nul [] {} [1,]
  "2026-03-01T00:00:05.542353+01" ,"a":null, ,"x":{"y":[1,{}]}, , : [ ] { }`.split(/\s+/);

/** Each is a function that replaces a token or a character of a line, or inserts a character. */
const edits = fc.oneof(
  fc.tuple(fc.nat(), fc.constantFrom(...ODD_TOKENS)).map(([at, token]) => (line: string) => {
    const tokens: string[] = line.match(TOKEN) ?? [];
    return tokens.with(at % tokens.length, token).join('');
  }),
  fc
    .tuple(fc.nat(), fc.constantFrom('', ...Array.from(' \t\0"\\,0.e-}')), fc.nat(1))
    .map(([position, added, removed]) => (line: string) => {
      const at = position % (line.length + 1);
      return line.slice(0, at) + added + line.slice(at + removed);
    }),
);

test(
  'a line that the scanner accepts has the same row on the general path',
  { timeout },
  async () => {
    const modes = fc.record({ rejects: fc.boolean(), isRewrite: fc.boolean() });
    const seen = new Set<boolean>();
    const property = fc.property(nestedTables, fc.array(edits), modes, (table, damage, mode) => {
      const reader = readerOf(table.otherSchema, mode);
      const lines = linesOf(table.schema, table.rows);
      for (const line of [...lines, ...damage.flatMap((edit) => lines.map(edit))]) {
        const row = reader.scan(line, Infinity);
        seen.add(row === undefined);
        if (row !== undefined)
          expect(shown(row), line).toBe(shown(reader.read(JSON.parse(line), line, 0)));
      }
    });
    await fc.assert(property, { numRuns });
    expect(seen.size).toBe(2);
  },
);

test('the scanner skips any number of other properties, and declines one that is nested very deeply', () => {
  const reader = readerOf({ '': 'int' });
  for (let n = 0; n < 2000; n++)
    expect(reader.scan(` { "n${n}" : [{}], "": 1 } `, 0)).toEqual({ '': 1 });
  expect(reader.scan(`{"":1,"x":${'['.repeat(100_000)}`, 0)).toBeUndefined();
});
