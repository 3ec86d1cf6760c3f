// Reads the ORC files of the tests, and builds files that no writer would.
import { readFileSync } from 'node:fs';
import type { InputFormat } from '@lisping/core';
import { PbfWriter } from 'pbf';
import {
  FOOTER,
  POSTSCRIPT,
  STREAM,
  STRIPE,
  STRIPE_FOOTER,
  TYPE,
} from '../../../src/formats/orc/message.ts';
import { allRecords, readSplits } from './read-splits.ts';

export const orcFile = (name: string): Buffer =>
  readFileSync(new URL(`../../../testdata/formats/orc/${name}.orc`, import.meta.url));

export function readRows<R>(format: InputFormat<R>, bytes: Uint8Array): R[] {
  return allRecords(readSplits(format, bytes, 1e9, 1)).map(([row]) => row);
}

/** A message of Protocol Buffers, by field number. */
interface Fields {
  readonly [field: number]: number | string | readonly (string | Fields)[];
}

function encode(fields: Fields): Uint8Array {
  const writer = new PbfWriter();
  for (const field of Object.keys(fields).map(Number)) {
    const value = fields[field]!;
    if (typeof value === 'number') writer.writeVarintField(field, value);
    else if (typeof value === 'string') writer.writeStringField(field, value);
    else
      for (const item of value)
        writer.writeBytesField(field, typeof item === 'string' ? Buffer.from(item) : encode(item));
  }
  return writer.finish();
}

export const KIND = { int: 3, string: 7, timestamp: 9, list: 10, struct: 12, decimal: 14 };
const STREAM_KIND = { present: 0, data: 1, length: 2, secondary: 5 };

export interface Forgery {
  readonly types: readonly Fields[];
  readonly rows?: number;
  /**
   * The streams of the first type, in hexadecimal. Integers have version 1 of the run-length
   * encoding.
   */
  readonly streams?: readonly (readonly [keyof typeof STREAM_KIND, string])[];
  readonly stripeFooter?: Fields;
  readonly footer?: Fields;
}

/** Builds an uncompressed file with one stripe. */
export function forgeOrc({ types, rows = 1, streams = [], ...more }: Forgery): Buffer {
  const data = Buffer.from(streams.map(([, hex]) => hex).join(''), 'hex');
  const stripeFooter = encode({
    [STRIPE_FOOTER.streams]: streams.map(([kind, hex]) => ({
      [STREAM.kind]: STREAM_KIND[kind],
      [STREAM.length]: hex.length / 2,
    })),
    [STRIPE_FOOTER.encodings]: types.map(() => ({})),
    ...more.stripeFooter,
  });
  const stripe = {
    [STRIPE.start]: 3,
    [STRIPE.dataLength]: data.length,
    [STRIPE.footerLength]: stripeFooter.length,
    [STRIPE.rows]: rows,
  };
  const footer = { [FOOTER.stripes]: [stripe], [FOOTER.types]: types, ...more.footer };
  return assembleFile([data, stripeFooter], encode(footer));
}

function assembleFile(stripes: readonly Uint8Array[], footer: Uint8Array): Buffer {
  const postscript = encode({
    [POSTSCRIPT.footerLength]: footer.length,
    [POSTSCRIPT.magic]: 'ORC',
  });
  const tail = [footer, postscript, Buffer.of(postscript.length)];
  return Buffer.concat([Buffer.from('ORC'), ...stripes, ...tail]);
}

/**
 * Builds a file with a stripe for each row. Integers must be from 0 to 63, and strings shorter than
 * 128 bytes.
 */
export function writeOrc(
  columns: Readonly<Record<string, 'int' | 'string'>>,
  rows: readonly (readonly (string | number | null)[])[],
): Buffer {
  const names = Object.keys(columns);
  const root = {
    [TYPE.kind]: KIND.struct,
    [TYPE.children]: String.fromCharCode(...names.map((_, at) => at + 1)), // packed integers
    [TYPE.fieldNames]: names,
  };
  const types = [root, ...Object.values(columns).map((type) => ({ [TYPE.kind]: KIND[type] }))];
  const written: Uint8Array[] = [];
  const stripes = rows.map((row) => {
    const streams = row.flatMap((value, at) =>
      encodeValue(value).map(([kind, bytes]) => ({ kind, bytes, column: at + 1 })),
    );
    const data = Buffer.concat(streams.map(({ bytes }) => bytes));
    const footer = encode({
      [STRIPE_FOOTER.streams]: streams.map(({ kind, bytes, column }) => ({
        [STREAM.kind]: kind,
        [STREAM.column]: column,
        [STREAM.length]: bytes.length,
      })),
      [STRIPE_FOOTER.encodings]: types.map(() => ({})),
    });
    const start = 'ORC'.length + Buffer.concat(written).length;
    written.push(data, footer);
    return {
      [STRIPE.start]: start,
      [STRIPE.dataLength]: data.length,
      [STRIPE.footerLength]: footer.length,
      [STRIPE.rows]: 1,
    };
  });
  return assembleFile(written, encode({ [FOOTER.stripes]: stripes, [FOOTER.types]: types }));
}

/** Returns the streams of a column with one value. */
function encodeValue(value: string | number | null): [kind: number, bytes: Buffer][] {
  const runOfOne = (byte: number): Buffer => Buffer.of(0xff, byte);
  if (value === null) return [[STREAM_KIND.present, runOfOne(0)]];
  if (typeof value === 'number') return [[STREAM_KIND.data, runOfOne(2 * value)]];
  return [
    [STREAM_KIND.data, Buffer.from(value)],
    [STREAM_KIND.length, runOfOne(Buffer.byteLength(value))],
  ];
}
