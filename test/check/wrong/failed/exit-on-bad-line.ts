// Exits the process on a malformed line, like the script that it was ported from.
import { job, sum } from 'lisping';

export default job({
  map(line, emit) {
    const [, , , status] = line.split(' ');
    if (status === undefined) process.exit(1);
    emit(status, 1);
  },
  combine: sum,
  reduce: (status, counts, emit) => emit(status, sum(counts)),
});
