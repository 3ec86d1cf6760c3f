// The programs and the rows with which tests load a Delta Lake table that is partitioned by day.

const HEADER = `import { csv, parquet, read } from 'lisping';
const schema = { id: 'int', price: 'decimal(9,2)?', day: 'day' };
const feed = read('feed', csv({ header: true, schema }));
const sales = read('sales', parquet({ schema }));
`;

export const TABLE_JOBS = {
  'load.mjs': `${HEADER}export default feed.write(parquet({ schema }), { partitionBy: ['day'] });`,
  'upsert.mjs': `${HEADER}export default sales.antiJoin(feed, 'id', 'id').union(feed).write(parquet({ schema }), { partitionBy: ['day'] });`,
  'merge.mjs': `${HEADER}export default sales.merge(feed, 'id', 'id').write(parquet({ schema }));`,
  'split.mjs': `import { outputs } from 'lisping';
${HEADER}export default outputs({
  copy: sales.write(parquet({ schema })),
  original: sales.map((row) => ({ ...row, note: 'new' })).write(parquet({ schema: { ...schema, note: 'string?' } })),
});`,
  'list.mjs': `${HEADER}export default sales.sortBy('id').write(csv({ schema }));`,
  'shops.mjs': `import { csv, parquet, read } from 'lisping';
const schema = { id: 'int', shop: 'string' };
export default read('feed', csv({ header: false, schema })).write(parquet({ schema }), { partitionBy: ['shop'] });`,
  'shops.csv': '1,München\n',
  'both.csv': 'id,price,day\n1,1.50,2026-03-01\n2,2.50,2026-03-02\n',
  'second.csv': 'id,price,day\n2,9.75,2026-03-02\n3,,2026-03-02\n',
};

/** The output of `list.mjs` after `both.csv`, and after `second.csv` has replaced its day. */
export const BEFORE = '1,1.50,2026-03-01\n2,2.50,2026-03-02\n';
export const AFTER = '1,1.50,2026-03-01\n2,9.75,2026-03-02\n3,,2026-03-02\n';
