// Uses the reducer as the combiner, but a mean of means is not the mean.
import { csv, job, type Emit } from 'lisping';

function mean(item: string, quantities: Iterable<number>, emit: Emit<string, number>): void {
  let [total, count] = [0, 0];
  for (const quantity of quantities) [total, count] = [total + quantity, count + 1];
  emit(item, total / count);
}

export default job({
  input: csv({ header: true }),
  map: ({ item = '', quantity }, emit: Emit<string, number>) => emit(item, Number(quantity)),
  combine: mean,
  reduce: mean,
});
