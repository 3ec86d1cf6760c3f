// Tests JSON Lines as other systems write it, and the hints for what cannot be read.
import { decimal, isLispingError, type InputFormat, type LispingError } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { jsonLines, mapOf, nullable, type Schema } from '../../src/formats/index.ts';
import { readSplits } from './support/read-splits.ts';

type Declaration = Schema[string];

function read(format: InputFormat<unknown>, text: string) {
  const [whole] = readSplits(format, Buffer.from(text), 1e6, 7, { path: 'f' });
  return { rows: whole!.records.map(([row]) => row), warnings: whole!.warnings };
}

function errorOf(format: InputFormat<unknown>, text: string): LispingError {
  try {
    read(format, text);
  } catch (error) {
    if (isLispingError(error)) return error;
  }
  throw new Error(`Expected an error for ${text}`);
}

const columnOf = (v: Declaration) => jsonLines({ schema: { v } });

test('a numeric column reads a number in quotes', () => {
  const format = jsonLines({ schema: { a: 'int', b: ['int32'], c: 'number', d: 'float32' } });
  const { rows } = read(format, '{"a":"-5","b":["7",8],"c":"1.5e3","d":"0.5"}');
  expect(rows).toEqual([{ a: -5, b: [7, 8], c: 1500, d: 0.5 }]);
});

test('a boolean may be a number or text, and no other number is one', () => {
  const { rows } = read(columnOf(['boolean']), '{"v":[1,0,"t","false",true]}');
  expect(rows).toEqual([{ v: [true, false, true, false, true] }]);
  expect(errorOf(columnOf('boolean'), '{"v":2}').code).toBe('LISPING_E_RECORD');
});

test.each(['""', '" 1"', '"0x1"', '"NaN"', '"9007199254740993"'])(
  '%s is no int or number',
  (json) => {
    for (const type of ['int?', 'number?'] as const)
      expect(errorOf(columnOf(type), `{"v":${json}}`).code).toBe('LISPING_E_RECORD');
  },
);

// prettier-ignore
test.each<[Declaration, value: unknown, json: string]>([
  [mapOf('string', 'int?'), [['b', 1], ['2', null], ['__proto__', 3], ['"', 4]], '{"b":1,"2":null,"__proto__":3,"\\"":4}'],
  [[{ m: nullable(mapOf('string', mapOf('string', 'int'))) }], [{ m: [['a', []]] }, { m: null }], '[{"m":{"a":{}}},{"m":null}]'],
  [mapOf('int', 'string'), [[7, 'a']], '[[7,"a"]]'],
])('writes and reads the map %j', (type, v, json) => {
  const line = columnOf(type).openOutput().format({ v }, undefined);
  expect(line).toBe(`{"v":${json}}\n`);
  for (const text of [String(line), JSON.stringify({ v })])
    expect(read(columnOf(type), text).rows).toEqual([{ v }]);
});

// prettier-ignore
test.each<[Declaration, values: string[], missing: `v${'.' | '[]'}${string}` | null]>([
  [{ lat: 'number?' }, ['{"lan":1}', '{}'], 'v.lat'],
  [[{ lat: 'number?' }], ['[]', '[{"lan":1}]'], 'v[].lat'],
  [mapOf('string', { lat: 'number?' }), ['{"a":{}}', '[["a",{}]]'], 'v.value.lat'],
  [{ geo: nullable({ lat: 'number?' }) }, ['{}'], 'v.geo'],
  [[{ lat: 'number?' }], ['[{}]', '[{},{"lat":null}]'], null],
  [nullable({ lat: 'number?' }), ['null'], null],
])('%j with the values %j lacks the field %s', (v, values, missing) => {
  const text = values.map((value) => `{"v":${value}}\n`).join('');
  const warning = `LISPING_W_MISSING_COLUMN.records: f has no column "${missing}", so it is null there`;
  expect(read(columnOf(v), text).warnings).toEqual(missing === null ? [] : [warning]);
  const optional = missing === null ? [] : [missing];
  expect(read(jsonLines({ schema: { v }, optional }), text).warnings).toEqual([]);
});

describe('a key in another case', () => {
  const schema = { id: 'int', tip: 'int?', stops: nullable([{ fare: 'int?' }]) } as const;
  const format = jsonLines({ schema, optional: ['tip', 'stops'] });
  const manyKeys = Array.from({ length: 1100 }, (_, at) => `{"id":1,"k${at}":0}\n`).join('');

  test.each([
    ['{"id":1,"tip":2}\n{"id":1,"Tip":2}', '"tip" is spelled "Tip" in f at byte 17'],
    ['{"id":1,"tip ":2}', '"tip" is spelled "tip "'],
    ['{"id":1,"stops":[{"fare":1},{"FARE":1}]}', '"stops[].fare" is spelled "FARE"'],
    [`${manyKeys}{"id":1,"TIP":2}`, '"tip" is spelled "TIP"'],
  ])('is an error (%#)', (text, message) => {
    expect(errorOf(format, text).message).toContain(message);
  });

  test('is not skipped as malformed', () => {
    const skipping = jsonLines({ schema, malformed: 'skip' });
    expect(errorOf(skipping, '{"id":1,"Tip":2}').message).toContain('is spelled "Tip"');
  });

  test('is another key if the record has the exact one too', () => {
    const { rows } = read(format, '{"Tip":1,"id":1,"tip":2}\n{"id":1,"tip":null,"Tip":1}');
    expect(rows).toMatchObject([{ tip: 2 }, { tip: null }]);
  });

  test('is another key if the schema declares it, even without reading it', () => {
    const selected = jsonLines({ schema: { t: 'int', T: 'int?' } }).table!.select!(['T']);
    expect(read(selected, '{"t":1,"T":2}\n{"t":3}').rows).toEqual([{ T: 2 }, { T: null }]);
  });
});

describe('several values on one line', () => {
  test.each(['{"a":"}{\\""}{"a":2}', '{"a":1} {"a":2}{"a', '[1][2]', '1 "a"'])(
    'the error for %s says how to read them, and does not offer to skip them',
    (text) => {
      const { message, hint } = errorOf(jsonLines(), text);
      expect(message).toBe('Several JSON values on one line in f at byte 0');
      expect(hint).toContain('with json()');
      expect(hint).not.toContain('skip');
    },
  );

  test.each(['{"a":1}}', '{"a":1},{"a":2}', '{"a":1}{"a', '{"a":{"b":1}{"b":2}'])(
    '%s is invalid',
    (text) => {
      expect(errorOf(jsonLines(), text).message).toBe('Invalid JSON in f at byte 0');
    },
  );
});

// prettier-ignore
test.each<[Declaration, json: string, advised: Declaration, value: unknown]>([
  ['int32', '2147483648', 'int', 2 ** 31],
  ['int?', '"1.5"', 'number?', 1.5],
  ['int', '9007199254740993', 'bigint', 9_007_199_254_740_993n],
  ['int', '1.0000000000000000001', 'decimal(38,19)', decimal('1.0000000000000000001')],
  ['bigint', '0.5', 'decimal(38,1)', decimal('0.5')],
  ['bigint', '1e30', 'decimal(38,0)', decimal('1e30')],
  ['number', '9007199254740993', 'decimal(38,0)', decimal('9007199254740993')],
  ['float32', '16777217', 'number', 16_777_217],
  ['decimal(5,2)', '1000.5', 'decimal(38,2)', decimal('1000.5')],
  ['decimal(5,2)', '1e300', 'number', 1e300],
  ['decimal(5,2)', '"$1.50"', 'string', '$1.50'],
  ['number', '"NaN"', 'string', 'NaN'],
  ['int?', '""', 'string?', ''],
  ['int', 'true', 'boolean', true],
  ['int', 'null', 'int?', null],
  ['string', '7', 'int', 7],
  ['string', '9007199254740993', 'bigint', 9_007_199_254_740_993n],
  ['bytes', '"a b"', 'string', 'a b'],
  [['int'], '"[1]"', 'string', '[1]'],
])('the hint for %j with %s advises %s, which reads the value', (type, json, advised, v) => {
  const text = `{"v":${json}}`;
  expect(/declare (?:it|the column) as '(.*?)'/.exec(errorOf(columnOf(type), text).hint ?? '')?.[1]).toBe(advised);
  expect(read(columnOf(advised), text).rows).toEqual([{ v }]);
});

test.each<[Declaration, line: string, hint: string]>([
  ['string', '{"v":[1]}', 'declare a list'],
  [mapOf('string', 'int'), '{"v":[{"key":"a","value":1}]}', 'declare a list'],
  [['int'], '{"v":{"a":1}}', 'declare a struct'],
  [mapOf('int', 'int'), '{"v":{"a":1}}', "declare it as 'string'"],
  [mapOf('int', 'int'), '{"v":[[null,1]]}', 'without a schema'],
  ['timestamp?', '{"v":1772440200000}', "declare it as 'int?'"],
  ['number', '{"v":1e999}', "declare it as 'json'"],
  ['int', '{"w":1}', 'Check its name'],
  ['int', '[{"v":1},{"v":2}]', 'with json()'],
])('the hint for %j with %s says: %s', (type, line, hint) => {
  expect(errorOf(columnOf(type), line).hint).toContain(hint);
});

test.each([
  ['// a comment', false],
  ['```json', false],
  ['{"a":1},', false],
  ['{"a":1,}', false],
  ['{"a":{"b":1},', true],
])('the hint for the line %s names json(): %s', (line, namesJson) => {
  const hint: unknown = (namesJson ? expect : expect.not).stringContaining('json()');
  expect(() => read(jsonLines(), `${line}\n`)).toThrow(expect.objectContaining({ hint }));
});
