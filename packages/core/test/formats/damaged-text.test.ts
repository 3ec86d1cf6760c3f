// Damaged text gives records or a listed error, and never an error of a parser's own code.
import { isLispingError, type InputFormat } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { csv, hive, json, jsonLines } from '../../src/formats/index.ts';
import { createSource, previewSources } from './support/preview.ts';
import { readSplits } from './support/read-splits.ts';

const FLAT = { id: 'bigint', price: 'decimal(9,2)?', at: 'timestamp?', note: 'string?' } as const;
const NESTED = { ...FLAT, tags: ['int'], counts: ['map', 'string', 'number'] } as const;
const CSV =
  'id,price,at,note\r\n1,2.50,2026-03-01T10:00:00Z,"a,""b""\nc"\r\n2,,,é\\n\r\n#x\r\nTotal,2.50,,\r\n';
const ROW =
  '{"id":1,"price":2.5,"at":"2026-03-01 10:00:00Z","note":"\\u00e9","tags":[1,2],"counts":{"a":1e3}}';
const HIVE = '1\x012.50\x012026-03-01 10:00:00\x01\\N\x011\x022\x01a\x031.5\x02b\x032\n'.repeat(2);

const CSV_DIALECTS = [
  {},
  { quotedNewlines: false },
  { trim: true, relaxQuotes: true, comment: '#' },
  { escape: '\\', malformed: 'skip', footerLines: 1 },
  { quote: false, escape: '\\', malformed: 'skip' },
  { encoding: 'latin1', relaxColumnCount: true, skipLines: 1 },
] as const;

const FILES: [name: string, text: string, formats: InputFormat<unknown>[]][] = [
  [
    'CSV',
    CSV,
    CSV_DIALECTS.flatMap((options) => [
      csv(options),
      csv({ ...options, header: true, schema: FLAT }),
    ]),
  ],
  [
    'JSON Lines',
    `${ROW}\n${ROW}\n`,
    [
      jsonLines(),
      jsonLines({ schema: NESTED }),
      jsonLines({ schema: { tags: 'json' }, malformed: 'skip' }),
    ],
  ],
  ['JSON', `[${ROW},\n${ROW}]`, [json(), json({ schema: NESTED, unknown: 'fail' })]],
  ["Hive's text", HIVE, [hive({ schema: NESTED })]],
];

const INSERTS = [
  ...'"\\,\n\r{}[]:-+.e0 #\0\x01\x02\xff\xc3'.split(''),
  '\xef\xbb\xbf',
  '\\u',
  '\\ud800',
  '1e999',
  'null',
  '__proto__',
];

/** Each edit replaces a range of the file with some repetitions of a token. */
function damaged(text: string): fc.Arbitrary<Buffer> {
  const original = Buffer.from(text).toString('latin1');
  const edit = fc.tuple(
    fc.nat(original.length),
    fc.constantFrom(0, 0, 1, 1, 3, 1000),
    fc.constantFrom(...INSERTS),
    fc.constantFrom(0, 1, 1, 1, 2, 400),
  );
  return fc.array(edit, { minLength: 1, maxLength: 4 }).map((edits) => {
    let result = original;
    for (const [at, removed, token, times] of edits)
      result = result.slice(0, at) + token.repeat(times) + result.slice(at + removed);
    return Buffer.from(result, 'latin1');
  });
}

async function expectListedOutcome(read: () => unknown): Promise<void> {
  try {
    await read();
  } catch (error) {
    if (!isLispingError(error)) throw error;
    expect(error.code).not.toBe('LISPING_E_INTERNAL');
  }
}

test.each(FILES)('a reader of %s survives any damage', async (_, text, formats) => {
  const sizes = fc.constantFrom(7, 64, 4096);
  const property = fc.asyncProperty(
    damaged(text),
    fc.constantFrom(...formats),
    sizes,
    sizes,
    (bytes, format, split, chunk) =>
      expectListedOutcome(() => readSplits(format, bytes, 8 * split, chunk)),
  );
  await fc.assert(property, { numRuns: caseCount(1000, { quick: 50, ci: 300 }) });
});

test.each(FILES)('`head` of %s survives any damage', async (_, text) => {
  const property = fc.asyncProperty(damaged(text), (bytes) =>
    expectListedOutcome(() => previewSources(createSource(bytes))),
  );
  await fc.assert(property, { numRuns: caseCount(200, { quick: 10, ci: 65 }) });
});
