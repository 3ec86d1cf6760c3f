// Appends server errors to a file, which every retry does again.
import { appendFileSync } from 'node:fs';
import { job, sum } from 'lisping';

export default job({
  map(line, emit, context) {
    const [, , path = '', status] = line.split(' ');
    if (status === '500') appendFileSync(context.parameter('log'), `${line}\n`);
    else emit(path, 1);
  },
  combine: sum,
  reduce: (path, counts, emit) => emit(path, sum(counts)),
});
