// Reads a file on first use and keeps it in a module-level variable. Adds fractions exactly.
import { readFileSync } from 'node:fs';
import { csv, exactSum, job } from 'lisping';

let rates: Record<string, number> | undefined;

export default job({
  input: csv({ header: true }),
  map({ item = '', price, currency = '' }, emit, context) {
    rates ??= JSON.parse(readFileSync(context.file('rates'), 'utf8')) as Record<string, number>;
    emit(item, Number(price) * (rates[currency] ?? 1));
  },
  combine: exactSum,
  reduce: (item, euros, emit) => emit(item, exactSum(euros).toFixed(2)),
});
