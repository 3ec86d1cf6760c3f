// Numbers the users with a module-level counter, which starts again in each reduce task.
import { job } from 'lisping';

let nextId = 1;

export default job({
  map: (line, emit) => emit(line.split(' ')[1] ?? ''),
  reduce: (user, _visits, emit) => emit(user, nextId++),
});
