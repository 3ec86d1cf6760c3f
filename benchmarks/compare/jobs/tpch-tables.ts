// The TPC-H tables, and what the queries share.
import { csv, lines, parquet, read, type Dataset, type JobContext, type Schema } from 'lisping/job';

/** Returns the tables in the format that `--param format` names. */
export function tables({ parameter }: JobContext) {
  const table = <const S extends Schema>(name: string, schema: S) =>
    read(name, parameter('format') === 'csv' ? csv({ header: true, schema }) : parquet({ schema }));
  return {
    customer: table('customer', { c_custkey: 'int', c_name: 'string', c_mktsegment: 'string' }),
    orders: table('orders', {
      o_orderkey: 'int',
      o_custkey: 'int',
      o_totalprice: 'number',
      o_orderdate: 'date',
      o_shippriority: 'int',
    }),
    lineitem: table('lineitem', {
      l_orderkey: 'int',
      l_quantity: 'number',
      l_extendedprice: 'number',
      l_discount: 'number',
      l_tax: 'number',
      l_returnflag: 'string',
      l_linestatus: 'string',
      l_shipdate: 'date',
    }),
  };
}

export function discountedPrice(item: { l_extendedprice: number; l_discount: number }): number {
  return item.l_extendedprice * (1 - item.l_discount);
}

/** Writes rows as the peers do: with tabs between the fields, and dates without a time. */
export function asText<T extends Record<string, string | number | Date | null>>(rows: Dataset<T>) {
  const text = (field: unknown) =>
    field instanceof Date ? field.toISOString().slice(0, 10) : String(field);
  return rows.map((row) => Object.values(row).map(text).join('\t')).write(lines());
}
