// `merge` was copied from `add`, so it counts a whole accumulator as one request.
import { job } from 'lisping';

type Mean = { total: number; count: number };
const start = (): Mean => ({ total: 0, count: 0 });
const add = (a: Mean, millis: number): Mean => ({ total: a.total + millis, count: a.count + 1 });
const merge = (a: Mean, b: Mean): Mean => ({ total: a.total + b.total, count: a.count + 1 });

export default job({
  map(line, emit) {
    const [, , path = '', , millis] = line.split(' ');
    emit(path, Number(millis));
  },
  combine: { start, add, merge },
  reduce(path, means, emit) {
    let all = start();
    for (const mean of means) all = merge(all, mean);
    emit(path, all.total / all.count);
  },
});
