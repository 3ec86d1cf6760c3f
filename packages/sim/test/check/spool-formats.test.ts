// The reversed run of `check` writes its records to temporary files. If the encoding refuses a
// record of a built-in format, only the first few thousand rows of that format are compared.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cloneValue, feedParser, type FormatContext, type InputFormat } from '@lisping/core';
import * as formats from '@lisping/core/formats';
import { expect, onTestFinished, test } from 'vitest';
import { createSource, previewSources } from '../../../core/test/formats/support/preview.ts';
import { readSplits } from '../../../core/test/formats/support/read-splits.ts';
import { SCHEMA_FORMATS, type Content } from '../../../core/test/formats/support/schema-formats.ts';
import { Spool } from '../../src/check/engine/spool.ts';

const { avro, bytes, csv, json, jsonLines, keyValue, lines, orc, parquet } = formats;
const { sequenceFile, wholeFiles } = formats;

type Case = readonly [name: string, format: InputFormat<unknown>, content: string | Uint8Array];

const CONTEXT: FormatContext = { decode: () => '', count() {}, warn() {} };
const SALES: Content = {
  columns: { id: 'int', shop: 'string' },
  rows: Array.from({ length: 9 }, (_, id) => [id, id % 3 === 2 ? null : `é${id}`]),
};
const TEXT = 'id,shop\n1,é\n\n2,"a\tb"\n';
const OBJECTS = [
  '{"b":1,"a":[null,-0,1e-7,{"__proto__":{"c":"\\ud83d"}}],"2":{},"1":[]}',
  '{"a":{"b":{"c":{"d":{"e":{"f":{"g":{"h":{"i":{"j":true}}}}}}}}}}',
  'null',
  '"text"',
];
const ALL_TYPES = {
  big: 'bigint',
  price: 'decimal(9,2)',
  day: 'day',
  at: 'timestamp',
  local: 'datetime',
  tags: ['string?'],
  counts: formats.mapOf('string', 'int'),
  any: 'json',
} as const;
const ROW_OF_ALL_TYPES =
  '{"big":"9007199254740993","price":"1.50","day":"2026-03-02","at":"2026-03-02T08:00:00Z","local":"2026-03-02T08:00:00","tags":["a",null],"counts":{"x":1},"any":{"a":[1]}}';

const load = (path: string): Buffer =>
  readFileSync(new URL(`../../../core/testdata/formats/${path}`, import.meta.url));

/** Returns the case of a file that another tool wrote, with the schema that `head` suggests. */
async function withOwnSchema(
  create: (options: { schema: formats.Schema }) => InputFormat<unknown>,
  path: string,
) {
  const content = load(path);
  const { options } = await previewSources(createSource(content));
  return [path, create({ ...options, schema: options.schema ?? {} }), content] satisfies Case;
}

const CASES: readonly Case[] = [
  ...Object.entries(SCHEMA_FORMATS).map(([name, { create, write }]): Case => [
    `${name} with a schema`,
    create({ schema: { id: 'int', shop: 'string?' } }, ['id', 'shop']),
    write(SALES),
  ]),
  ['csv with a header', csv({ header: true }), TEXT],
  ['csv with short rows', csv({ header: true, relaxColumnCount: true }), 'a,b\n1\n1,2,3\n'],
  ['csv with an optional column', csv({ header: true, optional: ['c'] }), TEXT],
  ['csv with named columns', csv({ columns: ['a', 'b'] }), TEXT],
  ['csv as arrays', csv(), TEXT],
  ['jsonLines', jsonLines(), OBJECTS.join('\n')],
  ['jsonLines with all types', jsonLines({ schema: ALL_TYPES }), ROW_OF_ALL_TYPES],
  ['json', json(), `[${OBJECTS.join()}]`],
  ['lines', lines(), TEXT],
  ['bytes', bytes(), TEXT],
  ['keyValue', keyValue(), TEXT],
  ['wholeFiles', wholeFiles(), TEXT],
  ['wholeFiles as bytes', wholeFiles({ bytes: true }), TEXT],
  ...['byte-boolean', 'bytes-null', 'short-float', 'words-none', 'vint-vlong'].map((name): Case => [
    `${name}.seq`,
    sequenceFile(),
    load(`sequence-file/${name}.seq`),
  ]),
  await withOwnSchema(parquet, 'hive/flat.parquet'),
  await withOwnSchema(parquet, 'hive/nested.parquet'),
  await withOwnSchema(orc, 'hive/nested.orc'),
  await withOwnSchema(orc, 'orc/arrow-times.orc'),
  await withOwnSchema(avro, 'avro/types.avro'),
];

test.each(CASES)('the files of a spool keep the records of %s', (_, format, content) => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-spool-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const spool = new Spool(directory, formats.createRowCodec(), 0);
  const emitted: unknown[] = [];
  // A reader may change a record once `emit` has returned, so the spool gets it in the call.
  const spooling: typeof format = {
    ...format,
    open: (split, _emit, context) =>
      format.open(
        split,
        (record, offset) => {
          spool.add(record, offset, { path: 'f', base: undefined });
          emitted.push(cloneValue(record));
        },
        context,
      ),
  };
  readSplits(spooling, Buffer.from(content), Infinity, 4095);
  spool.flush();

  const decoded: unknown[] = [];
  for (const file of spool.read({ start: 0, end: spool.length }, 'forward'))
    file.read((input) => feedParser('f', input, (record) => decoded.push(record), CONTEXT));
  expect(emitted).not.toEqual([]);
  expect(decoded).toStrictEqual(emitted);
  const namesOf = (record: unknown) => Object.keys(Object(record) as object);
  expect(decoded.map(namesOf)).toEqual(emitted.map(namesOf));
});
