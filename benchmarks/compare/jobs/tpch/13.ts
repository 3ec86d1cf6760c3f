// TPC-H 13: an outer join and two aggregates, for the number of customers by their number of
// orders.
import { desc, type JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { tables } from './tables.ts';

export default (context: JobContext) => {
  const { customer, orders } = tables(context);
  const placed = orders
    .filter((order) => !/special.*requests/.test(order.o_comment))
    .groupBy('o_custkey')
    .aggregate((a) => ({ n: a.count() }));
  return asText(
    customer
      .leftJoin(placed, 'c_custkey', 'o_custkey')
      .map(([, found]) => ({ orders: found?.n ?? 0 }))
      .groupBy('orders')
      .aggregate((a) => ({ customers: a.count() }))
      .sortBy(desc('customers'), desc('orders')),
  );
};
