// TPC-H 18: an aggregate with one group per order, and two joins that find the largest orders.
import { desc, type JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { tables } from './tables.ts';

export default (context: JobContext) => {
  const { customer, orders, lineitem } = tables(context);
  const large = lineitem
    .groupBy('l_orderkey')
    .aggregate((a) => ({ quantity: a.sum('l_quantity') }))
    .filter((order) => order.quantity > 300);
  return asText(
    orders
      .join(large, 'o_orderkey', 'l_orderkey')
      .map(([order, { quantity }]) => ({ ...order, quantity }))
      .join(customer, 'o_custkey', 'c_custkey')
      .map(([order, buyer]) => ({ ...order, ...buyer }))
      .select('c_name', 'c_custkey', 'o_orderkey', 'o_orderdate', 'o_totalprice', 'quantity')
      .sortBy(desc('o_totalprice'), 'o_orderdate')
      .limit(100),
  );
};
