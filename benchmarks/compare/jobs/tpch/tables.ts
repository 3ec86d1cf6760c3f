// The TPC-H tables, with the columns that any of the queries uses.
import { csv, parquet, read, type JobContext, type Schema } from 'lisping/job';

/** Returns the tables in the format that `--param format` names. */
export function tables({ parameter }: JobContext) {
  const table = <const S extends Schema>(name: string, schema: S) =>
    read(name, parameter('format') === 'csv' ? csv({ header: true, schema }) : parquet({ schema }));
  return {
    region: table('region', { r_regionkey: 'int', r_name: 'string' }),
    nation: table('nation', { n_nationkey: 'int', n_name: 'string', n_regionkey: 'int' }),
    supplier: table('supplier', { s_suppkey: 'int', s_name: 'string', s_nationkey: 'int' }),
    customer: table('customer', {
      c_custkey: 'int',
      c_name: 'string',
      c_nationkey: 'int',
      c_mktsegment: 'string',
    }),
    orders: table('orders', {
      o_orderkey: 'int',
      o_custkey: 'int',
      o_orderstatus: 'string',
      o_totalprice: 'number',
      o_orderdate: 'date',
      o_shippriority: 'int',
      o_comment: 'string',
    }),
    lineitem: table('lineitem', {
      l_orderkey: 'int',
      l_suppkey: 'int',
      l_quantity: 'number',
      l_extendedprice: 'number',
      l_discount: 'number',
      l_tax: 'number',
      l_returnflag: 'string',
      l_linestatus: 'string',
      l_shipdate: 'date',
      l_commitdate: 'date',
      l_receiptdate: 'date',
    }),
  };
}

export function discountedPrice(item: { l_extendedprice: number; l_discount: number }): number {
  return item.l_extendedprice * (1 - item.l_discount);
}

const [START_OF_1994, START_OF_1995] = [new Date('1994-01-01'), new Date('1995-01-01')];

export function isIn1994(date: Date): boolean {
  return date >= START_OF_1994 && date < START_OF_1995;
}
