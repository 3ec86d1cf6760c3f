// Skips the first line of every split, but only the first split has the header.
import { job, sum } from 'lisping';

let isHeader: boolean;

export default job({
  mapSetup() {
    isHeader = true;
  },
  map(line, emit) {
    if (!isHeader) emit(line.split(',')[2] ?? '', 1);
    isHeader = false;
  },
  combine: sum,
  reduce: (item, counts, emit) => emit(item, sum(counts)),
});
