// Removes duplicates with a module-level set, which each task has its own copy of.
import { job, sum } from 'lisping';

const seen = new Set<string>();

export default job({
  map(line, emit) {
    const [, user = '', path = ''] = line.split(' ');
    if (seen.has(`${user} ${path}`)) return;
    seen.add(`${user} ${path}`);
    emit(path, 1);
  },
  combine: sum,
  reduce: (path, visitors, emit) => emit(path, sum(visitors)),
});
