// Rewrites the orders that are not gifts, with their nested columns.
import { parquet } from 'lisping/job';
import { fromParquet, nested } from './tables.ts';

export default fromParquet.filter((order) => !order.gift).write(parquet({ schema: nested }));
