// Tests json(): where its records start and end, and that damage never goes unnoticed.
import { json as jsonCodec, parseJson, type InputFormat } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { json } from '../../src/formats/index.ts';
import { allRecords, readSplits, type OffsetRecord } from './support/read-splits.ts';

const schema = { id: 'int' } as const;

function read(
  format: InputFormat<unknown>,
  file: string | Buffer,
  chunkBytes = 1,
): OffsetRecord<unknown>[] {
  return allRecords(readSplits(format, Buffer.from(file), 4, chunkBytes));
}

function readValues(...args: Parameters<typeof read>): unknown[] {
  return read(...args).map(([value]) => value);
}

/**
 * The model. A document is the longest prefix that `JSON.parse` accepts. Returns null for an
 * invalid file.
 */
function parseDocuments(text: string): unknown[] | null {
  if (/^[ \t\r\n]*$/.test(text)) return [];
  for (let end = text.length; end > 0; end--) {
    const value = parseJson(text.slice(0, end));
    if (value === undefined) continue;
    const cutsWord = /^\w[\w-]/.test(text.slice(end - 1));
    const rest = cutsWord ? null : parseDocuments(text.slice(end));
    return rest && [value].flat().concat(rest);
  }
  return null;
}

const character = fc.constantFrom(...'"\\[]{},: \n1aé€'.split(''));
const string = fc.string({ unit: character, maxLength: 4 });
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.oneof(string, fc.constantFrom(null, true, 0, -1.5, 12)),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(string, tie('value'), { maxKeys: 2 }),
  ),
}));
const space = fc.constantFrom('', ' ', '\t', '\r\n');
const documents = fc
  .array(fc.tuple(value, space, space), { maxLength: 3 })
  .map((all) =>
    all.map(([each, indent, gap]) => JSON.stringify(each, null, indent) + gap).join(''),
  );
const damaged = fc
  .tuple(
    documents,
    fc.nat(),
    fc.constantFrom(0, 1, Infinity),
    fc.string({ unit: character, maxLength: 1 }),
  )
  .map(([text, position, removed, inserted]) => {
    const at = position % (text.length + 1);
    return text.slice(0, at) + inserted + text.slice(at + removed);
  });

test('agrees with JSON.parse on intact and damaged documents, in chunks of any size', async () => {
  const format = json({ malformed: 'skip' });
  await fc.assert(
    fc.property(
      fc.oneof(documents, damaged),
      fc.integer({ min: 1, max: 40 }),
      (text, chunkBytes) => {
        const expected = parseDocuments(text);
        if (expected === null)
          expect(() => read(format, text, chunkBytes)).toThrow(
            /^Invalid JSON in f:\d+ at byte \d+/,
          );
        else expect(readValues(format, text, chunkBytes)).toEqual(expected);
      },
    ),
    { numRuns: 100 },
  );
});

test.each([
  ['', []],
  ['\uFEFF [ ]\n', []],
  ['[1,[2]][3]{}', [1, [2], 3, {}]],
  ['1"a"null[2]34', [1, 'a', null, 2, 34]],
])('%j has the records %j', (text, values) => {
  expect(readValues(json(), text)).toEqual(values);
});

test('the offset of a record is that of its first byte', () => {
  expect(read(json(), '\uFEFF["é",\n {}]').map(([, offset]) => offset)).toEqual([4, 11]);
});

test.each([
  ['latin1', '["é"]'],
  ['utf16le', '\uFEFF["é"]'],
] as const)('reads %s', (encoding, text) => {
  expect(readValues(json({ encoding }), Buffer.from(text, encoding))).toEqual(['é']);
});

test.each([
  ['[1,\n]', 'f:2 at byte 4: expected a value, got "]"'],
  ['[{\n}\r\n{}]', 'f:3 at byte 6: expected "," or "]" after an item'],
  ['[1,\n2', 'f:2 at byte 5: the file ends before the "]" of its array'],
  ['[\n{"a', 'f:2 at byte 2: the file ends with an unclosed string'],
  ['{"id":1\n{"id":2}', 'f:1 at byte 0: the file ends with an unclosed bracket'],
  ['[{"id:1},{"id":2},{"id:3}]', 'f:1 at byte 1'],
  ['[]\nend', 'f:2 at byte 3'],
  ['[\u00A0]', 'f:1 at byte 1'],
  ['truefalse', 'f:1 at byte 0'],
])('%j is never skipped, and fails in %s', (text, place) => {
  expect(() => read(json({ schema, malformed: 'skip' }), text)).toThrow(`Invalid JSON in ${place}`);
});

test('a record that does not fit is located, and can be skipped', () => {
  const text = '[{\n"id": 1\n},\n{"id": "a"}, 7, {"id": 2}]';
  expect(() => read(json({ schema }), text)).toThrow('in f:4 at byte 14');
  expect(readValues(json({ schema, malformed: 'skip' }), text)).toEqual([{ id: 1 }, { id: 2 }]);
});

test("a 'json' column has all digits and no line breaks", () => {
  const text = '[{"v": {\r\n"a": [1.10,\n9007199254740993]}}]';
  expect(readValues(json({ schema: { v: 'json' } }), text)).toEqual([
    { v: '{"a":[1.10,9007199254740993]}' },
  ]);
});

test("unknown: 'fail' refuses a field that the schema lacks", () => {
  const text = '[{"id":1},\n{"id":2,\n"late":3}]';
  expect(() => read(json({ schema, unknown: 'fail' }), text)).toThrow(/"late".* in f:2 at byte 11/);
});

test('is also the built-in codec', () => {
  expect(json()).toMatchObject(jsonCodec());
});

test('rounds no integer', () => {
  const text = '[\n9007199254740993]';
  expect(() => read(json(), text)).toThrow('Inexact integer in f:2 at byte 2');
  expect(readValues(json({ bigints: 'string' }), text)).toEqual(['9007199254740993']);
});

test('warns about a column that no record has', () => {
  const [split] = readSplits(json({ schema: { id: 'int?' } }), Buffer.from('[{"a":1}]'), 99, 99);
  expect(split?.warnings).toEqual([expect.stringContaining('f has no column "id"')]);
});
