// Takes the first value for the earliest, but values arrive in any order.
import { job, type Emit } from 'lisping';

export default job({
  map(line, emit: Emit<string, string>) {
    const [, user = '', path = ''] = line.split(' ');
    emit(user, path);
  },
  reduce(user, paths, emit) {
    const [first] = paths;
    emit(user, first);
  },
});
