// Counts how often each word occurs, ignoring case and punctuation.
import { job, sum } from 'lisping';

/** Letters of any script, with inner apostrophes as in "don't". */
const WORD = /[\p{L}\p{M}]+(?:['’][\p{L}\p{M}]+)*/gu;

export default job({
  name: 'word-count',

  // Called once per line of the input.
  map(line, emit) {
    for (const [word] of line.toLowerCase().normalize().matchAll(WORD)) emit(word, 1);
  },

  // Adds up the counts within each map task, so that less data crosses the network.
  combine: sum,

  // Called once per word, with the partial counts of the map tasks in no particular order.
  reduce(word, counts, emit) {
    emit(word, sum(counts));
  },
});
