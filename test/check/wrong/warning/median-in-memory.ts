// Sorts all values of a key in an array, which a popular key does not fit in.
import { job, type Emit } from 'lisping';

export default job({
  map(line, emit: Emit<string, number>) {
    const [, , path = '', , millis] = line.split(' ');
    emit(path, Number(millis));
  },
  reduce(path, times, emit) {
    const sorted = [...times].sort((a, b) => a - b);
    emit(path, sorted[sorted.length >> 1]);
  },
});
