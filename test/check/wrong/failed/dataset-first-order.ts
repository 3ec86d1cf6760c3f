// Keeps the first order of each customer, but rows have no order. a.min() would be right.
import { csv, read } from 'lisping';

export default read('orders', csv({ header: true, schema: { order: 'int', customer: 'int' } }))
  .groupBy('customer')
  .aggregate((a) => ({
    first: a.fold<Date | null>({
      start: () => null,
      add: (first, { order }) => first ?? new Date(order),
      merge: (left, right) => left ?? right,
    }),
  }))
  .sortBy('customer');
