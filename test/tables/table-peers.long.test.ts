// Lisping reads the tables that deltalake and PyIceberg write, and they read those that Lisping
// writes.
import { writeFileSync } from 'node:fs';
import { startLakePeers, type LakePeers } from '../support/lake.ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const SCHEMA =
  "{ id: 'int?', shop: 'string?', at: 'timestamp?', price: 'decimal(9,2)?', tags: nullable(['string?']) }";
const program = (
  rows: string,
): string => `import { jsonLines, nullable, parquet, read } from 'lisping';
const schema = ${SCHEMA};
export default ({ parameter }) => ${rows};`;

/** The row with an id. Its day is 1, 2 or 3. */
const rowOf = (id: number) => ({
  id,
  shop: ['a/b', 'é %20+', null][id % 3] ?? null,
  at: `2026-03-0${Math.floor(id / 10)}T23:59:59.99999${id % 10}Z`,
  price: id + 0.25,
  tags: id % 2 === 0 ? ['x', null] : null,
});
const linesOf = (ids: readonly number[]): string =>
  ids.map((id) => `${JSON.stringify(rowOf(id))}\n`).join('');

const sandbox = useSandbox({
  'load.mjs': program("read('rows', jsonLines({ schema })).write(parquet({ schema }))"),
  'create.mjs': program(
    "read('rows', jsonLines({ schema })).write(parquet({ schema }), { partitionBy: ['shop'] })",
  ),
  'since.mjs': program(
    "read('rows', parquet({ schema })).filter((row) => row.at !== null && row.at >= parameter('day')).sortBy('id')",
  ),
  'two-levels.mjs': program(
    "read('rows', jsonLines({ schema })).write(parquet({ schema: { ...schema, id: parameter('id') } }), { partitionBy: ['shop', 'id'] })",
  ),
  'shop.mjs': program(
    "read('rows', parquet({ schema })).filter((row) => row.shop === parameter('shop'))",
  ),
  'first.jsonl': linesOf([10, 11, 12]),
  'second.jsonl': linesOf([20, 21, 22]),
  'fixed.jsonl': linesOf([23]),
  'complete/none.jsonl': '',
  'complete/_SUCCESS': '',
  'third.jsonl': linesOf([30, 31]),
});

/** Defines `rows(name)`, which reads one of the files above. */
const ROWS = `import pyarrow.json
schema = pa.schema([('id', pa.int64()), ('shop', pa.string()), ('at', pa.timestamp('us', 'UTC')), ('price', pa.decimal128(9, 2)), ('tags', pa.list_(pa.string()))])
rows = lambda name: pa.json.read_json(name + '.jsonl', parse_options=pa.json.ParseOptions(explicit_schema=schema))
`;
/** Turns the Arrow table `found` into rows like those of `rowOf`. */
const RESULT = `
result = [{**row, 'at': row['at'].strftime('%Y-%m-%dT%H:%M:%S.%fZ'), 'price': float(row['price'])} for row in sorted(found.to_pylist(), key=lambda row: row['id'])]`;

describe('with the peers', { tags: ['needs-lake-peers'] }, () => {
  let peers: LakePeers;
  beforeAll(async () => {
    peers = await startLakePeers(sandbox.path);
  }, 120_000);
  afterAll(() => peers.stop());

  const lisping = async (...args: string[]): Promise<Record<string, unknown>> => {
    const result = await sandbox.lispingWithEnv(peers.env, ...args, '--json');
    expect(result.stdout + result.stderr).not.toContain(peers.env.LISPING_CATALOG_TOKEN);
    return parseJson(result);
  };
  const load = (job: string, file: string, table: string, ...flags: string[]) =>
    lisping('run', job, '--input', `${file}.jsonl`, '--output', table, ...flags);
  let outputs = 0;
  const readSince = async (table: string, day: string) => {
    const output = `out-${outputs++}`;
    const { tables, error } = await lisping(
      'run',
      'since.mjs',
      '--input',
      table,
      '--param',
      `day=${day}`,
      '--output',
      output,
    );
    expect(error).toBeUndefined();
    const lines = Buffer.from(sandbox.readDirectory(output)['part-00000'] ?? '', 'latin1')
      .toString()
      .split('\n');
    return { tables, rows: lines.slice(0, -1).map((line): unknown => JSON.parse(line)) };
  };

  const FORMATS = [
    {
      kind: 'Delta Lake',
      nameOf: (name: string) => name,
      createFlags: ['--delta'],
      create: (name: string) =>
        `append = lambda rows: deltalake.write_deltalake('${name}', rows, mode='append')`,
      /** The peer writes one file for each of two days, and deletes the row 11. */
      write: `for name in ['first', 'second']:
  deltalake.write_deltalake('theirs', rows(name), mode='append')
table = deltalake.DeltaTable('theirs')
table.delete('id = 11')
table.create_checkpoint()`,
      read: (name: string, where: string) =>
        `found = pa.table(deltalake.QueryBuilder().register('t', deltalake.DeltaTable('${name}')).execute("select * from t where ${where}").read_all())`,
      maintain:
        "table = deltalake.DeltaTable('ours')\ntable.optimize.compact()\ntable.create_checkpoint()",
    },
    {
      kind: 'Iceberg',
      nameOf: (name: string) => `table://shop.${name}`,
      createFlags: [],
      create: (name: string) => `append = catalog.create_table('shop.${name}', schema).append`,
      write: `table = catalog.create_table('shop.theirs', schema.set(1, pa.field('store', pa.string())))
table.update_spec().add_field('at', transforms.DayTransform()).commit()
table.append(rows('first').rename_columns({'shop': 'store'}))
table.update_schema().rename_column('store', 'shop').commit()
table.append(rows('second'))
table.delete('id = 11')`,
      read: (name: string, where: string) =>
        `found = catalog.load_table('shop.${name}').scan("${where}").to_arrow()`,
      maintain:
        "import datetime\ncatalog.load_table('shop.ours').maintenance.expire_snapshots().older_than(datetime.datetime.now(datetime.timezone.utc)).commit()",
    },
  ];

  describe.each(FORMATS)(
    '$kind',
    ({ kind, nameOf, createFlags, create, write, read, maintain }) => {
      const peerReads = (name: string, where = 'id > 0'): Promise<unknown> =>
        peers.run(read(name, where) + RESULT);

      test("Lisping reads the peer's table, skips its files, and replaces rows", async () => {
        await peers.run(ROWS + write);
        const table = nameOf('theirs');
        expect((await readSince(table, '2026')).rows).toEqual([10, 12, 20, 21, 22].map(rowOf));
        expect(await readSince(table, '2026-03-02')).toMatchObject({
          rows: [20, 21, 22].map(rowOf),
          tables: [{ location: table, kind, files: 1, skippedFiles: 1 }],
        });
        const [flags, kept] =
          kind === 'Iceberg'
            ? [
                ['--overwrite-partitions', 'at_day=2026-03-02'],
                [10, 12],
              ]
            : [['--overwrite'], []];
        expect(await load('load.mjs', 'fixed', table, ...flags)).toMatchObject({
          commit: { addedFiles: 1 },
        });
        expect(await peerReads('theirs')).toEqual([...kept, 23].map(rowOf));
      });

      test('both skip by the bounds of strings that the other has cut short', async () => {
        const shops = ['a', '\uFF21', '\u{1F600}'].map((start) => `${start.repeat(70)}é`);
        const ours = nameOf('long_ours');
        for (const [id, shop] of shops.entries()) {
          writeFileSync(
            sandbox.file(`long${id}.jsonl`),
            JSON.stringify({ ...rowOf(10 + id), shop }),
          );
          await load('load.mjs', `long${id}`, ours, '--append', String(id), ...createFlags);
        }
        await peers.run(`${ROWS}${create('long_theirs')}
for id in range(3): append(rows(f'long{id}'))`);
        for (const [id, shop] of shops.entries()) {
          expect(await peerReads('long_ours', `shop = '${shop}'`)).toMatchObject([{ id: 10 + id }]);
          for (const table of [ours, nameOf('long_theirs')]) {
            const flags = [
              '--input',
              table,
              '--param',
              `shop=${shop}`,
              '--output',
              `out-${outputs++}`,
            ];
            expect(await lisping('run', 'shop.mjs', ...flags)).toMatchObject({
              inputFiles: 1,
              parts: [{ records: 1 }],
            });
          }
        }
      });

      test('the peer reads a table with an empty partition', async () => {
        const table = nameOf('quiet');
        await load('create.mjs', 'first', table, ...createFlags);
        expect(
          await load('create.mjs', 'complete/none', table, '--overwrite-partitions', 'shop=ü'),
        ).toMatchObject({
          commit: { addedFiles: 1, addedRows: 0 },
        });
        expect(await peerReads('quiet')).toEqual([10, 11, 12].map(rowOf));
        expect(await peerReads('quiet', "shop = 'ü'")).toEqual([]);
      });

      test.each(['int?', 'int'])(
        'the peer reads an empty day above a column of %s',
        async (type) => {
          const name = `two_levels_${type.length}`;
          const loadInto = (file: string, ...flags: string[]) =>
            load('two-levels.mjs', file, nameOf(name), '--param', `id=${type}`, ...flags);
          await loadInto('first', ...createFlags);
          expect(await loadInto('complete/none', '--overwrite-partitions', 'shop=ü')).toMatchObject(
            {
              commit: { addedFiles: 1, addedRows: 0 },
            },
          );
          expect(await peerReads(name)).toEqual([10, 11, 12].map(rowOf));
        },
      );

      test("the peer reads and maintains Lisping's table, and an append happens once", async () => {
        const table = nameOf('ours');
        await load('create.mjs', 'first', table, '--append', 'first', ...createFlags);
        await load('load.mjs', 'second', table, '--append', 'second');
        const { partitions } = await load(
          'load.mjs',
          'third',
          table,
          '--overwrite-partitions',
          'written',
        );
        expect(partitions).toMatchObject({ added: 0, replaced: 2, kept: 1 });
        const rows = [11, 20, 30, 31].map(rowOf);
        expect(await peerReads('ours')).toEqual(rows);
        // The peer skips files by their statistics and by their partitions.
        expect(
          await peerReads(
            'ours',
            "at = '2026-03-03T23:59:59.999991+00:00' and shop = 'é %20+' and id = 31",
          ),
        ).toEqual([rowOf(31)]);
        expect(await lisping('table', 'compact', table)).toMatchObject({
          commit: { addedFiles: 1, removedFiles: 2 },
        });
        expect(await peerReads('ours')).toEqual(rows);
        await peers.run(maintain);
        expect(await load('load.mjs', 'missing', table, '--append', 'second')).toMatchObject({
          commit: { isDuplicate: true },
          passes: [],
        });
        expect((await readSince(table, '2026')).rows).toEqual(rows);
        for (const command of ['check', 'sim', 'explain'])
          expect(
            await lisping(command, 'since.mjs', '--input', table, '--param', 'day=2026-03-03'),
          ).not.toHaveProperty('error');
      });
    },
  );
});
