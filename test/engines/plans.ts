// A dataset program, and hand-built graphs for what neither it nor `pipeline()` can express.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { gzipSync } from 'node:zlib';
import { deletionVectorFile } from '../support/delta-log.ts';

const core = JSON.stringify(createRequire(import.meta.url).resolve('@lisping/core'));

/** The mappers of the three inputs, and a reducer that fails once, after it has written a file. */
const SHARED = `import { csv, job, jsonLines, keyValue, lines, sideFile, sum } from 'lisping';
import { graph, inDirectories } from ${core};

const orders = job({
  input: csv({ header: true, quotedNewlines: false, malformed: 'skip' }),
  map: ({ user, amount }, emit) => emit(user, Number(amount)),
});
const users = job({ input: jsonLines(), map: ({ id, city }, emit) => emit(String(id), city) });
// The first byte of a file says where its second split starts.
const refunds = job({
  input: {
    ...lines(),
    *planSplits({ size }) {
      const [middle] = yield { start: 0, length: 1 };
      return [{ start: 0, length: middle }, { start: middle, length: size - middle }];
    },
  },
  map(line, emit, context) {
    context.counter('refunds in the split at ' + context.task);
    emit(line.split(' ')[0], -1);
  },
});
const inputs = Object.entries({ orders, users, refunds }).map(([input, mapper]) => ({ origin: { input }, mapper }));

function cityAndTotal(values) {
  const all = [...values];
  return [all.find((value) => typeof value === 'string'), sum(all.filter(Number.isFinite))];
}

const inTwoDirectories = {
  output: inDirectories(csv({ header: true, columns: ['key', 'value'] }), (key) => key < 'm' ? 'half=1' : 'half=2/rest'),
  reduceCleanup(emit, context) {
    if (context.parameter('throws', 'yes') === 'yes' && context.task === 0 && context.attempt === 0) throw new Error('The first attempt fails');
  },
};
`;

const ORDERS_AND_USERS = `import { csv, jsonLines, lines, read } from 'lisping';
const orders = read('orders', csv({ header: true, quotedNewlines: false, malformed: 'skip', schema: { user: 'string', amount: 'int' } }));
const users = read('users', jsonLines({ schema: { id: 'string', next: 'string?' } }));
read('refunds', lines());`;

export const PLANS = {
  'one-pass.mjs': `${SHARED}
const totals = job({
  ...inTwoDirectories,
  map() {},
  reduce: (user, values, emit) => emit(user, cityAndTotal(values).join(' ')),
});
export default graph([{ job: totals, inputs, destination: { kind: 'output', directory: '' } }]);`,

  'diamond.mjs': `${SHARED}
const join = job({ name: 'join', map() {}, reduce: (user, values, emit) => emit(...cityAndTotal(values)) });
const summing = (name, keyOf, reduces) => job({
  name,
  reduces,
  input: keyValue(),
  map: ([city, total], emit) => emit(keyOf(city), Number(total)),
  reduce: (key, totals, emit) => emit(key, sum(totals)),
});
const all = sideFile('all', (bytes) => String(bytes).trim());
const shares = job({
  ...inTwoDirectories,
  name: 'shares',
  input: keyValue(),
  map: ([key, total], emit, { input }) => emit(key, total + ' in ' + input.file),
  reduce: (key, [total], emit, context) => emit(key, total + ' of ' + all.get(context)),
});
export default graph([
  { job: join, inputs },
  { job: summing('by-city', (city) => city), inputs: [{ origin: { pass: 0 } }] },
  { job: summing('all', () => 'all', 1), inputs: [{ origin: { pass: 0 } }] },
  { job: shares, inputs: [{ origin: { pass: 1 } }, { origin: { pass: 2 } }], sideFiles: { all: 2 }, destination: { kind: 'output', directory: 'shares' } },
]);`,

  // Each round moves the totals to the next user in the alphabet. `--env` sets the number of
  // rounds. The rows carry a time and an id from the load of an earlier task, which must be those
  // of every later task. The simulator rejects such rows, so it gets a constant in their place.
  'dataset.mjs': `import { randomUUID } from 'node:crypto';
import { csv, jsonLines, lines, read, sideFile } from 'lisping';
const loadedAt = new Date().toISOString() + randomUUID();
let stamp;
const bonus = sideFile('bonus', (bytes) => bytes.length);
const schema = { user: 'string', amount: 'int' };
const orders = read('orders', csv({ header: true, quotedNewlines: false, malformed: 'skip', schema }));
const users = read('users', jsonLines({ schema: { id: 'string', city: 'string', next: 'string?' } }));
read('refunds', lines());

export default ({ parameter }) => (stamp = parameter('throws', 'yes') === 'yes' ? loadedAt : 'x'.repeat(loadedAt.length)) && orders
  .groupBy('user')
  .aggregate((a) => ({ total: a.sum('amount') }))
  .map((row) => ({ ...row, loaded: stamp }))
  .iterate(
    (totals) => totals.join(users, 'user', 'id').map(([{ total, loaded }, { next, city }], context) => {
      context.counter('moves');
      context.counter('bonus', bonus.get(context));
      return { user: next, city: city + '/..', total, day: new Date(0), loaded };
    }),
    { times: Number(process.env.ROUNDS ?? 1) },
  )
  .map(({ loaded, ...row }) => (loaded === stamp ? row : { ...row, total: -1 }))
  .write(csv({ header: true, schema: { user: 'string?', total: 'int' } }), { partitionBy: ['day', 'city'] });`,

  // The padding is too large for any table, so the trial of the users is abandoned. It is never
  // encoded.
  'joins.mjs': `import { csv, jsonLines, lines, read } from 'lisping';
const orders = read('orders', csv({ header: true, quotedNewlines: false, malformed: 'skip', schema: { user: 'string', amount: 'int' } }));
const users = read('users', jsonLines({ schema: { id: 'string', city: 'string', next: 'int' } }));
read('refunds', lines());
const padded = users.map((user, { counter }) => (counter('users'), { ...user, padding: Array(200).fill(' '.repeat(1e6)) }));

export default ({ parameter }) => parameter('throws', 'yes') && orders
  .join(padded, 'user', 'id')
  .groupBy(([, user]) => user.city)
  .aggregate((a) => ({ total: a.sum(([order, user]) => order.amount + user.padding.length) }));`,

  // The join is written at once, by map tasks. Each order has several matches, whose order shows in
  // the output.
  'small-join.mjs': `import { csv, jsonLines, lines, read } from 'lisping';
const orders = read('orders', csv({ header: true, quotedNewlines: false, malformed: 'skip', schema: { user: 'string', amount: 'int' } }));
const users = read('users', jsonLines({ schema: { id: 'string', city: 'string' } }));
read('refunds', lines());
export default ({ parameter }) => parameter('throws', 'yes') && orders
  .join(users, ({ user }) => user.length, ({ id }) => id.length)
  .map(([{ user, amount }, { city }]) => ({ user, amount, city }))
  .write(csv({ header: true }));`,

  // The join writes its output, whose parts show how it has spread the rows of the user 7.
  'skewed.mjs': `import { csv, read } from 'lisping';
const clicks = read('clicks', csv({ header: true, schema: { id: 'int', user: 'int' } }));
export default ({ parameter }) => parameter('throws', 'yes') && clicks
  .fullJoin(clicks.filter(({ id }) => id % 5 === 4).map(({ id }) => ({ user: id + 3 })), 'user');`,

  // Odd values and varying shapes cross every kind of shuffle. `inspect` shows their types.
  'values.mjs': `import { inspect } from 'node:util';
import { decimal, json, lines, read } from 'lisping';
const ODD = ['\\0\\t\\n\\r\\x0e\\x10\\x11\\\\N', 'lone \\ud800', '\\ufeffé𝒳', decimal('-0.10'), decimal('1e40').plus('0.5'), -(2n ** 70n), -0, NaN, Uint8Array.of(9, 10, 255), new Date(-1)];
const rows = read('users', json()).flatMap(({ id }) =>
  ODD.map((value, n) => ({ key: '\\t' + n + '\\x10', price: decimal(n).dividedBy(3, 2), [n % 2 ? id + '\\n' : 'value']: n % 3 ? value : [value] })));
read('orders', lines());
read('refunds', lines());
export default ({ parameter }) => parameter('throws', 'yes') && rows
  .groupBy('key').flatMapGroups((key, group) => group)
  .distinct()
  .join(rows.groupBy('key').aggregate((a) => ({ total: a.sum('price') })), 'key', 'key')
  .sortBy(([row]) => row.price)
  .map(([row, { total }]) => inspect({ ...row, total }, { compact: true, breakLength: Infinity }))
  .write(lines());`,

  // A filter and a broadcast each make the reader drop rows. It would fail if it built them, since
  // `checked` is null. The simulator's reference run builds every row, so there the column is
  // nullable. The first 300 known ids come from an ORC file, each of whose three stripes is a
  // split. The next 40 are Hive's text.
  'parquet.mjs': `import { fromRows, hive, orc, parquet, read } from 'lisping';
const schema = { id: 'int', half: 'int', name: 'string', checked: 'int' };
const known = fromRows([2560]).flatMap((length) => Array.from({ length }, (_, n) => ({ id: 340 + n })))
  .union(read('sales', orc({ schema: { id: 'int' } })))
  .union(read('returns', hive({ schema: { id: 'int' } })));
const checked = { yes: 'int', no: 'int?' };
export default ({ parameter }) => read('trips', parquet({ schema: { ...schema, checked: checked[parameter('throws', 'yes')] } }))
  .filter((trip) => !trip.name.endsWith('7'))
  .semiJoin(known, 'id', 'id', { broadcast: true })
  .write(parquet({ schema }), { partitionBy: ['half'] });`,

  // Every type crosses the shuffle, in the key if it can, and in the row.
  'types.mjs': `import { mapOf, nullable, parquet, read } from 'lisping';
const keys = {
  half: 'int', small: 'int32', large: 'bigint', ratio: 'float32', price: 'decimal(20,3)', flag: 'boolean', text: 'string',
  day: 'day', instant: 'timestamp', wall: 'datetime', moment: 'date',
};
const schema = { ...keys, odd: 'number', raw: 'bytes', stops: nullable([{ fare: 'decimal(4,2)?', at: 'timestamp?' }]), votes: mapOf('string', ['day']) };
export default ({ parameter }) => parameter('throws', 'yes') && read('trips', parquet({ schema }))
  .groupBy(...Object.keys(keys))
  .aggregate((a) => ({ rows: a.first(1), total: a.sum('price') }))
  .map(({ rows: [row], ...key }) => ({ ...row, ...key }))
  .write(parquet({ schema: { ...schema, total: 'decimal(38,3)' } }));`,

  // It counts the partition columns that it reads, and keeps no row. One task reads its files.
  'empty.mjs': `import { csv, parquet, read } from 'lisping';
export default ({ parameter }) => parameter('throws', 'yes') && read('sales', csv({ header: true }))
  .filter((sale, { counter }) => (counter(Object.entries(sale).flat().join(' ')), false))
  .write(parquet({ schema: { price: 'decimal(9,2)' } }));`,

  // The reason of a TypeError would quote code, which the bundle for a cluster spells differently.
  'rejected.mjs': `import { csv, jsonLines, tryRead } from 'lisping';
const orders = tryRead('orders', csv({ header: true, quotedNewlines: false, schema: { user: 'string', amount: 'int' } }));
const events = tryRead('events', jsonLines());
const tagged = events.rows.tryMap((event) => { const tags = event.tags; return [...tags]; });
export default ({ parameter }) => parameter('throws', 'yes') && orders.rejected.union(events.rejected).union(tagged.rejected);`,

  // The keys of the users filter the notes before the shuffle. A quoted line break follows the end
  // of their first split.
  'filtered.mjs': `import { csv, jsonLines, read } from 'lisping';
const users = read('users', jsonLines({ schema: { id: 'string' } }));
const notes = read('notes', csv({ header: true, schema: { user: 'string', note: 'string' } }));
export default ({ parameter }) => parameter('throws', 'yes') && users
  .leftJoin(notes, 'id', 'user')
  .map(([{ id }, match]) => ({ id, note: match?.note ?? null }));`,

  // Maps write the output, so the parts show where each host has divided the files. See `EDGES`,
  // `INNER` and `SAVED`.
  'converted.mjs': `import { csv, outputs, parquet, read } from 'lisping';
const schema = { id: 'int', note: 'string' };
const convert = (name) => read(name, csv({ header: true, schema })).write(parquet({ schema }));
const days = { ...schema, day: 'day', price: 'number' };
const saved = read('saved', csv({ header: true, schema: days, footerLines: 2, decimalMark: ',', dateOrder: 'dmy' }))
  .write(csv({ schema: days }));
export default ({ parameter }) => parameter('throws', 'yes') && outputs({ inner: convert('inner'), edges: convert('edges'), saved });`,

  // It reads one partition of `visits`, and none of `archive`. The others would fail. One task
  // reads its files.
  'partitions.mjs': `import { csv, outputs, read } from 'lisping';
const format = csv({ header: true, schema: { day: 'int', n: 'int' } });
const visits = read('visits', format).filter((visit) => visit.n > 0).filter((visit) => visit.day === 2);
const archive = read('archive', format).filter((visit) => visit.day > 9);
export default ({ parameter }) => parameter('throws', 'yes') && outputs({
  visits: visits
    .filter(({ n }, { counter, input }) => (counter(input.file.split('/').at(-1), n), true))
    .filter((_, { counter, input }) => (counter('offsets', input.offset), true))
    .aggregate((a) => ({ n: a.sum('n') })).write(csv({ columns: ['n'] })),
  archive: archive.write(format),
});`,

  'table.mjs': `import { parquet, read } from 'lisping';
const format = parquet({ schema: { trip: 'int', name: 'string?', day: 'day' } });
export default ({ parameter }) => parameter('throws', 'yes') && read('trips', format).filter(({ trip }) => trip !== 7)
  .map((row, { counter, input }) => (counter('offsets', Math.round(1000 * input.offset)), row))
  .write(format);`,

  'lookup.mjs': `${ORDERS_AND_USERS}
export default ({ parameter }) => parameter('throws', 'yes') && orders
  .map((row, { counter, input }) => (counter('offsets', input.offset), row))
  .expect('small amounts', ({ amount }) => amount < 100, { maxFailed: 0.5 })
  .expectCount({ min: 12 })
  .lookup(users, 'user', 'next', { after: 'id' })
  .drop('amount');`,

  'monorepo.mjs': `${ORDERS_AND_USERS}
import { measure } from './repo/app/src/index.ts';
export default ({ parameter }) => parameter('throws', 'yes') && orders.flatMap(measure);`,
};

/** A program whose expectation fails for rows of several tasks, which a later filter would drop. */
export const FAILED_EXPECTATION = `${ORDERS_AND_USERS}
export default orders
  .expect('small amounts', ({ amount }) => amount < 100, { maxFailed: 0.25 })
  .filter(({ amount }) => amount < 100);`;

const USERS = { ann: 'oslo', bob: 'bern', cy: 'oslo', pam: 'lima', tom: 'rome', zoe: 'bern' };
const orders = Object.keys(USERS).flatMap((user, n) => [`${user},${n}\n`, `${user},100\n`]);

/** The columns that `types.mjs` reads, besides `half`. They have one value for each half. */
export const TYPED_COLUMNS = {
  small: 'half::INTEGER',
  large: '9007199254740993 + half',
  ratio: '0.1::FLOAT',
  price: '(12345678901234567.010 + half)::DECIMAL(20, 3)',
  flag: 'half = 0',
  text: "'~é'",
  day: "DATE '1969-12-31'",
  instant: "TIMESTAMPTZ '2026-03-02 08:30:00.000001+00'",
  wall: "TIMESTAMP '1969-12-31 23:59:59.999999'",
  moment: "TIMESTAMPTZ '2026-03-02 08:30:00.001+00'",
  odd: "if(half = 0, 'nan', '-inf')::DOUBLE",
  raw: "unhex('ff00')",
  stops:
    "if(half = 0, NULL, [{'fare': 1.10::DECIMAL(4, 2), 'at': NULL}, {'fare': NULL, 'at': TIMESTAMPTZ '1968-02-29 23:59:59.999999+01'}])",
  votes: "MAP {'b': [DATE '2026-03-02'], 'a': []}",
};
const typed = Object.entries(TYPED_COLUMNS).map(([name, sql]) => `${sql} AS "${name}"`);

/** The input of `parquet.mjs` and `types.mjs`, which is large enough for two row groups. */
export const TRIPS = `SELECT range AS id, md5(id::TEXT) AS unused, id % 2 AS half, 'n' || id AS name,
  if(id % 10 <> 7 AND id < 2900, 1, NULL) AS checked, ${typed.join()} FROM range(3000)`;

/** The rows that the table of `table.mjs` has deleted. They lie in both row groups of its file. */
export const DELETED_TRIPS = [0, 2047, 2048, 2999];

/**
 * Returns the files of a Delta Lake table that holds `TRIPS` in a file of `size` bytes, apart from
 * that file.
 */
export function tripsTable(size: number): Record<string, string | Buffer> {
  const vector = deletionVectorFile(DELETED_TRIPS);
  const column = (name: string, type: string, stored: string) => ({
    name,
    type,
    nullable: true,
    metadata: { 'delta.columnMapping.physicalName': stored },
  });
  const fields = [
    column('trip', 'long', 'id'),
    column('name', 'string', 'added-later'),
    column('day', 'date', 'partition'),
  ];
  const features = ['deletionVectors', 'columnMapping'];
  const deletionVector = {
    storageType: 'u',
    pathOrInlineDv: '0'.repeat(20),
    offset: 1,
    sizeInBytes: vector.sizeInBytes,
    cardinality: DELETED_TRIPS.length,
  };
  const actions = [
    {
      protocol: {
        minReaderVersion: 3,
        minWriterVersion: 7,
        readerFeatures: features,
        writerFeatures: features,
      },
    },
    {
      metaData: {
        id: 'trips',
        format: { provider: 'parquet' },
        schemaString: JSON.stringify({ type: 'struct', fields }),
        partitionColumns: ['day'],
        configuration: { 'delta.columnMapping.mode': 'name' },
      },
    },
    {
      add: {
        path: 'trips.parquet',
        size,
        partitionValues: { partition: '2026-03-02' },
        deletionVector,
      },
    },
  ];
  return {
    [`_delta_log/${'0'.repeat(20)}.json`]: actions
      .map((action) => JSON.stringify(action))
      .join('\n'),
    'deletion_vector_00000000-0000-0000-0000-000000000000.bin': vector.bytes,
  };
}

/** Returns the path of each input of a plan, within the directory `in`. */
export function inputsOf(plan: keyof typeof PLANS): Record<string, string> {
  if (plan === 'parquet.mjs')
    return { trips: 'trips.parquet', sales: 'sales.orc', returns: '000000_0' };
  if (plan === 'skewed.mjs') return { clicks: 'clicks.csv' };
  if (plan === 'types.mjs') return { trips: 'trips.parquet' };
  if (plan === 'table.mjs') return { trips: 'table' };
  if (plan === 'filtered.mjs') return { users: 'users.jsonl', notes: 'notes.csv' };
  if (plan === 'converted.mjs')
    return { inner: 'inner.csv', edges: 'edges.csv', saved: 'saved.csv' };
  if (plan === 'rejected.mjs') return { orders: 'orders.csv', events: 'events' };
  if (plan === 'empty.mjs') return { sales: 'shop=path/batch=path' };
  if (plan === 'partitions.mjs') return { visits: 'visits', archive: 'visits/day=*' };
  return { orders: 'orders.csv', users: 'users.jsonl', refunds: 'refunds.txt' };
}

/** Small splits divide the files of a plan, and large ones let a task read several. */
export function splitBytesOf(plan: keyof typeof PLANS): string {
  if (plan === 'filtered.mjs' || plan === 'skewed.mjs') return '2MiB';
  return plan === 'empty.mjs' || plan === 'partitions.mjs' ? '8MiB' : '80';
}

/**
 * Rows of 1 KiB. The row of `bob` starts 10 bytes before the end of the first split, and its second
 * line is valid CSV.
 */
const unmatched = (rows: number): string => `nobody,${'x'.repeat(1016)}\n`.repeat(rows);
const NOTES = `user,note\n${unmatched(2047)}ann,${'y'.repeat(999)}\nbob,"two lines:\nzoe,"\n${unmatched(2500)}cy,last\n`;

/**
 * Returns a CSV file from pieces of text. Each piece but the last is padded at its `~` to fill a
 * split of 80 bytes.
 */
function inSplits(...pieces: string[]): string {
  return pieces.map((piece) => piece.replace('~', '.'.repeat(81 - piece.length))).join('');
}

/**
 * A quoted line break is the first byte of the second split. Others surround the next edge. A
 * tentative pass fails.
 */
// The label `all` makes its task read the file a second time.
const EDGES = inSplits('id,note\n1,"~', '\n9,"\n2,all\n3,"~\n', '\r\n9,""c"" "\r\n4,d\n5,"e\n"');
/**
 * A quoted line break is the last byte of the first split, and no record starts in the second. A
 * tentative pass succeeds.
 */
const INNER = inSplits('id,note\n1,"~\n', '~', '"\n2,"b\n9,"\n3,c\n');
/** The header is in the second split, and the footer starts in the third and ends in the fourth. */
const SAVED = inSplits(
  '\uFEFF"Orders\r\n~',
  '";;;\r\n;;;\r\nID;Note;Day;Price\r\n1;a~;15.02.2026;1.299,5\r\n;;;\r\n',
  'ID;Note;Day;Price\r\n2,0;b~;4 Mar 2026;19,99\r\nTotal;;;1.319,49\r\nPri',
  'nted on Friday\r\n\r\n',
);

export const INPUTS = {
  'in/saved.csv': SAVED,
  'in/edges.csv': EDGES,
  'in/inner.csv': INNER,
  'in/notes.csv': NOTES,
  'in/clicks.csv': `id,user\n${Array.from({ length: 10_000 }, (_, n) => `${n},${n % 5 < 2 ? 7 : n}\n`).join('')}`,
  'in/000000_0': Array.from({ length: 40 }, (_, n) => `${300 + n}\n`).join(''),
  'in/sales.orc': readFileSync(
    new URL('../../packages/core/testdata/formats/orc/hive-sales-zlib.orc', import.meta.url),
  ),
  'in/shop=path/batch=path/day=path/sales.csv': 'batch,day\nfile,file\n',
  'in/shop=path/batch=path/day=second/sales.csv': 'day,batch\nfile,other\n',
  'in/visits/day=1/a.csv': 'n\nnot a number\n',
  'in/visits/day=2/a.csv': 'n\n0\n5\n',
  'in/visits/day=2/b.csv': 'n\n',
  'in/visits/day=2/c.csv.gz': gzipSync('n\n30\n'),
  'in/visits/day=2/d.csv': 'n\n200',
  'in/events/day=1/a.jsonl': `${'{"tags":[]}\n'.repeat(12)}{"tags":1}\n{"tags\n`,
  'in/events/day=2/b.jsonl.gz': gzipSync('{"tags":[]}\n{\n'),
  'in/orders.csv': `user,amount\n${orders.join('')}"truncated\n`,
  'in/users.jsonl': Object.entries(USERS)
    .map(
      ([id, city], at, all) => `${JSON.stringify({ id, city, next: all[at + 1]?.[0] ?? null })}\n`,
    )
    .join(''),
  // "a" is byte 97.
  'in/refunds.txt': `ann ${'.'.repeat(90)}\nzoe\nzoe\n`,
};
