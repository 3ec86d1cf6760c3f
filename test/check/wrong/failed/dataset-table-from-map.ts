// Joins through a variable, but the tasks that read the orders never see the customers.
import { csv, read } from 'lisping';

const names = new Map<string, string>();

const customers = read('customers', csv({ header: true })).map(({ customer = '', name = '' }) => {
  names.set(customer, name);
  return { name };
});
const orders = read('orders', csv({ header: true })).map(({ customer = '' }) => ({
  name: names.get(customer) ?? 'unknown',
}));

export default customers
  .union(orders)
  .groupBy('name')
  .aggregate((a) => ({ rows: a.count() }));
