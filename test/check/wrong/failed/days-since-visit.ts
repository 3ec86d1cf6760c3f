// Reads the clock, so a retry after midnight gives other ages.
import { job, min } from 'lisping';

const DAY = 86_400_000;

export default job({
  map(line, emit) {
    const [time = '', user = ''] = line.split(' ');
    emit(user, Math.floor((Date.now() - Date.parse(time)) / DAY));
  },
  combine: min,
  reduce: (user, days, emit) => emit(user, min(days)),
});
