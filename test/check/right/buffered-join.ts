// Joins in `reduce`, whichever side comes first. Only the order of its output lines varies.
import { csv, job, type Emit } from 'lisping';

export default job({
  input: csv({ header: true }),
  map({ customer = '', name, item = '' }, emit: Emit<string, { name?: string; item?: string }>) {
    emit(customer, name === undefined ? { item } : { name });
  },
  reduce(_customer, rows, emit) {
    const names: string[] = [];
    const items: string[] = [];
    for (const { name, item = '' } of rows) {
      if (name === undefined) items.push(item);
      else names.push(name);
    }
    for (const name of names) for (const item of items) emit(name, item);
  },
});
