// Adds up the orders of each city in a CSV file.
import { csv, job, sum } from 'lisping/job';

export default job({
  input: csv({ header: true }),
  map(order, emit) {
    emit(order['city']!, Number(order['cents']));
  },
  combine: sum,
  reduce(city, cents, emit) {
    emit(city, sum(cents));
  },
});
