// A tuple key, a secondary sort by a fraction, and CSV output with a header and quoted line breaks.
import { csv, job, sortableInt, sortableNumber, text, tuple } from 'lisping';

export default job({
  name: 'table',
  key: tuple(text(), sortableInt()),
  value: tuple(sortableNumber(), text()),
  sortValues: true,
  output: csv({ columns: ['name', 'length', 'score', 'note'], header: true }),
  map(line, emit) {
    const [name = '', score, note = ''] = line.split(' ');
    emit([name, name.length], [Number(score), note.replaceAll('|', '\n')]);
  },
  reduce(key, rows, emit) {
    for (const row of rows) emit(key, row);
  },
});
