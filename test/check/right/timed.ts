// Reads the clock and a variable that was passed, but the clock only affects the task's status.
import { job, jsonLines, max } from 'lisping';

export default job({
  input: jsonLines<{ user: string; change: number }>(),
  map({ user, change }, emit, context) {
    context.status(`Read ${user} at ${new Date().toISOString()}`);
    emit(`${process.env['REGION']}/${user}`, change);
  },
  combine: max,
  reduce: (user, changes, emit) => emit(user, max(changes)),
});
