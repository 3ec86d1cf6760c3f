// Counts partial sums in `reduce`. Its setup function has nothing to do with that.
import { count, job, sum } from 'lisping';

let slowMillis: number;

export default job({
  mapSetup(context) {
    slowMillis = Number(context.parameter('slow', '100'));
  },
  map(line, emit) {
    const [, , path = '', , millis] = line.split(' ');
    if (Number(millis) > slowMillis) emit(path, 1);
  },
  combine: sum,
  reduce: (path, ones, emit) => emit(path, count(ones)),
});
