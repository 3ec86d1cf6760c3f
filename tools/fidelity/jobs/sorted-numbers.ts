// A secondary sort by an integer and by JSON, whose numbers are ordered by value.
import { int, job, json, tuple } from 'lisping';

export default job({
  name: 'sorted-numbers',
  value: tuple(int(), json()),
  sortValues: true,
  map(line, emit) {
    const [key = '', rank, data = ''] = line.split(' ');
    emit(key, [Number(rank), JSON.parse(data)]);
  },
  reduce: (key, values, emit) => emit(key, [...values]),
});
