// Takes a setting from an environment variable that the cluster does not have.
import { job } from 'lisping';

export default job({
  map(line, emit) {
    const [, , path = '', , millis] = line.split(' ');
    if (Number(millis) > Number(process.env['SLOW_MILLIS'] ?? 100)) emit(path, millis);
  },
});
