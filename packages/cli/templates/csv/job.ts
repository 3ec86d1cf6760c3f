// Reads orders from CSV files, and writes the revenue of each region and month as CSV.
import { csv, job, sum, text, tuple } from 'lisping';

export default job({
  name: 'revenue',
  // If no field contains a line break, many map tasks can share one large file.
  input: csv({ header: true, quotedNewlines: false }),
  key: tuple(text(), text()),
  output: csv({ columns: ['region', 'month', 'revenue'], header: true }),

  // Called once per row.
  map({ date, region, quantity, price, status }, emit, context) {
    if (status === 'canceled') return;
    // Money is added in whole cents, because a sum of fractions depends on their order.
    const cents = Number(quantity) * Math.round(Number(price) * 100);
    if (date && region && quantity && price && Number.isInteger(cents)) {
      emit([region, date.slice(0, 7)], cents);
    } else {
      context.counter('invalid orders');
    }
  },

  // Adds up the cents within each map task, so that less data crosses the network.
  combine: sum,

  // Called once per key, with the partial sums of the map tasks in no particular order.
  reduce(regionAndMonth, cents, emit) {
    emit(regionAndMonth, (sum(cents) / 100).toFixed(2));
  },
});
