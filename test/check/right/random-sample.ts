// Samples with `context.random()`, which a retry repeats.
import { job } from 'lisping';

export default job({
  map(line, emit, context) {
    if (context.random() < 0.25) emit(line);
  },
});
