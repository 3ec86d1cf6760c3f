// Expects a customer to arrive before their orders, without `sortValues`.
import { csv, job, type Emit } from 'lisping';

export default job({
  input: csv({ header: true }),
  map({ customer = '', name, item = '' }, emit: Emit<string, { name?: string; item?: string }>) {
    emit(customer, name === undefined ? { item } : { name });
  },
  reduce(_customer, rows, emit) {
    let name: string | undefined;
    for (const row of rows) {
      if (row.name !== undefined) name = row.name;
      else if (name !== undefined) emit(name, row.item);
    }
  },
});
