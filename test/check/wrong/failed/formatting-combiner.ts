// Uses the reducer as the combiner, so numbers come back to it as formatted strings.
import { job, type Emit } from 'lisping';

function slowest(path: string, times: Iterable<unknown>, emit: Emit<string, unknown>): void {
  let most = 0;
  for (const millis of times) most = Math.max(most, Number(millis));
  emit(path, `${most} ms`);
}

export default job({
  map(line, emit) {
    const [, , path = '', , millis] = line.split(' ');
    emit(path, Number(millis));
  },
  combine: slowest,
  reduce: slowest,
});
