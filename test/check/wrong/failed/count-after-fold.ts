// Counts the values in `reduce`, where they are already partial sums.
import { count, job, sum } from 'lisping';

export default job({
  map: (line, emit) => emit(line.split(' ')[3] ?? '', 1),
  combine: sum,
  reduce: (status, ones, emit) => emit(status, count(ones)),
});
