// A JSON field that allows null and seems to have a new name, and files that only look alike.
import { gzipSync } from 'node:zlib';
import { json, jsonLines, nullable, read, run, tryRead } from 'lisping';
import { expect, test } from 'vitest';
import { createInput, type Files } from '../support/input-files.ts';

const schema = {
  temp: 'number?',
  order: nullable({ discount: 'decimal(4,2)?', id: 'int?' }),
} as const;
const format = jsonLines({ schema, optional: ['order', 'order.id'] });
const rows = read('in', format);
const RENAMED = '{"temperature":3}\n';
const KEPT = '{"temp":3}\n';
/** Its lines fill the first MiB of a file. */
const LONG = `{"temperature":3,"note":"${'x'.repeat(100_000)}"}\n`.repeat(11);

/** Runs a program with one split per file, and with many. */
async function outcomes(program: Parameters<typeof run>[0], files: Files): Promise<string[]> {
  createInput(files);
  const results: string[] = [];
  for (const splitBytes of [2 ** 30, files['long'] === undefined ? 10 : 300_000]) {
    const running = run(program, { input: 'in', output: `out-${splitBytes}`, splitBytes });
    results.push(await running.then(() => 'passed', String));
  }
  return results;
}

// prettier-ignore
test.each<[string, Parameters<typeof run>[0], Files, string]>([
  ['a longer name', rows, { a: `{}\n${RENAMED}` }, '"temp", so it is null there, but some have "temperature"'],
  ['a new name in one of two files', rows, { a: KEPT, b: RENAMED }, 'b has "temp"'],
  ['a large file', rows, { long: LONG + RENAMED }, 'long has "temp"'],
  ['a compressed file', rows, { 'a.gz': gzipSync(RENAMED) }, 'a.gz has "temp"'],
  ['a nested field', rows, { a: `${KEPT}{"temp":1,"order":{"discount_pct":1.5}}\n` }, 'has "order.discount"'],
  ['json()', read('in', json({ schema })), { a: `[${RENAMED}]` }, 'has "temp"'],
  ['tryRead()', tryRead('in', format).rows, { a: RENAMED }, 'has "temp"'],
])('stops at %s', async (_, program, files, message) => {
  const stopped: unknown = expect.stringContaining(message);
  expect(await outcomes(program, files)).toEqual([stopped, stopped]);
});

// prettier-ignore
test.each<[string, Parameters<typeof run>[0], Files]>([
  ['a field that only a late record has', rows, { long: LONG + KEPT }],
  ['a field that another file has beside the similar one', rows, { a: RENAMED, b: RENAMED + KEPT }],
  ['a detail of another field', read('in', jsonLines({ schema: { temp_error: 'int?', temp2: 'int?' } })), { a: KEPT }],
  ['values of another type', rows, { a: `${RENAMED}{"temperature":"warm"}\n` }],
  ['only null values', rows, { a: '{"temperature":null}\n' }],
  ['an unrelated name', rows, { a: '{"wind":3}\n' }],
  ['a declared name', read('in', jsonLines({ schema: { temp: 'int?', temperature: 'int' } })).select('temp'), { a: RENAMED }],
  ['an optional field', read('in', jsonLines({ schema, optional: ['temp'] })), { a: RENAMED }],
  ['an unused field', rows.select('order'), { a: RENAMED }],
])('passes %s', async (_, program, files) => {
  expect(await outcomes(program, files)).toEqual(['passed', 'passed']);
});
