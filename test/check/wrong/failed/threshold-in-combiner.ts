// Drops rare words in the combiner, which sees only a part of each count.
import { job, sum, type Emit } from 'lisping';

function frequent(word: string, counts: Iterable<number>, emit: Emit<string, number>): void {
  const total = sum(counts);
  if (total >= 3) emit(word, total);
}

export default job({
  map(line, emit: Emit<string, number>) {
    for (const word of line.toLowerCase().split(' ')) emit(word, 1);
  },
  combine: frequent,
  reduce: frequent,
});
