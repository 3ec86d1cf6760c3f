// Keeps the earliest order of each id.
import { parquet } from 'lisping/job';
import { fromParquet, nested } from './tables.ts';

export default fromParquet
  .groupBy('id')
  .sortBy('at')
  .limit(1)
  .write(parquet({ schema: nested }));
