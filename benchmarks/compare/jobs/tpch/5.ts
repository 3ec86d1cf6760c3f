// TPC-H 5: five joins, for the revenue of sales in which buyer and supplier are of one Asian
// nation.
import { desc, type JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { discountedPrice, isIn1994, tables } from './tables.ts';

export default (context: JobContext) => {
  const { region, nation, supplier, customer, orders, lineitem } = tables(context);
  const asia = region.filter((each) => each.r_name === 'ASIA');
  const sellers = supplier
    .join(nation.semiJoin(asia, 'n_regionkey', 'r_regionkey'), 's_nationkey', 'n_nationkey')
    .map(([seller, home]) => ({ ...seller, ...home }));
  const ordered = orders
    .filter((order) => isIn1994(order.o_orderdate))
    .join(customer, 'o_custkey', 'c_custkey')
    .map(([order, buyer]) => ({ ...order, ...buyer }));
  return asText(
    lineitem
      .join(ordered, 'l_orderkey', 'o_orderkey')
      .map(([item, order]) => ({ ...item, ...order }))
      .join(sellers, ['l_suppkey', 'c_nationkey'], ['s_suppkey', 's_nationkey'])
      .map(([item, seller]) => ({ nation: seller.n_name, price: discountedPrice(item) }))
      .groupBy('nation')
      .aggregate((a) => ({ revenue: a.sum('price') }))
      .sortBy(desc('revenue')),
  );
};
