// Splittable CSV with a header, comments, and malformed rows that are skipped.
import { csv, job, type Emit } from 'lisping';

export default job({
  name: 'dirty-csv',
  input: csv({ header: true, quotedNewlines: false, comment: '#', malformed: 'skip' }),
  map(row, emit: Emit<unknown, unknown>, { input }) {
    emit(input.offset, row);
  },
});
