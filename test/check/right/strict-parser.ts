// Rejects a malformed record with an error. Uses `Date`, but only on the record's own time, in UTC.
import { job, sum } from 'lisping';

export default job({
  map(line, emit) {
    const time = /^(\S+Z) \S+ \S+ \d{3} \d+$/.exec(line)?.[1];
    if (time === undefined) throw new Error('Not a line of an access log');
    emit(new Date(time).toISOString().slice(0, 13), 1);
  },
  combine: sum,
  reduce: (hour, counts, emit) => emit(hour, sum(counts)),
});
