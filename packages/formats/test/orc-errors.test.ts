// orc() tells a feature that it lacks from a corrupt file, and trusts no length or count.
import { expect, test } from 'vitest';
import { orc } from '../src/index.ts';
import { ENCODING, FOOTER, STRIPE_FOOTER, TYPE } from '../src/orc/message.ts';
import { forgeOrc, KIND, orcFile, readRows, type Forgery } from './support/orc-files.ts';

const INT = { [TYPE.kind]: KIND.int };
const STRING = { [TYPE.kind]: KIND.string };
const listOf = (id: number) => ({ [TYPE.kind]: KIND.list, [TYPE.children]: id });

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
  ['its types are nested more', { types: Array.from({ length: 300 }, (_, id) => listOf(id + 1)) }],
  ['its stripes do not add up', { types: [INT], footer: { [FOOTER.rows]: 2 } }],
  ['a column ends before', { types: [STRING], streams: [['length', 'ffffffff7f']] }],
  ['a string or a list is too long', { types: [STRING], streams: [['length', 'ffffffffff07']] }],
  ['a list or a map is too long', { types: [listOf(1), INT], streams: [['length', 'ffffffff7f']] }],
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
