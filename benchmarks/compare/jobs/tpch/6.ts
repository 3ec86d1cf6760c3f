// TPC-H 6: a scan with a selective filter and one sum.
import type { JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { isIn1994, tables } from './tables.ts';

export default (context: JobContext) =>
  asText(
    tables(context)
      .lineitem.filter((item) => isIn1994(item.l_shipdate) && item.l_quantity < 24)
      .filter((item) => item.l_discount >= 0.05 && item.l_discount <= 0.07)
      .aggregate((a) => ({ revenue: a.sum((item) => item.l_extendedprice * item.l_discount) })),
  );
