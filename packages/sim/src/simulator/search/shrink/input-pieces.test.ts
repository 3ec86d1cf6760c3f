import { readFileSync } from 'node:fs';
import { job, type InputFormat } from '@lisping/core';
import { avro, csv, json, lines, sequenceFile, wholeFiles } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { readRecords } from '../../oracle/read.ts';
import { InputPieces } from './input-pieces.ts';

const fixture = (name: string): Uint8Array =>
  readFileSync(new URL(`../../../../../core/testdata/formats/${name}`, import.meta.url));

/** Numbers each line, so that a record changes if one before it is removed. */
const numbered: InputFormat<unknown> = {
  name: 'numbered',
  splittable: false,
  open(split, emit, context) {
    let number = 0;
    return lines().open(split, (line, offset) => emit([number++, line], offset), context);
  },
};

/**
 * Returns what remains of a file if only the piece with its second record, or its only one, is
 * kept.
 */
function cut(input: InputFormat<unknown>, bytes: Uint8Array): Buffer {
  const reader = job({ input, map() {} });
  const inputs = [{ path: 'in', bytes }];
  const offsets = readRecords(reader, inputs).map(({ offset }) => offset);
  const pieces = new InputPieces(reader, inputs);
  const [kept] = pieces.assemble(pieces.holding(() => new Set(offsets.slice(0, 2).slice(-1))));
  return Buffer.from(kept?.bytes ?? []);
}

test.each<[string, InputFormat<unknown>, string, string, BufferEncoding]>([
  ['lines', lines(), 'a\rb\r\nc', 'b\r\n', 'utf8'],
  ['paragraphs', lines({ delimiter: '\n\n' }), 'a\nb\n\nc\nd\n\ne', 'c\nd\n\n', 'utf8'],
  ['CSV', csv({ header: true }), 'x\n"a\nb"\n"c\nd"\ne\n', 'x\n"c\nd"\n', 'utf8'],
  ['Latin-1', lines({ encoding: 'latin1' }), 'ä\nö\nü\n', 'ö\n', 'latin1'],
])('cuts %s between records', (_, format, text, expected, encoding) => {
  expect(cut(format, Buffer.from(text, encoding)).toString(encoding)).toBe(expected);
});

test.each<[string, InputFormat<unknown>, Uint8Array]>([
  ['Avro', avro(), fixture('avro/sales-null.avro')],
  ['a SequenceFile', sequenceFile(), fixture('sequence-file/words-none.seq')],
  ['a JSON array', json(), Buffer.from('[1,2,3,4]')],
  ['a whole file', wholeFiles(), Buffer.from('a\nb\nc\n')],
  ['UTF-16', lines({ encoding: 'utf-16le' }), Buffer.from('ab\ncd\nef\ngh\n', 'utf16le')],
  ['a format whose records depend on each other', numbered, Buffer.from('a\nb\nc\n')],
])('does not cut %s', (_, format, bytes) => {
  expect(cut(format, bytes)).toEqual(Buffer.from(bytes));
});
