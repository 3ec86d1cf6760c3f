// TPC-H 3: two joins of filtered tables, and the ten unshipped orders with the highest revenue.
import { desc, type JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { discountedPrice, tables } from './tables.ts';

const DAY = new Date('1995-03-15');

export default (context: JobContext) => {
  const { customer, orders, lineitem } = tables(context);
  const segment = customer.filter((each) => each.c_mktsegment === 'BUILDING');
  const ordered = orders
    .filter((order) => order.o_orderdate < DAY)
    .semiJoin(segment, 'o_custkey', 'c_custkey');
  return asText(
    lineitem
      .filter((item) => item.l_shipdate > DAY)
      .join(ordered, 'l_orderkey', 'o_orderkey')
      .map(([item, order]) => ({ ...order, price: discountedPrice(item) }))
      .groupBy('o_orderkey', 'o_orderdate', 'o_shippriority')
      .aggregate((a) => ({ revenue: a.sum('price') }))
      .sortBy(desc('revenue'), 'o_orderdate')
      .limit(10)
      .select('o_orderkey', 'revenue', 'o_orderdate', 'o_shippriority'),
  );
};
