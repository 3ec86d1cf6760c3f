// Truncates a Date in place, although another operator sees the same row.
import { csv, outputs, read } from 'lisping';

const times = read('orders', csv({ header: true, schema: { order: 'int' } }))
  .map(({ order }) => new Date(order))
  .distinct();

export default outputs({ times, seconds: times.map((time) => time.setUTCMilliseconds(0)) });
