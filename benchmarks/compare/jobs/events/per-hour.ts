// Counts the orders of each hour and channel, and finds their last shipment.
import { parquet, type Dataset } from 'lisping/job';
import { fromParquet } from './tables.ts';

type Hour = { hour: string; channel: string; orders: number; last: string | null };

const hours: Dataset<Hour> = fromParquet
  .map(({ at, channel, shipped }) => ({ hour: at.slice(0, 13), channel, shipped }))
  .groupBy('hour', 'channel')
  .aggregate((a) => ({ orders: a.count(), last: a.max('shipped') }));

export default hours.write(
  parquet({ schema: { hour: 'string', channel: 'string', orders: 'int', last: 'timestamp?' } }),
);
