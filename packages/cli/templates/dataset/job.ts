// Joins orders with their customers, and writes the ten countries with the highest revenue.
import { csv, desc, read } from 'lisping';

// `--input input` finds input/orders.csv and input/customers.csv by these names. A schema lists the
// columns to read. `lisping head FILE` prints one to start from.
const orders = read(
  'orders',
  csv({ header: true, schema: { customer: 'string', total: 'decimal(9,2)', status: 'string' } }),
);
const customers = read(
  'customers',
  csv({ header: true, schema: { customer: 'string', country: 'string' } }),
);

// Without `.write(format)`, the rows are written as JSON Lines.
export default orders
  .filter((order) => order.status !== 'canceled')
  .join(customers, 'customer', 'customer')
  .map(([order, customer]) => ({ country: customer.country, total: order.total }))
  .groupBy('country')
  .aggregate((a) => ({ orders: a.count(), revenue: a.sum('total') }))
  .sortBy(desc('revenue'))
  .limit(10);
