// Drops duplicates in `map` only to shuffle less. `reduce` drops those of different tasks.
import { job } from 'lisping';

const seen = new Set<string>();

export default job({
  map(line, emit) {
    const [, user = ''] = line.split(' ');
    if (!seen.has(user)) emit(user);
    seen.add(user);
  },
  reduce: (user, _visits, emit) => emit(user),
});
