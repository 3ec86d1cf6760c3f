// Joins orders with their customers. Both tables may be larger than memory: the shuffle brings the
// rows of one customer together, and reduce() holds only one of them at a time.
import { basename } from 'node:path';
import { csv, job, json, sortableInt, tuple } from 'lisping';

type Row = Record<string, string>;

/** Each row is tagged with its table. Values are sorted, so a customer precedes their orders. */
const CUSTOMER = 0;
const ORDER = 1;

export default job({
  name: 'orders-with-customers',
  // If no field contains a line break, many map tasks can share one large file.
  input: csv({ header: true, quotedNewlines: false }),
  value: tuple(sortableInt(), json<Row>()),
  sortValues: true,
  output: csv({ columns: ['order', 'date', 'total', 'name', 'country'], header: true }),

  // Called once per row of either table.
  map(row, emit, context) {
    const table = basename(context.input.file).startsWith('customers') ? CUSTOMER : ORDER;
    if (row.customer) emit(row.customer, [table, row]);
    else context.counter('rows without a customer id');
  },

  // Called once per customer id. This is an inner join.
  reduce(id, rows, emit, context) {
    let customer: Row | undefined;
    for (const [table, row] of rows) {
      if (table === CUSTOMER) {
        if (customer !== undefined) throw new Error(`Duplicate customer ${id}`);
        customer = row;
      } else if (customer === undefined) {
        context.counter('orders of unknown customers');
      } else {
        emit([row.order, row.date, row.total], [customer.name, customer.country]);
      }
    }
  },
});
