// The example database of docs/guide/hive-warehouse.md, in the HDFS of a test cluster:
//
//   sales (id bigint, shop string, amount decimal(9,2)) partitioned by (dt string)   ORC, with three days
//   shops (shop string, city string)                                                 text, with commas
//   totals (shop string, total decimal(18,2)) partitioned by (dt string)             Parquet, empty
import { readFileSync } from 'node:fs';
import { webHdfs, withKerberosSession } from '@lisping/storage/hdfs';
import type { HadoopCluster, HiveMetastore } from './hadoop/state.ts';
import { createDatabase, type TestTable } from './warehouse.ts';

const DAYS = ['2026-02-28', '2026-03-01', '2026-03-02'];
const SHOPS = 'north,Oslo\nsouth,Oslo\nwest,Bergen\n';

export type Shop = Readonly<Record<'sales' | 'shops' | 'totals', TestTable>>;

/**
 * Returns the variables with which a command reaches the cluster and the metastore as the cluster's
 * user.
 */
export function clientVariables(
  { env, user, conf }: HadoopCluster,
  metastore: HiveMetastore,
): Record<string, string> {
  return {
    ...(env ?? { HADOOP_USER_NAME: user }),
    HADOOP_CONF_DIR: conf,
    HIVE_CONF_DIR: metastore.conf,
  };
}

/** Creates the database and its files, which belong to the cluster's user. */
export async function createShop(
  cluster: HadoopCluster,
  metastore: HiveMetastore,
  name = 'shop',
): Promise<Shop> {
  const variables = clientVariables(cluster, metastore);
  const directory = `${new URL(metastore.warehouse).pathname}/${name}.db`;
  await withKerberosSession({ ...process.env, ...variables }, () =>
    uploadFiles(cluster, directory),
  );
  const database = await createDatabase(variables, name);
  const sales = await database.createTable('sales', {
    format: 'orc',
    columns: { id: 'bigint', shop: 'string', amount: 'decimal(9,2)' },
    partitionBy: ['dt'],
  });
  for (const day of DAYS) await sales.addPartition([day]);
  const shops = await database.createTable('shops', {
    format: 'txt',
    columns: { shop: 'string', city: 'string' },
    serdeProperties: { 'field.delim': ',' },
  });
  const totals = await database.createTable('totals', {
    format: 'parquet',
    columns: { shop: 'string', total: 'decimal(18,2)' },
    partitionBy: ['dt'],
  });
  return { sales, shops, totals };
}

async function uploadFiles({ nameNodes, user }: HadoopCluster, directory: string): Promise<void> {
  const hdfs = webHdfs({ nameNodes, user });
  const upload = (path: string, bytes: Uint8Array): Promise<unknown> =>
    hdfs.create(`${directory}/${path}/000000_0`, bytes, { overwrite: true });
  try {
    await upload('shops', Buffer.from(SHOPS));
    for (const day of DAYS) {
      const file = new URL(`./hadoop/sales/${day}.orc`, import.meta.url);
      await upload(`sales/dt=${day}`, readFileSync(file));
    }
  } finally {
    await hdfs.close();
  }
}
