// Combines a sum and a count, and divides only in `reduce`.
import { csv, job, type Emit } from 'lisping';

type Mean = [total: number, count: number];

function add(means: Iterable<Mean>): Mean {
  let all: Mean = [0, 0];
  for (const [total, count] of means) all = [all[0] + total, all[1] + count];
  return all;
}

export default job({
  input: csv({ header: true }),
  map: ({ item = '', quantity }, emit: Emit<string, Mean>) => emit(item, [Number(quantity), 1]),
  combine: (item: string, means: Iterable<Mean>, emit: Emit<string, Mean>) =>
    emit(item, add(means)),
  reduce(item, means, emit) {
    const [total, count] = add(means);
    emit(item, total / count);
  },
});
