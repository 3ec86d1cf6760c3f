// A user's module whose exports all have inferred types. With `declaration: true`, tsc must be able
// to name each of them.
import * as lisping from 'lisping';
import { csv, desc, job, outputs, read, run, sum, tryRead } from 'lisping';

export const schema = {
  id: 'int',
  shop: 'string',
  amount: 'decimal(15,2)',
  day: 'day',
  seen: 'timestamp?',
} as const;
export const nested = {
  tags: lisping.mapOf('string', 'int'),
  owner: lisping.nullable({ id: 'int' }),
};
export const formats = {
  table: csv({ schema }),
  fields: csv(),
  parquet: lisping.parquet({ schema }),
  hive: lisping.hive({ schema }),
  avro: lisping.avro({ schema }),
  jsonLines: lisping.jsonLines({ schema }),
  json: lisping.json(),
  lines: lisping.lines(),
  bytes: lisping.bytes(),
  keyValue: lisping.keyValue(),
  sequenceFile: lisping.sequenceFile(),
  wholeFiles: lisping.wholeFiles(),
};

export const sales = read('sales', formats.table);
export const shops = lisping.fromRows([{ id: 'north', town: 'Oslo' }]);
export const attempted = tryRead('sales', formats.table);
export const parsed = sales.tryMap((sale) => new URL(sale.shop).host);
export const order = desc('amount');
export const groups = sales.groupBy('shop');
export const computedGroups = sales.groupBy((sale) => sale.id % 2);
export const sortedGroups = groups.sortBy(order);
export const ranked = sortedGroups.window((w) => ({ rank: w.rank(), soFar: w.sum('amount') }));
export const totals = groups.aggregate((a) => ({ total: a.sum('amount'), last: a.max('day') }));
export const largest = sales.drop('id').sortBy(order).limit(3);
export const joined = sales.leftJoin(shops, 'shop', 'id');
export const located = sales.lookup(shops, 'shop', 'id', ['town']);
export const written = sales.write(formats.parquet);
export const report = outputs({ totals, written, rejected: attempted.rejected });
export const stopWords = lisping.sideFile('stop', (bytes) => bytes.length);
export const countByShop = <T extends { shop: string }>(rows: lisping.Dataset<T>) =>
  rows.groupBy('shop').aggregate((a) => ({ n: a.count() }));
export const numberByShop = <T extends { shop: string }>(rows: lisping.Dataset<T>) =>
  rows
    .groupBy('shop')
    .sortBy('shop')
    .window((w) => ({ n: w.rowNumber() }));
export const addTown = <T extends { shop: string }>(rows: lisping.Dataset<T>) =>
  rows.lookup(shops, 'shop', 'id', ['town']);

export const folds = { sum, exact: lisping.exactSum, count: lisping.count, min: lisping.min };
export const codecs = {
  text: lisping.text,
  int: lisping.int,
  pair: lisping.tuple(lisping.text(), lisping.int()),
};
export const lineCount = job({
  map: (line, emit) => emit(line, 1),
  combine: sum,
  reduce: (line, counts, emit) => emit(line, sum(counts)),
});
export const passes = lisping.pipeline([lineCount]);

export const rows = await run(totals, { input: 'in' });
export const members = await run(report, { input: 'in' });
export const pairs = await run(lineCount, { input: 'in' });
export const untyped = await run('job.ts', { input: 'in' });
// A spread makes tsc name the type of each member.
export const result = { ...(await run(written, { input: 'in', output: 'out' })) };
export const passSummaries = result.passes.map((pass) => ({ ...pass }));
export const warnings = result.warnings.map((warning) => ({ ...warning }));
export const submitted = { ...(await lisping.submit('job.ts', { input: 'in', output: 'out' })) };
export const simulated = { ...(await lisping.simulate(lineCount, { input: 'in' })) };
export const checked = { ...(await lisping.check(lineCount, { input: 'in' })) };
export const reportOf = (error: lisping.LispingError) => ({ ...error.toJSON() });
export const compacted = { ...(await lisping.compactTable('sales')) };
export const vacuumed = { ...(await lisping.vacuumTable('sales')) };
export const history = await lisping.tableHistory('sales');
