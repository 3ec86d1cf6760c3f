// TPC-H 21: an aggregate with one group per order, to find the suppliers that alone delayed a
// shared order.
import { desc, type JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { tables } from './tables.ts';

export default (context: JobContext) => {
  const { nation, supplier, orders, lineitem } = tables(context);
  const home = nation.filter((each) => each.n_name === 'SAUDI ARABIA');
  const delayed = lineitem
    .map((item) => ({
      ...item,
      late: item.l_receiptdate > item.l_commitdate ? item.l_suppkey : null,
    }))
    .groupBy('l_orderkey')
    .aggregate((a) => ({
      first: a.min('l_suppkey'),
      last: a.max('l_suppkey'),
      firstLate: a.min('late'),
      lastLate: a.max('late'),
      items: a.count((item) => item.late !== null),
    }))
    .filter((order) => order.first !== order.last && order.firstLate === order.lastLate);
  return asText(
    delayed
      .semiJoin(
        orders.filter((order) => order.o_orderstatus === 'F'),
        'l_orderkey',
        'o_orderkey',
      )
      .join(supplier.semiJoin(home, 's_nationkey', 'n_nationkey'), 'firstLate', 's_suppkey')
      .map(([order, seller]) => ({ name: seller.s_name, items: order.items }))
      .groupBy('name')
      .aggregate((a) => ({ waiting: a.sum('items') }))
      .sortBy(desc('waiting'), 'name')
      .limit(100),
  );
};
