// Groups by `JSON.stringify`, which differs for equal objects with another order of properties.
import { job, jsonLines, sum } from 'lisping';

export default job({
  input: jsonLines<{ device: object }>(),
  map: ({ device }, emit) => emit(JSON.stringify(device), 1),
  combine: sum,
  reduce: (device, counts, emit) => emit(device, sum(counts)),
});
