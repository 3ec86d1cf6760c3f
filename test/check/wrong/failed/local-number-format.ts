// Formats totals in the default locale, which belongs to the process and not to the job.
import { csv, exactSum, job } from 'lisping';

export default job({
  input: csv({ header: true }),
  map: ({ item = '', price }, emit) => emit(item, Number(price)),
  combine: exactSum,
  reduce: (item, prices, emit) => emit(item, exactSum(prices).toLocaleString()),
});
