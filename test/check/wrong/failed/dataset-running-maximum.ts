// Keeps a maximum between rows. A second call on the same row gives the same result.
import { csv, read } from 'lisping';

let highest = 0;

export default read('orders', csv({ header: true, schema: { order: 'int', price: 'number' } }))
  .map(({ order, price }) => [new Date(order), (highest = Math.max(highest, price))])
  .distinct()
  .sortBy(([time]) => time!);
