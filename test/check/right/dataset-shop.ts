// A cache, a fold that collects a list, a broadcast, a loop, a total sort and a partitioned output.
import { csv, jsonLines, outputs, read } from 'lisping';

const customers = read(
  'customers',
  csv({ header: true, schema: { customer: 'int', name: 'string' } }),
);
const orders = read('orders', csv({ header: true, schema: { customer: 'int', item: 'string' } }));

const cache = new Map<string, string>();
const upper = (text: string): string =>
  cache.get(text) ?? cache.set(text, text.toUpperCase()).get(text)!;

const items = orders
  .join(customers, 'customer', 'customer', { broadcast: true })
  .groupBy(([, { name }]) => name)
  .aggregate((a) => ({
    items: a.fold<string[]>({
      start: () => [],
      add: (list, [{ item }]) => [...list, upper(item)],
      merge: (left, right) => [...left, ...right],
    }),
  }))
  .map(({ key, items: list }) => ({ name: key, items: list.toSorted((x, y) => (x < y ? -1 : 1)) }))
  .sortBy('name');

const halved = customers
  .map(({ customer }) => customer * 8)
  .iterate((numbers) => numbers.map((n) => Math.ceil(n / 2)).distinct(), { times: 4 });

export default outputs({
  items,
  halved,
  orders: orders.write(jsonLines(), { partitionBy: ['customer'] }),
});
