// Type tests: the type of a row flows from its schema through the operators.
import { decimal, type Decimal } from '@lisping/core';
import { csv, lines, type RowOf, type Schema } from '@lisping/core/formats';
import { expectTypeOf } from 'vitest';
import { DELETE, desc, nullsLast, outputs, read, type Dataset } from './index.ts';

declare function rowOf<T>(dataset: Dataset<T>): T;

const trips = read(
  'trips',
  csv({ header: true, schema: { stop: 'int', at: 'date', delay: 'number?' } }),
);
const stops = read('stops', csv({ header: true, schema: { id: 'int', name: 'string' } }));
type Trip = { stop: number; at: Date; delay: number | null };
type Stop = { id: number; name: string };

expectTypeOf(rowOf(trips.select('delay'))).toEqualTypeOf<{ delay: number | null }>();
expectTypeOf(rowOf(trips.leftJoin(stops, 'stop', 'id'))).toEqualTypeOf<[Trip, Stop | null]>();
expectTypeOf(rowOf(trips.sortBy(desc('delay'), 'at').limit(3))).toEqualTypeOf<Trip>();

expectTypeOf(
  rowOf(
    trips.updateWhere(
      ({ stop }) => stop > 1,
      (trip) => ({ ...trip, delay: null }),
    ),
  ),
).toEqualTypeOf<Trip>();
// @ts-expect-error The change must return a whole row.
trips.updateWhere(Boolean, () => ({ delay: 0 }));

// `DELETE` is no row, so it is no part of the result's type.
expectTypeOf(rowOf(trips.merge(trips, 'stop', 'stop', () => DELETE))).toEqualTypeOf<Trip>();
expectTypeOf(
  trips.merge(trips, 'stop', 'stop', (trip, change) => (change.stop > 1 ? DELETE : trip)),
).toEqualTypeOf(trips);
// @ts-expect-error A test returns a boolean.
trips.deleteWhere((trip) => trip.stop);

outputs(trips.tryMap(({ stop }) => stop));

// A group has a row, but the whole dataset may have none.
const byStop = trips.groupBy('stop').aggregate((a) => ({ last: a.max('at') }));
const overall = trips.aggregate((a) => ({ last: a.max('at') }));
expectTypeOf(rowOf(byStop)).toEqualTypeOf<{ stop: number; last: Date }>();
expectTypeOf(rowOf(overall)).toEqualTypeOf<{ last: Date | null }>();

// Without a key, the one group may be empty too, and adds no column.
expectTypeOf(rowOf(trips.groupBy().aggregate((a) => ({ last: a.max('at') })))).toEqualTypeOf<{
  last: Date | null;
}>();
const numbered = rowOf(
  trips
    .groupBy()
    .sortBy('at')
    .window((w) => ({ n: w.rowNumber() })),
);
expectTypeOf<keyof typeof numbered>().toEqualTypeOf<keyof Trip | 'n'>();

// `dropNulls` narrows only the named columns, also optional ones.
declare const clicks: Dataset<{ user: string | null; at?: Date | null; page: string | null }>;
expectTypeOf(rowOf(clicks.dropNulls('user', 'at'))).toEqualTypeOf<{
  user: string;
  at: Date;
  page: string | null;
}>();
// @ts-expect-error It needs a name.
clicks.dropNulls();
// @ts-expect-error There is no such column.
clicks.dropNulls('user', 'usr');

// A sum has the type of its values, and is the number 0 if there may be none.
declare const bills: Dataset<{ id: bigint; price: Decimal; tip: Decimal | null; n: 1 | null }>;
const byId = bills.groupBy('id').aggregate((a) => ({
  ids: a.sum('id'),
  price: a.sum((bill) => bill.price.times(2)),
  tip: a.sum('tip'),
  n: a.sum('n'),
  top: a.max('price'),
}));
expectTypeOf(rowOf(byId)).toEqualTypeOf<{
  id: bigint;
  ids: bigint;
  price: Decimal;
  tip: Decimal | 0;
  n: number;
  top: Decimal;
}>();
const totals = byId.aggregate((a) => ({ ids: a.sum('ids'), tip: a.sum('tip'), n: a.sum('n') }));
expectTypeOf(rowOf(totals)).toEqualTypeOf<{ ids: bigint | 0; tip: Decimal | 0; n: number }>();
// @ts-expect-error: a mean of Decimals needs a number of places
bills.aggregate((a) => ({ mean: a.mean('price') }));
bills.join(stops, 'price', 'id');
stops.join(bills, (stop) => decimal(stop.id), 'price');

// Numbers and bigints compare by value, and a list of columns is an array.
trips.join(stops, 'stop', (stop) => BigInt(stop.id));
trips.join(
  stops.map(({ id }) => ({ cell: [id, id] })),
  ['stop', 'stop'],
  'cell',
);

const short = stops.map(({ id }) => ({ cell: [id] as const }));
// @ts-expect-error The array has one item.
trips.join(short, ['stop', 'stop'], 'cell');
// @ts-expect-error An int never equals a string.
trips.join(stops, 'stop', 'name');
// @ts-expect-error One key has two parts.
trips.join(stops, ['stop', 'delay'], ['id']);
// @ts-expect-error A misspelled column.
trips.sortBy(desc('dealy'));
// @ts-expect-error Dates have no sum.
trips.aggregate((a) => ({ total: a.sum('at') }));
// @ts-expect-error The key already has this column.
trips.groupBy('stop').aggregate((a) => ({ stop: a.count() }));
// @ts-expect-error Only sorted rows have a first few.
trips.limit(3);
// @ts-expect-error The next round would get other rows.
trips.iterate((current) => current.select('stop'), { times: 2 });
// @ts-expect-error A delay may be null.
trips.write(csv({ schema: { delay: 'number' } }));
// @ts-expect-error A line is a string.
trips.write(lines());

// A struct is a key, but has no order.
declare const visits: Dataset<{ id: number; geo: { country: 'no' | 'se'; cell: { x: number } } }>;
declare const cells: Dataset<{ place: { cell: { x: bigint }; country: string | null } | null }>;
type Geo = { country: 'no' | 'se'; cell: { x: number } };
const byGeo = visits.groupBy('geo').aggregate((a) => ({ n: a.countDistinct('geo') }));
expectTypeOf(rowOf(byGeo)).toEqualTypeOf<{ geo: Geo; n: number }>();
const byFields = visits.groupBy((visit) => visit.geo).aggregate((a) => ({ n: a.count() }));
expectTypeOf(rowOf(byFields).cell).toEqualTypeOf<{ x: number }>();
visits.join(cells, 'geo', 'place');
const toId = <V>({ id }: { id: V }): { id: V } => ({ id });
const toName = ({ name }: Stop): { id: string } => ({ id: name });
visits.join(stops, toId<number>, toId<number>);
// @ts-expect-error An int never equals a string.
visits.join(stops, toId<number>, toName);
// @ts-expect-error A struct has no order.
visits.sortBy('geo');

// A wrong name is the only error of its chain.
trips
  // @ts-expect-error A misspelled column.
  .groupBy('sotp')
  .aggregate((a) => ({ delay: a.sum('delay'), n: a.count() }))
  .map((row) => row.stop + row.n);
// @ts-expect-error A function is the whole key.
trips.groupBy((trip) => trip.stop, 'at');

// A generic step may name the columns of its constraint.
function totalsOf<T extends { stop: number; at: Date }, U extends Stop>(
  rows: Dataset<T>,
  names: Dataset<U>,
) {
  const latest: Dataset<T> = rows.groupBy('stop').sortBy(desc('at')).limit(1);
  latest.select('stop').distinct().groupBy('stop');
  latest
    .groupBy('stop')
    .sortBy('at')
    .window((w) => ({ previous: w.lag('at') }));
  // @ts-expect-error The constraint has no such column.
  latest.sortBy('delay');
  // @ts-expect-error An int never equals a string.
  latest.join(names, 'stop', 'name');
  return latest
    .semiJoin(names, 'stop', 'id')
    .groupBy('at')
    .aggregate((a) => ({ total: a.sum('stop') }))
    .sortBy(desc('total'), 'at');
}
expectTypeOf(rowOf(totalsOf(trips, stops))).toEqualTypeOf<{ at: Date; total: number }>();

// A lookup gives a flat row, whose new columns may be null unless a match is required.
expectTypeOf(rowOf(trips.lookup(stops, 'stop', 'id', ['name']).drop('at', 'delay'))).toEqualTypeOf<{
  stop: number;
  name: string | null;
}>();
expectTypeOf(
  rowOf(stops.lookup(stops, ['id'], ['id'], { same: 'name' }, { required: true })),
).toEqualTypeOf<{ id: number; name: string; same: string }>();
// @ts-expect-error The other dataset has no such column.
trips.lookup(stops, 'stop', 'id', { city: 'town' });
expectTypeOf(
  rowOf(trips.expect('late', (trip) => trip.delay !== null).expectUnique(['stop', 'at'])),
).toEqualTypeOf<Trip>();

const spread = bills.groupBy('id').aggregate((a) => ({
  tips: a.collect('tip'),
  spread: a.stddev('price'),
  mean: a.mean('price', 2),
}));
expectTypeOf(rowOf(spread)).toEqualTypeOf<{
  id: bigint;
  tips: Decimal[];
  spread: number | null;
  mean: Decimal;
}>();

// A row may have columns that the schema of its output lacks only as partitions, or if their names
// are unknown.
const ids = csv({ header: true, schema: { id: 'int' } });
stops.write(ids, { partitionBy: ['name'] });
read('json', lines())
  .map((line) => JSON.parse(line)) // oxlint-disable-line typescript/no-unsafe-return
  .write(ids);
export const save = <S extends Schema>(rows: Dataset<RowOf<S>>, schema: S): unknown =>
  rows.write(csv({ header: true, schema }));

// With a zero, a sum is a Decimal even if it has no values.
expectTypeOf(rowOf(bills.aggregate((a) => ({ tip: a.sum('tip', decimal(0)) })))).toEqualTypeOf<{
  tip: Decimal;
}>();
// @ts-expect-error The values are not Decimals.
trips.aggregate((a) => ({ delay: a.sum('delay', decimal(0)) }));

// The columns of `asOf` have one ordered type.
declare const names: Dataset<{
  id: number;
  name: string;
  from: Date;
  until: Date | null;
  open: boolean;
}>;
const asOf = { at: 'at', from: 'from', until: 'until' } as const;
expectTypeOf(
  rowOf(trips.lookup(names, 'stop', 'id', ['name'], { asOf, required: true })).name,
).toEqualTypeOf<string>();
// @ts-expect-error A number is not comparable to a Date.
trips.lookup(names, 'stop', 'id', ['name'], { asOf: { at: 'delay', from: 'from' } });
// @ts-expect-error Nor is a string.
trips.lookup(names, 'stop', 'id', ['name'], { asOf: { ...asOf, until: 'name' } });
// @ts-expect-error A boolean is not a time.
names.lookup(names, 'id', 'id', { n: 'name' }, { asOf: { at: 'open', from: 'open' } });

// A join may leave out its second key if both datasets have the first.
expectTypeOf(rowOf(stops.join(names, ['id', 'name']))[1].open).toEqualTypeOf<boolean>();
stops.semiJoin(names, (row) => row.id);
stops.leftJoin(names, 'id', { where: (stop, name) => name.open && stop.id > 1 });
export const named = <T extends Stop>(rows: Dataset<T>): unknown => rows.join(names, 'id');
// @ts-expect-error The stops have no such column.
trips.join(stops, 'stop');
stops.join(names, (row) => row.id, { broadcast: true });
export const changed = <T>(now: Dataset<T>, before: Dataset<T>): Dataset<T> => now.except(before);
// @ts-expect-error The rows could never be equal.
trips.except(stops);

trips.sortBy(nullsLast('delay'), (trip) => [nullsLast(trip.delay), desc(trip.at)]);
// @ts-expect-error It would put the nulls first.
desc(nullsLast('delay'));
