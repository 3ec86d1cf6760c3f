// Emits only from its cleanup functions, including those of map tasks without records.
import { job, sum } from 'lisping';

let lines = 0;
let total = 0;

export default job({
  name: 'lifecycle',
  mapSetup() {
    lines = 0;
  },
  map() {
    lines++;
  },
  mapCleanup: (emit, context) => emit(`task ${context.task}`, lines + 100),
  combine: sum,
  reduceSetup() {
    total = 0;
  },
  reduce(_key, counts) {
    total += sum(counts);
  },
  reduceCleanup: (emit, context) => emit(context.task, total),
});
