// The programs of the benchmark `growth`. Each feature has a usual size, and also runs at ten times
// that. Job files import this module, so it does no I/O.
import {
  csv,
  desc,
  job,
  jsonLines,
  outputs,
  parquet,
  read,
  sum,
  type Dataset,
  type run,
} from 'lisping';

const schema = { id: 'int', customer: 'int', shop: 'string', amount: 'number' } as const;

export interface Sale {
  id: number;
  customer: number;
  shop: string;
  amount: number;
}

export const FORMATS = {
  csv: csv({ schema, header: true }),
  json: jsonLines({ schema }),
  parquet: parquet({ schema }),
  delta: parquet({ schema }),
} as const;

type FormatName = keyof typeof FORMATS;

/** Sales have the ids 0, 1, 2 and so on, and each customer has four of them. */
export type Input =
  | { readonly kind: 'sales'; readonly rows: number; readonly files: number }
  | { readonly kind: 'converted'; readonly rows: number; readonly format: FormatName }
  | { readonly kind: 'wide'; readonly rows: number; readonly columns: number };

/** A feature at one size. */
export interface Workload {
  readonly input: Input;
  readonly program: Exclude<Parameters<typeof run>[0], string>;
  /** The number of rows that the program must write. */
  readonly rows: number;
  readonly writesDelta?: boolean;
}

export interface Feature {
  readonly size: number;
  readonly unit: string;
  readonly at: (size: number) => Workload;
}

const ROWS = 100_000;
/** The input of a feature that grows in another way than by its rows. */
const FEW_ROWS = 100;

const readSales = (): Dataset<Sale> => read('sales', FORMATS.csv);
const sales = (rows: number, files = 1): Input => ({ kind: 'sales', rows, files });

export const wideColumns = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `c${at}`);

function byRows(
  describe: (sales: Dataset<Sale>) => Workload['program'],
  rowsOf = (rows: number) => rows,
): Feature {
  const at = (rows: number): Workload => ({
    input: sales(rows),
    program: describe(readSales()),
    rows: rowsOf(rows),
  });
  return { size: ROWS, unit: 'rows', at };
}

/** Reads a format, and writes it again. */
function byFormat(format: FormatName): Feature {
  const at = (rows: number): Workload => ({
    input: { kind: 'converted', rows, format },
    program: read('sales', FORMATS[format]).write(FORMATS[format]),
    rows,
    writesDelta: format === 'delta',
  });
  return { size: ROWS, unit: 'rows', at };
}

/** A program that applies `extend` again and again. Each time must keep the number of rows. */
function byLength(
  size: number,
  unit: string,
  extend: (rows: Dataset<Sale>, sales: Dataset<Sale>) => Dataset<Sale>,
): Feature {
  const at = (length: number): Workload => {
    const first = readSales();
    let program = first;
    for (let step = 0; step < length; step++) program = extend(program, first);
    return { input: sales(FEW_ROWS), program, rows: FEW_ROWS };
  };
  return { size, unit, at };
}

/** Divides the sales among `count` filters. */
function divide(count: number): Dataset<Sale>[] {
  const all = readSales();
  return Array.from({ length: count }, (_, at) => all.filter(({ id }) => id % count === at));
}

function byColumns(
  describe: (wide: Dataset<Record<string, number>>, names: string[]) => Workload['program'],
): Feature {
  const at = (columns: number): Workload => {
    const names = wideColumns(columns);
    const wide = Object.fromEntries(names.map((name) => [name, 'int'] as const));
    const program = describe(
      read<Record<string, number>>('wide', csv({ schema: wide, header: true })),
      names,
    );
    return { input: { kind: 'wide', rows: FEW_ROWS, columns }, program, rows: FEW_ROWS };
  };
  return { size: 500, unit: 'columns', at };
}

const countLines = () =>
  job({
    map: (line, emit) => emit(line, 1),
    combine: sum,
    reduce: (line, counts, emit) => emit(line, sum(counts)),
  });

const perCustomer = (rows: number): number => rows / 4;

export const FEATURES: Readonly<Record<string, Feature>> = {
  sort: byRows((all) => all.sortBy(desc('amount'), 'id')),
  join: byRows((all) => all.join(all, 'id', 'id').map(([a, b]) => ({ ...a, other: b.amount }))),
  'full-join': byRows((all) => all.fullJoin(all, 'id', 'id')),
  'group-by': byRows(
    (all) => all.groupBy('customer').aggregate((a) => ({ n: a.count(), total: a.sum('amount') })),
    perCustomer,
  ),
  'one-group': byRows(
    (all) =>
      all.aggregate((a) => ({
        ids: a.approxCountDistinct('id'),
        median: a.approxQuantile('amount', 0.5),
      })),
    () => 1,
  ),
  distinct: byRows((all) => all.distinct()),
  window: byRows((all) =>
    all
      .groupBy('shop')
      .sortBy('id')
      .window((w) => ({ n: w.rowNumber(), spent: w.sum('amount') })),
  ),
  fold: byRows(
    (all) =>
      all.groupBy('customer').aggregate((a) => ({
        ids: a.fold({
          start: (): number[] => [],
          add: (ids, { id }) => [...ids, id],
          merge: (ids, others) => [...ids, ...others],
        }),
      })),
    perCustomer,
  ),
  // The header is a line too.
  job: byRows(countLines, (rows) => rows + 1),
  csv: byFormat('csv'),
  json: byFormat('json'),
  parquet: byFormat('parquet'),
  delta: byFormat('delta'),
  'many-files': {
    size: 500,
    unit: 'files',
    at: (files) => ({ input: sales(files * 10, files), program: readSales(), rows: files * 10 }),
  },
  'many-partitions': {
    size: 200,
    unit: 'partitions',
    at: (partitions) => ({
      input: sales(partitions * 4),
      program: readSales().write(FORMATS.parquet, { partitionBy: ['customer'] }),
      rows: partitions * 4,
    }),
  },
  'wide-rows': byColumns((wide) => wide.sortBy('c0')),
  'wide-aggregate': byColumns((wide, names) =>
    wide
      .groupBy('c0')
      .aggregate((a) => Object.fromEntries(names.map((name) => [`max_${name}`, a.max(name)]))),
  ),
  'long-maps': byLength(500, 'maps', (rows) =>
    rows.map((sale) => ({ ...sale, amount: sale.amount + 1 })),
  ),
  'long-shuffles': byLength(30, 'shuffles', (rows) => rows.distinct()),
  'long-joins': byLength(10, 'joins', (rows, all) =>
    rows.join(all, 'id', 'id').map(([sale]) => sale),
  ),
  'long-unions': {
    size: 50,
    unit: 'filters',
    at: (count) => ({
      input: sales(FEW_ROWS),
      program: divide(count).reduce((all, some) => all.union(some)),
      rows: FEW_ROWS,
    }),
  },
  'long-outputs': {
    size: 30,
    unit: 'members',
    at: (count) => ({
      input: sales(FEW_ROWS),
      program: outputs(Object.fromEntries(divide(count).map((some, at) => [`m${at}`, some]))),
      rows: FEW_ROWS,
    }),
  },
};
