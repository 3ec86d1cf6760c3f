// TPC-H 1: a scan with eight aggregates over four groups.
import type { JobContext } from 'lisping/job';
import { asText } from '../as-text.ts';
import { discountedPrice, tables } from './tables.ts';

const LAST_DAY = new Date('1998-09-02');

export default (context: JobContext) =>
  asText(
    tables(context)
      .lineitem.filter((item) => item.l_shipdate <= LAST_DAY)
      .groupBy('l_returnflag', 'l_linestatus')
      .aggregate((a) => ({
        quantity: a.sum('l_quantity'),
        price: a.sum('l_extendedprice'),
        discounted: a.sum(discountedPrice),
        charged: a.sum((item) => discountedPrice(item) * (1 + item.l_tax)),
        meanQuantity: a.mean('l_quantity'),
        meanPrice: a.mean('l_extendedprice'),
        meanDiscount: a.mean('l_discount'),
        items: a.count(),
      }))
      .sortBy('l_returnflag', 'l_linestatus'),
  );
