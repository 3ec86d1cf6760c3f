// Starts the fold at the monthly fee, which is then charged once per accumulator.
import { csv, job, sum } from 'lisping';

const FEE_CENTS = 499;

export default job({
  input: csv({ header: true }),
  map: ({ customer = '', price }, emit) => emit(customer, Math.round(Number(price) * 100)),
  combine: {
    start: () => FEE_CENTS,
    add: (bill: number, cents: number) => bill + cents,
    merge: (a: number, b: number) => a + b,
  },
  reduce: (customer, bills, emit) => emit(customer, sum(bills)),
});
