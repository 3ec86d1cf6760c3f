// Adds prices with `+`, whose rounding depends on the order.
import { csv, job, type Emit } from 'lisping';

export default job({
  input: csv({ header: true }),
  map: ({ currency = '', price }, emit: Emit<string, number>) => emit(currency, Number(price)),
  reduce(currency, prices, emit) {
    let total = 0;
    for (const price of prices) total += price;
    emit(currency, total);
  },
});
