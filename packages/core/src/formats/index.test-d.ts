// Type tests: `map` receives the record type of the job's input format.
import { type Decimal, job, type Untyped } from '@lisping/core';
import {
  bytes,
  csv,
  jsonLines,
  keyValue,
  mapOf,
  nullable,
  parquet,
  type RowOf,
  wholeFiles,
} from './index.ts';

type Same<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
function expectSame<A, B>(_: Same<A, B>): void {}

job({
  input: csv(),
  map(row, emit) {
    expectSame<typeof row, string[]>(true);
    emit(row[0] ?? '');
  },
});
job({
  input: csv({ header: true }),
  map(row) {
    expectSame<typeof row, Untyped>(true);
  },
});
job({
  input: csv({ columns: ['route', 'stop'], quotedNewlines: false }),
  map({ route, stop }, emit) {
    emit(route, stop.length);
  },
});
job({
  input: csv({ columns: ['route'] }),
  // @ts-expect-error no such column
  map({ stop }, emit) {
    emit(String(stop));
  },
});
job({
  input: jsonLines<{ user: string }>(),
  map(event, emit) {
    emit(event.user);
  },
});
job({
  input: keyValue(),
  map([key, value], emit) {
    emit(key.trim(), value.trim());
  },
});
job({
  input: bytes(),
  key: bytes(),
  map(line, emit) {
    expectSame<typeof line, Uint8Array>(true);
    emit(line, 1);
    // @ts-expect-error keys are bytes
    emit('line', 1);
  },
});
job({
  input: wholeFiles(),
  map(text, emit, { input }) {
    emit(input.file, text.length);
  },
});

const payments = {
  day: 'day?',
  amount: 'decimal(15,2)',
  shop: nullable({ name: 'string', logo: 'bytes?' }),
  tags: ['string'],
  votes: mapOf('string', ['int32']),
} as const;
expectSame<
  RowOf<typeof payments>,
  {
    day: string | null;
    amount: Decimal;
    shop: { name: string; logo: Uint8Array | null } | null;
    tags: string[];
    votes: [string, number[]][];
  }
>(true);
parquet({ schema: payments, optional: ['day', 'shop.logo'] });
// @ts-expect-error a decimal needs its digits
parquet({ schema: { amount: 'decimal' } });
