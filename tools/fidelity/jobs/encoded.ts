// Lines in a single-byte encoding.
import { job, lines } from 'lisping';

export default job({
  name: 'encoded',
  input: lines({ encoding: 'windows-1252' }),
  map(line, emit, { input }) {
    emit(String(input.offset), line);
  },
});
