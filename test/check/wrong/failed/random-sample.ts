// Samples with `Math.random()`, so a retry picks other records.
import { job } from 'lisping';

export default job({
  map(line, emit) {
    if (Math.random() < 0.25) emit(line);
  },
});
