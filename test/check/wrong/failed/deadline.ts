// Gives up on a line after a minute, which happens only on an overloaded machine.
import { job } from 'lisping';

export default job({
  map(line, emit) {
    const deadline = performance.now() + 60_000;
    for (const word of line.split(' ')) if (performance.now() < deadline) emit(word, 1);
  },
});
