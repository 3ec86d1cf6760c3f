// Follows the hint of each conversion error in CSV literally, and checks the value that is then
// read.
import { decimal, isLispingError } from '@lisping/core';
import { expect, test } from 'vitest';
import { allRecords, readSplits } from './support/read-splits.ts';
import { csv, type CsvOptions, type Schema } from '../../src/formats/index.ts';

/**
 * Reads the column `v`. After an error, it makes the changes that the hint names, and reads again.
 */
function follow(type: string, fields: string[], options: CsvOptions, hintsLeft: number): unknown[] {
  const schema = { v: type, other: 'string' } as Schema;
  const bytes = Buffer.from(fields.map((field) => `${field};other\n`).join(''));
  try {
    const format = csv({ header: false, delimiter: ';', ...options, schema });
    return allRecords(readSplits(format, bytes, 1000, 1000)).map(([row]) => row['v']);
  } catch (error) {
    if (!isLispingError(error) || hintsLeft === 0) throw error;
    // What follows "Otherwise" is an alternative.
    const [hint = ''] = error.hint.split('Otherwise');
    const declared = /declare the column as '(.+?)'/.exec(hint)?.[1] ?? type;
    const changed = Object.fromEntries(
      [...hint.matchAll(/`(\w+): (.+?)`/g)].map(([, name, value]): [string, unknown] => [
        name!,
        JSON.parse(value!.replaceAll("'", '"')),
      ]),
    );
    return follow(declared, fields, { ...options, ...changed }, hintsLeft - 1);
  }
}

const LONG = '0.12345678901234567890123';

test.each<[type: string, fields: string[], values: unknown[], options?: CsvOptions]>([
  ['boolean?', ['on', 'off', ''], ['on', 'off', null]],
  ['boolean', ['t', ''], [true, null]],
  ['int?', ['', 'NA', '1'], [null, null, 1]],
  ['int', ['\\N'], [null]],
  ['int', ['v', '1'], [1]],
  ['int', [' 1'], [1]],
  ['int', ['" 1"'], [1]],
  ['number', ['" 1,020.25 "', ' 3.5 '], [1020.25, 3.5]],
  ['int', ["1'200"], [1200]],
  ['boolean', ['" t"'], [' t']],
  ['int?', ['NaN', '1'], [null, 1]],
  ['int', ['1,2,3', 'many'], ['1,2,3', 'many']],
  ['int', ['1,234,567', '1,200'], [1_234_567, 1200]],
  ['int', ['19,99', '1.200'], [19.99, 1200]],
  ['int', [' 1.234.567'], [1_234_567]],
  ['int', ['1,5'], [1.5], { decimalMark: ',' }],
  ['int', ['1.200'], [1.2], { decimalMark: '.' }],
  ['int32', ['3.000.000.000'], [3_000_000_000], { decimalMark: ',' }],
  ['number', ['19.99'], [19.99], { decimalMark: ',' }],
  ['decimal(4,2)', ['1.299,505'], [decimal('1299.505')]],
  ['day', ['15/02/2026', '03/04/2026'], ['2026-02-15', '2026-04-03']],
  ['datetime', ['2/15/2026 2:05 PM'], ['2026-02-15T14:05:00.000000'], { dateOrder: 'dmy' }],
  ['day?', ['24-Apr-16', ''], ['24-Apr-16', null]],
  ['int', ['1', '1.5'], [1, 1.5]],
  ['int', ['1e3'], [1000]],
  ['int', [LONG], [decimal(LONG)]],
  ['int?', ['9007199254740993', ''], [9007199254740993n, null]],
  ['int32', ['3000000000'], [3_000_000_000]],
  ['bigint', ['9007199254740993', '0.5'], [decimal('9007199254740993'), decimal('0.5')]],
  ['float32', ['16777217'], [16_777_217]],
  ['number', ['9007199254740993'], [decimal('9007199254740993')]],
  ['number', ['NaN', '-Infinity'], ['NaN', '-Infinity']],
  ['number', ['1e999'], ['1e999']],
  ['decimal(4,2)', ['12.34', '0.005'], [decimal('12.34'), decimal('0.005')]],
  ['decimal(4,2)', ['0.25', '1234'], [decimal('0.25'), decimal('1234')]],
  ['decimal(4,2)', ['$1.50'], ['$1.50']],
  ['bytes', ['\\x4869'], ['\\x4869']],
  ['string', ['\\N', '\\\\N'], [null, '\\N'], { quote: false, escape: '\\' }],
])('one hint leads from %s to the values of %j', (type, fields, values, options = {}) => {
  expect(() => follow(type, fields, options, 0)).toThrow('must be');
  expect(follow(type, fields, options, 1)).toEqual(values);
});
