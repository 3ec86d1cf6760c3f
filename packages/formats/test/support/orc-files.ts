// Reads the ORC files of the tests, and builds files that no writer would.
import { readFileSync } from 'node:fs';
import type { InputFormat } from '@lisping/core';
import { PbfWriter } from 'pbf';
import { FOOTER, POSTSCRIPT, STREAM, STRIPE, STRIPE_FOOTER } from '../../src/orc/message.ts';
import { allRecords, readSplits } from './read-splits.ts';

export const orcFile = (name: string): Buffer =>
  readFileSync(new URL(`../../testdata/orc/${name}.orc`, import.meta.url));

export function readRows<R>(format: InputFormat<R>, bytes: Uint8Array): R[] {
  return allRecords(readSplits(format, bytes, 1e9, 1)).map(([row]) => row);
}

/** A message of Protocol Buffers, by field number. */
interface Fields {
  readonly [field: number]: number | string | readonly Fields[];
}

function encode(fields: Fields): Uint8Array {
  const writer = new PbfWriter();
  for (const field of Object.keys(fields).map(Number)) {
    const value = fields[field]!;
    if (typeof value === 'number') writer.writeVarintField(field, value);
    else if (typeof value === 'string') writer.writeStringField(field, value);
    else for (const message of value) writer.writeBytesField(field, encode(message));
  }
  return writer.finish();
}

export const KIND = { int: 3, string: 7, timestamp: 9, list: 10, decimal: 14 };
const STREAM_KIND = { data: 1, length: 2, secondary: 5 };

export interface Forgery {
  readonly types: readonly Fields[];
  readonly rows?: number;
  /** The streams of the first type, in hexadecimal. Integers have version 1 of the run-length encoding. */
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
  const footer = encode({ [FOOTER.stripes]: [stripe], [FOOTER.types]: types, ...more.footer });
  const postscript = encode({ [POSTSCRIPT.footerLength]: footer.length });
  return Buffer.concat([
    Buffer.from('ORC'),
    data,
    stripeFooter,
    footer,
    postscript,
    Buffer.of(postscript.length),
  ]);
}
