// Counts the requests in `map` and reads the total in `reduce`, which runs in another task.
import { job, sum, type Emit } from 'lisping';

let total = 0;

export default job({
  map(line, emit: Emit<string, number>) {
    total++;
    emit(line.split(' ')[3] ?? '', 1);
  },
  reduce: (status, ones, emit) => emit(status, `${sum(ones)} of ${total}`),
});
