// Rewrites the line items with one more decimal column.
import { parquet } from 'lisping/job';
import { item, lineitem } from './tables.ts';

export default lineitem
  .map((row) => ({ ...row, tax: row.l_extendedprice.times(row.l_tax) }))
  .write(parquet({ schema: { ...item, tax: 'decimal(18,4)' } }));
