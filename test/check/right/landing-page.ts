// Takes the first value, which `sortValues` makes the earliest.
import { job, text, tuple } from 'lisping';

export default job({
  value: tuple(text(), text()),
  sortValues: true,
  map(line, emit) {
    const [time = '', user = '', path = ''] = line.split(' ');
    emit(user, [time, path]);
  },
  reduce(user, visits, emit) {
    const [first] = visits;
    emit(user, first?.[1]);
  },
});
