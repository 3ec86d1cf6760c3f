// Normalizes its keys, and partitions them by a range of its own.
import { job, sum } from 'lisping';

export default job({
  reduces: 2,
  map(line, emit) {
    for (const [word] of line
      .normalize()
      .toLowerCase()
      .matchAll(/\p{L}+/gu))
      emit(word, 1);
  },
  partition: (word, partitions) => (word < 'n' ? 0 : partitions - 1),
  combine: sum,
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});
