// The inputs and the first lines of the programs in run/datasets.test.ts and
// run/datasets.long.test.ts.

export const SHOP_FILES: Readonly<Record<string, string>> = {
  'shop/sales.csv': 'id,n\n1,5\n',
  'shop/items/id=1/part-0': 'n\n7\n',
  'other.csv': 'id,n\n1,6\n',
  'twice/sales.csv': '',
  'twice/sales.tsv': '',
  'mixed/sales.csv': 'id,n\n1,1\n',
  'mixed/returns.csv': 'id,n\n1,2\n',
  'id=2/a.csv': 'n\n8\n',
};

/** Four lines of code that define the datasets `sales`, `items` and `large`. */
export const TABLES = `const format = csv({ header: true, schema: { id: 'int', n: 'int' } });
const sales = read('sales', format);
const items = read('items', format);
const large = sales.flatMap(() => Array.from({ length: 40 }, () => ({ id: 1, text: 'x'.repeat(125_000) })));`;
