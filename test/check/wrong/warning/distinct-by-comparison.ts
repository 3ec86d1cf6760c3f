// Skips duplicates among sorted values with `>`, which puts emoji elsewhere than the shuffle does.
import { job, type Emit } from 'lisping';

export default job({
  sortValues: true,
  map(line, emit: Emit<string, string>) {
    for (const word of line.toLowerCase().split(' ')) emit('vocabulary', word);
  },
  reduce(key, words, emit) {
    let [previous, distinct] = ['', 0];
    for (const word of words) {
      if (word > previous) distinct++;
      previous = word;
    }
    emit(key, distinct);
  },
});
