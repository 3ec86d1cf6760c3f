// Orders with times, decimals and nested columns, in three formats.
import { csv, jsonLines, parquet, read } from 'lisping/job';

const common = { id: 'string', at: 'timestamp' } as const;
const delivery = { channel: 'string', gift: 'boolean', shipped: 'timestamp?' } as const;
const item = { sku: 'string', quantity: 'int', price: 'decimal(9,2)' } as const;
export const nested = {
  ...common,
  customer: { id: 'int', country: 'string' },
  ...delivery,
  items: [item],
} as const;
export const flat = { ...common, customer: 'int', ...delivery, total: 'decimal(12,2)' } as const;

export const fromJson = read('orders_json', jsonLines({ schema: nested }));
export const fromCsv = read('orders_csv', csv({ header: true, schema: flat }));
export const fromParquet = read('orders_parquet', parquet({ schema: nested }));
