// Blames an outage on the request before it, which may be in another split. Only one line is a 503.
import { job, sum, type Emit } from 'lisping';

let previous = 'unknown';

export default job({
  map(line, emit: Emit<string, number>) {
    const [time = '', , , status] = line.split(' ');
    if (status === '503') emit(previous, 1);
    else previous = time;
  },
  reduce: (time, outages, emit) => emit(time, sum(outages)),
});
