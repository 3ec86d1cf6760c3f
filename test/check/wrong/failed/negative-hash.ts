// Partitions by Java's `hashCode`, which overflows to a negative number for long keys.
import { job, sum } from 'lisping';

export default job({
  reduces: 4,
  map: (line, emit) => emit(line.split(' ')[2] ?? '', 1),
  partition(path, partitions) {
    let hash = 0;
    for (let at = 0; at < path.length; at++) hash = (hash * 31 + path.charCodeAt(at)) | 0;
    return hash % partitions;
  },
  combine: sum,
  reduce: (path, counts, emit) => emit(path, sum(counts)),
});
