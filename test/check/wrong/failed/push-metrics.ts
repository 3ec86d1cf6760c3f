// Sends totals to a metrics server from `reduce`, which every retry does again.
import { connect } from 'node:net';
import { job, sum } from 'lisping';

export default job({
  map: (line, emit) => emit(line.split(' ')[3] ?? '', 1),
  combine: sum,
  reduce(status, counts, emit) {
    const total = sum(counts);
    const socket = connect(9, '127.0.0.1').on('error', () => undefined);
    socket.end(`requests.${status} ${total}\n`);
    emit(status, total);
  },
});
