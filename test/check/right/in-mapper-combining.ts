// Keeps counts between records, and emits them in `mapCleanup`.
import { job, sum, type Emit } from 'lisping';

const counts = new Map<string, number>();

export default job({
  mapSetup: () => counts.clear(),
  map(line, _emit: Emit<string, number>) {
    const [, user = ''] = line.split(' ');
    counts.set(user, (counts.get(user) ?? 0) + 1);
  },
  mapCleanup(emit) {
    for (const [user, count] of counts) emit(user, count);
  },
  reduce: (user, partial, emit) => emit(user, sum(partial)),
});
