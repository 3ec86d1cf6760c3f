// Rewrites the orders with two columns of their customers.
import { parquet } from 'lisping/job';
import { customer, money, order, orders } from './tables.ts';

export default orders
  .lookup(customer, 'o_custkey', 'c_custkey', ['c_name', 'c_acctbal'], { required: true })
  .write(parquet({ schema: { ...order, c_name: 'string', c_acctbal: money } }));
