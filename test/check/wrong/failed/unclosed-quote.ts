// Scans for the closing quote, and never stops if a truncated line has none.
import { job } from 'lisping';

export default job({
  map(line, emit) {
    const start = line.indexOf('"') + 1;
    if (start === 0) return;
    let end = start;
    while (line[end] !== '"') end++;
    emit(line.slice(start, end));
  },
});
