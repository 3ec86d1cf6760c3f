// Parses CSV with `split(',')`, and so takes the header for an order.
import { job, sum } from 'lisping';

export default job({
  map(line, emit) {
    const [, , item = '', quantity] = line.split(',');
    emit(item, Number(quantity));
  },
  combine: sum,
  reduce: (item, quantities, emit) => emit(item, sum(quantities)),
});
