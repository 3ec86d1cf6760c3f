// Lines in UTF-16, which Hadoop splits within characters.
import { job, lines } from 'lisping';

export default job({
  name: 'utf-16',
  input: lines({ encoding: 'utf-16le' }),
  map(line, emit, { input }) {
    emit(String(input.offset), line);
  },
});
