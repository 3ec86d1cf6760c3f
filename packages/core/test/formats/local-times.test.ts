// A time that is declared as a string ends in Z only if it is in UTC.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { avro, orc, parquet } from '../../src/formats/index.ts';
import { orcFile, readRows } from './support/orc-files.ts';
import { writeFile } from './support/write-file.ts';

const TIME = '2026-03-02T08:30:00.000000';

test('parquet() gives a local time no zone, at any depth', () => {
  const rows = [{ time: TIME, times: [TIME], instant: `${TIME}Z` }];
  const file = writeFile(
    parquet({ schema: { time: 'datetime', times: ['datetime'], instant: 'timestamp' } }),
    rows,
  );
  const format = parquet({ schema: { time: 'string', times: ['string'], instant: 'string' } });
  expect(readRows(format, file)).toEqual(rows);
});

test('orc() gives a local time no zone', () => {
  const format = orc({ schema: { fine: 'string', instant: 'string' } });
  expect(readRows(format, orcFile('arrow-times'))[0]).toEqual({
    fine: '1970-01-01T00:00:00.000000001',
    instant: '0001-01-01T00:00:00.000000000Z',
  });
});

test('avro() gives a local time no zone', () => {
  const file = readFileSync(new URL('../../testdata/formats/avro/types.avro', import.meta.url));
  const format = avro({ schema: { local: 'string', nanos: 'string' } });
  expect(readRows(format, file)[0]).toEqual({
    local: TIME,
    nanos: '2026-03-02T08:30:00.123456789Z',
  });
});
