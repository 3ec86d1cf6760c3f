// A dataset with what clusters differ in: a shuffle join, Parquet, and text that is not ASCII in
// each place that a user can name.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HadoopCluster } from '@lisping/test-support/hadoop';
import { lisping, scratch, writeInput } from './cluster-client.ts';

const ORDERS = 200_000;
const LOAD = `import { lines, parquet, read } from 'lisping';
export default read('ids', lines())
  .map((id) => ({ shop: id % 40, note: 'order ' + id }))
  .write(parquet({ schema: { shop: 'int', note: 'string' } }));
`;
/**
 * Each of the 40 partitions gets a row group that is large enough for the WebAssembly compressor.
 */
const JOIN = `import { jsonLines, parquet, read, sideFile } from 'lisping';
const shops = read('shops', jsonLines({ schema: { shop: 'int', city: 'string' } }));
const unit = sideFile('unit', (bytes) => new TextDecoder().decode(bytes));
export default read('orders', parquet({ schema: { shop: 'int', note: 'string' } }))
  .join(shops, 'shop', 'shop', { broadcast: false })
  .map(([{ note }, { city }], context) => {
    context.counter('gezählt');
    return { city, note: [note, context.parameter('size'), process.env.COLOR, unit.get(context)].join().repeat(3) };
  })
  .write(parquet({ schema: { city: 'string', note: 'string' } }), { partitionBy: ['city'] });
`;

/**
 * Throws unless the dataset has the parts and counters of a local run. `name` is unique in this
 * process.
 */
export async function joinLikeLocalRun(name: string, cluster: HadoopCluster): Promise<void> {
  const succeed = async (...args: string[]) => {
    const { error, parts, counters, warnings } = await lisping(cluster, ...args);
    assert.equal(error, undefined);
    return { parts, counters, warnings };
  };
  const directory = `bücher-${name}`;
  mkdirSync(join(scratch, directory));
  const ids = Array.from({ length: ORDERS }, (_, id) => `${id}\n`).join('');
  for (const [file, text] of Object.entries({
    'load.js': LOAD,
    'join.js': JOIN,
    ids,
    'maß.txt': '€',
  }))
    writeFileSync(join(scratch, file), text);
  const shops = Array.from({ length: 40 }, (_, shop) => `{"shop":${shop},"city":"Köln ${shop}"}\n`);
  await writeInput(cluster, `${directory}/märz.jsonl`, shops.join(''));
  await succeed('run', 'load.js', '--input=ids', `--output=${directory}/orders`);
  await succeed('hdfs', 'put', `${directory}/orders`, `${directory}/orders`);
  const flags = [
    `--input=orders=${directory}/orders`,
    `--input=shops=${directory}/märz.jsonl`,
    `--output=${directory}/städte`,
    '--param=size=groß',
    '--env=COLOR=grün',
    '--file=unit=maß.txt',
  ];
  // With one attempt, no retry can hide a container that YARN has killed.
  const once = ['map', 'reduce'].map((side) => `--property=mapreduce.${side}.maxattempts=1`);
  assert.deepEqual(
    await succeed('submit', 'join.js', ...flags, ...once, '--local-bytes=0'),
    await succeed('run', 'join.js', ...flags),
  );
}
