// The inbox and the tables of the lake, and the steps between them.
import { day, decimal, desc, jsonLines, parquet, read, type Dataset, type RowOf } from 'lisping';

const event = {
  id: 'string',
  at: 'timestamp',
  sent: 'timestamp',
  customer: { id: 'string' },
  store: 'int',
  items: [{ product: 'int', quantity: 'int', amount: 'decimal(9,2)' }],
} as const;
const arrival = { ...event, arrived: 'day' } as const;
type Arrival = RowOf<typeof arrival>;

export const inbox = jsonLines({ schema: event });
export const raw = parquet({ schema: arrival });
export const quarantine = parquet({ schema: { reason: 'string', text: 'string', arrived: 'day' } });
export const clean = parquet({
  schema: { ...arrival, customer: 'string', total: 'decimal(12,2)', day: 'day' },
});
const perStore = parquet({
  schema: { store: 'int', baskets: 'int', customers: 'int', revenue: 'decimal(15,2)', day: 'day' },
});

export function problemOf({ items, at, sent }: Arrival): string | null {
  if (items.length === 0) return 'no items';
  if (items.some((item) => item.amount.compare(0) < 0)) return 'negative amount';
  return at > sent ? 'sent before it happened' : null;
}

/** Returns the latest valid version of each basket. */
export const basketsOf = (events: Dataset<Arrival>) =>
  events
    .filter((each) => problemOf(each) === null)
    .groupBy('id')
    .sortBy(desc('sent'), 'arrived')
    .limit(1)
    .map((each) => ({
      ...each,
      customer: each.customer.id,
      total: each.items.reduce((sum, item) => sum.plus(item.amount), decimal(0)),
      day: day(each.at),
    }));

export const report = read('clean', clean)
  .groupBy('day', 'store')
  .aggregate((a) => ({
    baskets: a.count(),
    customers: a.countDistinct('customer'),
    revenue: a.sum('total'),
  }))
  .write(perStore);
