// Records that end at a blank line.
import { job, lines, type Emit } from 'lisping';

export default job({
  name: 'paragraphs',
  input: lines({ delimiter: '\n\n' }),
  map(paragraph, emit: Emit<unknown, unknown>, { input }) {
    emit(input.offset, [paragraph]);
  },
});
