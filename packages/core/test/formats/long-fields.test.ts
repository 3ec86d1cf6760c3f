// Fields of a million characters are read or refused in linear time.
import { decimal, type InputFormat } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { csv, hive, jsonLines, type Schema } from '../../src/formats/index.ts';
import { createSource, previewSources } from './support/preview.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const DIGITS = '7'.repeat(1_000_000);
const ZEROS = '0'.repeat(1_000_000);
const TOO_LONG = 'Column "a" exceeds the limit of 10,000 digits';

function read(format: InputFormat<unknown>, text: string, path = 'f'): unknown[] {
  const splits = readSplits(format, Buffer.from(`${text}\n`), 1e9, 65_536, { path });
  return allRecords(splits).map(([row]) => row);
}

describe.each<[string, (schema: Schema, text: string) => unknown[]]>([
  ['CSV', (schema, text) => read(csv({ schema }), text)],
  ['JSON', (schema, text) => read(jsonLines({ schema }), `{"a":${text}}`)],
  ["Hive's text", (schema, text) => read(hive({ schema }), text)],
  ['a partition name', (schema, text) => read(jsonLines({ schema }), '{}', `a=${text}/f`)],
])('%s', (_, readField) => {
  test.each(['bigint?', 'decimal(15,2)?'] as const)('refuses too many digits as a %s', (a) => {
    expect(() => readField({ a }, DIGITS)).toThrow(TOO_LONG);
  });

  test('does not count trailing zeros', () => {
    expect(readField({ a: 'decimal(15,2)' }, `1.${ZEROS}`)).toEqual([{ a: decimal(1) }]);
  });
});

test('a bigint does not count leading zeros', () => {
  expect(read(csv({ schema: { a: 'bigint' } }), `${ZEROS}5`)).toEqual([{ a: 5n }]);
});

test('a number may have a fraction of any length', () => {
  expect(read(csv({ schema: { a: 'number' } }), `0.${DIGITS}`)).toEqual([{ a: 7 / 9 }]);
});

test('head takes a number with too many digits for text', async () => {
  const { options } = await previewSources(createSource(`a,b\n${DIGITS.slice(0, 10_001)},1\n`));
  expect(options.schema).toEqual({ a: 'string', b: 'int' });
});
