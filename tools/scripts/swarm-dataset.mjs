// The dataset of `npm run swarm`: a join, an aggregation and a sort, which take several passes.
import { csv, desc, read } from 'lisping';

const items = read('items', csv({ header: true, schema: { item: 'int', aisle: 'int' } }));
const sales = read('sales', csv({ header: true, schema: { item: 'int', quantity: 'int' } }));

const sold = sales.groupBy('item').aggregate((a) => ({ quantity: a.sum('quantity') }));

export default sold
  .join(items, 'item', 'item')
  .map(([{ quantity }, { aisle }]) => ({ aisle, quantity }))
  .groupBy('aisle')
  .aggregate((a) => ({ quantity: a.sum('quantity') }))
  .sortBy(desc('quantity'));
