// orc() tells a feature that it lacks from a corrupt file, and trusts no length or count.
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { orc } from '../../src/formats/index.ts';
import { ENCODING, FOOTER, STRIPE_FOOTER, TYPE } from '../../src/formats/orc/message.ts';
import { createSource, previewSources } from './support/preview.ts';
import { forgeOrc, KIND, orcFile, readRows, type Forgery } from './support/orc-files.ts';

const INT = { [TYPE.kind]: KIND.int };
const STRING = { [TYPE.kind]: KIND.string };
const listOf = (id: number) => ({ [TYPE.kind]: KIND.list, [TYPE.children]: id });
const withDictionary = (size: number) => ({
  [STRIPE_FOOTER.encodings]: [{ [ENCODING.kind]: 1, [ENCODING.dictionarySize]: size }],
});

function expectRefusal(file: Buffer, message: string, format = orc()): void {
  expect(() => readRows(format, file)).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_INPUT_READ',
      message: expect.stringContaining(message) as string,
    }),
  );
}

test.each([
  ['it is compressed with LZO', orcFile('hive-lzo')],
  ['its column "either" is a union', orcFile('hive-union')],
  ['it belongs to a transactional (ACID) table', orcFile('hive-acid')],
  ['it has encrypted columns', forgeOrc({ types: [INT], footer: { [FOOTER.encryption]: [{}] } })],
  [
    'its times are in the zone "Mars"',
    forgeOrc({
      types: [{ [TYPE.kind]: KIND.timestamp }],
      stripeFooter: { [STRIPE_FOOTER.zone]: 'Mars' },
    }),
  ],
])('refuses a valid file if %s', (problem, file) => {
  expectRefusal(file, `Cannot read f: ${problem}, which is not supported`);
});

test.each<[string, Forgery]>([
  ['its list of types is corrupt', { types: [listOf(0), INT] }],
  ['its stripes do not add up', { types: [INT], footer: { [FOOTER.rows]: 2 } }],
  ['a column ends before', { types: [STRING], streams: [['length', 'ffffffff7f']] }],
  ['an integer is too large', { types: [INT], streams: [['data', 'ffffffffff7f']] }],
  [
    'a string is not in its dictionary',
    {
      types: [STRING],
      streams: [['data', 'ff00']],
      stripeFooter: { [STRIPE_FOOTER.encodings]: [{ [ENCODING.kind]: 1 }] },
    },
  ],
])('refuses a corrupt file if %s', (problem, forgery) => {
  expectRefusal(forgeOrc(forgery), `f is not a valid ORC file: ${problem}`);
});

/** A run of 100 lengths of 4 MiB, and one of 100 lengths of a million. */
const [LARGE_STRINGS, LONG_LISTS] = ['610080808002', '6100c0843d'];

test.each<[string, Forgery]>([
  [
    'its schema exceeds the limit of 255 levels of nesting',
    { types: Array.from({ length: 300 }, (_, id) => listOf(id + 1)) },
  ],
  [
    'a string or a binary value exceeds the limit of 256 MiB',
    { types: [STRING], streams: [['length', 'ffffffffff07']] },
  ],
  [
    'a batch of strings exceeds the limit of 256 MiB',
    { types: [STRING], rows: 100, streams: [['length', LARGE_STRINGS]] },
  ],
  [
    'a dictionary exceeds the limit of 256 MiB',
    { types: [STRING], streams: [['length', LARGE_STRINGS]], stripeFooter: withDictionary(100) },
  ],
  [
    'a dictionary exceeds the limit of 33,554,432 values',
    { types: [STRING], stripeFooter: withDictionary(1e9) },
  ],
  [
    'a list or a map exceeds the limit of 20,000,000 items',
    { types: [listOf(1), INT], streams: [['length', 'ffffffff7f']] },
  ],
  [
    'a batch of lists or maps exceeds the limit of 33,554,432 values',
    { types: [listOf(1), INT], rows: 100, streams: [['length', LONG_LISTS]] },
  ],
])('refuses a file before it is decoded if %s', (problem, forgery) => {
  expect(() => readRows(orc(), forgeOrc(forgery))).toThrow(
    expect.objectContaining({ code: 'LISPING_E_LIMIT', message: `Cannot read f: ${problem}` }),
  );
});

test('a damaged file is shown, or is refused with an error about the file', async () => {
  const files = ['hive-types-0.11', 'hive-types-0.12', 'arrow-runs-0.12'].map(orcFile);
  const patch = fc.uint8Array({ minLength: 1, maxLength: 3 });
  const place = fc.noBias(fc.nat());
  const property = fc.asyncProperty(
    fc.constantFrom(...files),
    place,
    patch,
    async (file, at, changed) => {
      const bytes = Buffer.from(file);
      bytes.set(changed, 3 + (at % (file.length - 6)));
      await previewSources(createSource(bytes)).catch((error: { code?: string }) => {
        expect(error.code).toMatch(/^LISPING_E_(INPUT_READ|RECORD|LIMIT)$/);
      });
    },
  );
  await fc.assert(property, { numRuns: caseCount(600, { quick: 20 }), seed: 1 });
});

test('refuses an absurd number of rows, even if no column is read', () => {
  expectRefusal(
    forgeOrc({ types: [INT], rows: 1e15 }),
    'too short for its number of rows',
    orc({ columns: [] }),
  );
});

test('refuses a file that is cut anywhere', () => {
  const file = orcFile('hive-julian');
  for (let length = 1; length < file.length; length++)
    expectRefusal(file.subarray(0, length), 'f is not a valid ORC file');
});
