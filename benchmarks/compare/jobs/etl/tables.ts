// TPC-H tables with exact types, as `lisping head` prints them.
import { parquet, read } from 'lisping/job';

export const money = 'decimal(15,2)';

export const item = {
  l_orderkey: 'int',
  l_partkey: 'int',
  l_linenumber: 'int32',
  l_quantity: money,
  l_extendedprice: money,
  l_tax: money,
  l_receiptdate: 'day',
  l_shipinstruct: 'string',
  l_comment: 'string',
} as const;

export const order = {
  o_orderkey: 'int',
  o_custkey: 'int',
  o_orderstatus: 'string',
  o_totalprice: money,
  o_orderdate: 'day',
  o_clerk: 'string',
  o_comment: 'string',
} as const;

export const lineitem = read('lineitem', parquet({ schema: item }));
export const orders = read('orders', parquet({ schema: order }));
export const customer = read(
  'customer',
  parquet({ schema: { c_custkey: 'int', c_name: 'string', c_acctbal: money } }),
);
