// Every format that takes a schema, with a writer of small files. contract.test.ts runs on each
// entry.
import type { InputFormat, OutputFormat } from '@lisping/core';
import { PbfWriter } from 'pbf';
import { parquetFile } from '../../dataset/support/parquet-file.ts';
import { avro, csv, hive, json, jsonLines, orc, parquet } from '../../../src/formats/index.ts';
import type { MalformedOption } from '../../../src/formats/malformed.ts';
import type { SchemaOptions } from '../../../src/formats/schema/schema.ts';
import { writeOrc } from './orc-files.ts';

/**
 * The content of a file. Any value may be null. A string has 1 to 30 characters, and no space,
 * quote or comma.
 */
export interface Content {
  readonly columns: Readonly<Record<string, 'int' | 'string'>>;
  /** The values of each row, in the order of `columns`. */
  readonly rows: readonly (readonly (string | number | null)[])[];
}

export type Options = SchemaOptions & MalformedOption;

interface SchemaFormat {
  /**
   * Passes all `options` to the format. `names` are the columns of the file, for a format whose
   * options list them.
   */
  readonly create: (
    options: Options,
    names: readonly string[],
  ) => InputFormat<unknown> & Partial<OutputFormat<never>>;
  /**
   * Returns a file. If the format has blocks, each should have only a few rows, so that the file
   * can be split.
   */
  readonly write: (content: Content) => string | Uint8Array;
  /**
   * True if the schema gives the positions of the columns. A file then has exactly those that its
   * path lacks.
   */
  readonly isPositional?: true;
}

/** Each key starts with the name under which the format is exported. */
export const SCHEMA_FORMATS: Readonly<Record<string, SchemaFormat>> = {
  csv: { create: (options) => csv({ ...options, header: true }), write: writeCsv },
  'csv by line': {
    create(options) {
      const format = csv({ ...options, header: true, quotedNewlines: false });
      Reflect.deleteProperty(format, 'openOutput'); // `quotedNewlines` applies only to input
      return format;
    },
    write: writeCsv,
  },
  'csv without a header': {
    create: (options) => csv({ ...options, header: false }),
    write: ({ rows }) => writeDelimited(rows, ',', ''),
    isPositional: true,
  },
  jsonLines: {
    create: (options) => jsonLines(options),
    write: (content) =>
      toObjects(content)
        .map((row) => `${JSON.stringify(row)}\n`)
        .join(''),
  },
  json: {
    create: (options) => json(options),
    write: (content) => JSON.stringify(toObjects(content)),
  },
  parquet: { create: (options) => parquet(options), write: writeParquet },
  orc: { create: (options) => orc(options), write: ({ columns, rows }) => writeOrc(columns, rows) },
  avro: { create: (options) => avro(options), write: writeAvro },
  'hive on ORC': {
    create: (options) => hive(options),
    write: ({ columns, rows }) => writeOrc(columns, rows),
  },
  'hive on text': {
    create: (options) => hive(options),
    write: ({ rows }) => writeDelimited(rows, '\x01', '\\N'),
    isPositional: true,
  },
};

export function toObjects({ columns, rows }: Content): Record<string, unknown>[] {
  const names = Object.keys(columns);
  return rows.map((row) => Object.fromEntries(names.map((name, at) => [name, row[at]])));
}

function writeDelimited(rows: Content['rows'], delimiter: string, nullText: string): string {
  return rows.map((row) => `${row.map((value) => value ?? nullText).join(delimiter)}\n`).join('');
}

function writeCsv({ columns, rows }: Content): string {
  return writeDelimited([Object.keys(columns), ...rows], ',', '');
}

function writeParquet(content: Content): Uint8Array {
  const layout = { groupRows: 4, pageBytes: 1000, inDictionary: [] };
  return parquetFile(toObjects(content), content.columns, layout).bytes;
}

/** Writes a block for each row. */
function writeAvro({ columns, rows }: Content): Uint8Array {
  const fields = Object.entries(columns).map(([name, type]) => ({ name, type: ['null', type] }));
  const schema = JSON.stringify({ type: 'record', name: 'row', fields });
  const marker = Buffer.from('the sync marker.');
  const header = [Buffer.from('Obj\x01'), ...[1, 'avro.schema', schema, 0].map(encodeAvro), marker];
  const blocks = rows.flatMap((row) => {
    const unions = row.flatMap((value) => (value === null ? [0] : [1, value]));
    const record = Buffer.concat(unions.map(encodeAvro));
    return [encodeAvro(1), encodeAvro(record.length), record, marker];
  });
  return Buffer.concat([...header, ...blocks]);
}

function encodeAvro(value: string | number): Uint8Array {
  if (typeof value === 'string')
    return Buffer.concat([encodeAvro(Buffer.byteLength(value)), Buffer.from(value)]);
  const writer = new PbfWriter(); // Avro's integers are the signed varints of Protocol Buffers
  writer.writeSVarint(value);
  return writer.finish();
}
