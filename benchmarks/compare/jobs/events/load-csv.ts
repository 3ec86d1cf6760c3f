// Loads flat orders from CSV, and adds the day of each.
import { day, parquet } from 'lisping/job';
import { flat, fromCsv } from './tables.ts';

export default fromCsv
  .map((order) => ({ ...order, day: day(order.at) }))
  .write(parquet({ schema: { ...flat, day: 'day' } }));
