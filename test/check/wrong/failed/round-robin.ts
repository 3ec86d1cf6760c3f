// Balances the reducers by taking turns, which sends one key to several of them.
import { count, job } from 'lisping';

let turn = 0;

export default job({
  reduces: 3,
  map: (line, emit) => emit(line.split(' ')[3] ?? ''),
  partition: (_status, partitions) => turn++ % partitions,
  reduce: (status, requests, emit) => emit(status, count(requests)),
});
