// Keeps a module-level cache, which never changes the output.
import { job, sum } from 'lisping';

const sections = new Map<string, string>();

export default job({
  map(line, emit) {
    const [, , path = ''] = line.split(' ');
    const section = sections.get(path) ?? path.split('/')[1] ?? '';
    sections.set(path, section);
    emit(section, 1);
  },
  combine: sum,
  reduce: (section, counts, emit) => emit(section, sum(counts)),
});
