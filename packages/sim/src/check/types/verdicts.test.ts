// Which errors of the real compiler stop a run. All snippets are compiled at once, to save time.
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compile, findCompilers } from './compiler.ts';
import { resolveConfig } from './config.ts';
import { userErrors, type Diagnostic } from './diagnostics.ts';

const PRELUDE = `import { csv, job, jsonLines, read, type Schema } from 'lisping';
const orders = read('orders', csv({ header: true, schema: {
  id: 'int', status: 'string', price: 'int?', note: 'string?', 'unit price': 'int?', at: 'date',
} }));
const loose = { id: 'int', page: 'string' };
const visits = read('visits', csv({ header: true, schema: loose }));
const events = read('events', jsonLines());
const untyped = (value) => value;
declare const line: string;
`;

const RIGHT = [
  // Types that are only missing.
  'const out = []; out.push(1); let last = null; for (const n of out) last = n; last?.toFixed();',
  'try {} catch (e) { e.message; e?.code; new Error(e); }',
  'class Order { id: number; }',
  "const names = { a: 'A' }; names[line]; function f() { return this.n; }",
  "orders.map(untyped).groupBy('status').aggregate((a) => ({ n: a.sum('id') })).map((r) => r.status);",
  "import lodash from 'lodash'; import data from './data.json'; lodash.map(data.ids, (id) => id); data[line];",
  "Buffer.from(process.env.N ?? ''); require('x'); __dirname; import.meta.dirname; new URL(line); WebAssembly.Module;",
  '// @ts-expect-error only with the options of the project\nline.split(",")[1].trim();',
  // The built-ins of Node 26.
  "using stack = new DisposableStack(); Object.groupBy([Temporal.PlainDate.from('2026-03-01')], ({ year }) => year);",
  // Rows without a schema.
  'events.filter((e) => e.n > 1 && e.user.name).map((e) => ({ ...e, n: e.n + 1 }));',
  "events.map((e) => ({ k: e.k, n: e.n })).groupBy('k').aggregate((a) => ({ n: a.sum('n') }));",
  "events.groupBy('k').aggregate((a) => ({ n: a.sum('n'), m: a.mean('n'), top: a.max('n') })).filter((r) => r.n > 1 && r.k && r.m > r.top);",
  "events.join(orders, 'id', 'id').map(([e, o]) => e.kind + o.status);",
  "orders.join(events, ['id', 'status'], ['id', 'kind']).map(([o, e]) => e.kind + o.status);",
  "events.join(visits, ['id', 'a'], ['id', 'b']).map(([e, v]) => e.kind + v.page);",
  "events.lookup(orders, 'id', 'id', ['status']).map((e) => ({ ...e, n: 1 })).map((e) => e.kind + e.status);",
  "orders.lookup(events, 'id', 'id', ['kind']).map((o) => o.kind + o.status);",
  "events.select('a', 'b').distinct().sortBy('a').map((r) => r.b);",
  "events.drop('a').dropNulls('b').map((r) => ({ ...r, n: 1 })).map((r) => r.c + r.b);",
  "events.groupBy('a', 'b').aggregate((a) => ({ n: a.count() })).sortBy('a').map((r) => r.b);",
  'events.groupBy((e) => e.k).aggregate((a) => ({ n: a.count() })).map((r) => r.key + r.n);',
  "events.groupBy('k').sortBy('at').window((w) => ({ before: w.lag('at'), n: w.sum('n') })).map((r) => r.k + r.before + r.n);",
  "events.groupBy('k').aggregate((a) => ({ n: a.count() })).write(csv({ schema: { k: 'string', n: 'int' } }));",
  "events.write(csv({ schema: { k: 'string' } }), { partitionBy: ['day'] });",
  "read('t', csv({ header: true })).filter((r) => r.n > 1 && r.n == 2).map((r) => r.n * 2);",
  "read('t', csv({ header: true })).map((r) => ({ ...r, n: Number(r.n) })).filter((r) => r.page);",
  'job({ input: jsonLines(), map(row, emit) { emit(row.key, row.n); }, reduce(key, values, emit) { emit(key, Math.max(...values)); } });',
  "events.flatMap((e) => e.text.split(' ')).groupBy((w) => w).aggregate((a) => ({ n: a.count() }));",
  'events.groupBy(line).aggregate((a) => ({ n: a.count() })).map((r) => r.n + 1);',
  "const options = { header: true }; read('t', csv(options)).map((r) => r.id);",
  // Schemas without `as const`.
  'visits.filter((v) => v.id > 1 && v.page.startsWith("/")).map((v) => Math.round(v.id + 1) + v.page.length);',
  "visits.map((v) => ({ ...v, n: 1 })).groupBy('page').aggregate((a) => ({ n: a.sum('id') })).map((r) => r.page);",
  'orders.write(csv({ header: true, schema: loose }));',
  "const options = { header: true, schema: { id: 'int' } }; read('t', csv(options)).map((r) => r.id + 1);",
  "const schema = { tags: ['string'], geo: { lat: 'number' } }; read('t', jsonLines({ schema })).map((r) => r.geo.lat + r.tags.length);",
  "const schema: Record<string, string> = {}; read('t', csv({ header: true, schema })).map((r) => r.a + 1);",
  "const schema: Schema = { a: 'int' }; read('t', jsonLines({ schema })).map((r) => ({ ...r, n: 1 })).map((r) => r.a + 1);",
  // Tests that give no boolean.
  'events.aggregate((a) => ({ n: a.count((e) => e.n), m: a.countDistinct((e) => e.n > 1 && e.k) }));',
  'orders.filter((o) => o.status.match(/a/)).aggregate((a) => ({ n: a.count((o) => o.price && o.at) }));',
  "orders.filter((o) => o.note).filter((o) => o.price).filter((o) => o.note?.includes('a'));",
];

const WRONG = [
  "orders.map((o) => ({ status: o.status })).filter((o) => o.staus !== 'canceled');",
  'orders.map((o) => ({ status: o.status })).filter(({ state }) => state);',
  'events.map((e) => ({ status: e.status, n: 1 as number | string })).filter((o) => o.staus);',
  'visits.map((v) => ({ page: v.page })).filter((v) => v.pgae);',
  "orders.map((o) => (o.id ? { status: 'a' } : { status: 'b', n: 1 })).filter((o) => o.staus);",
  "orders.map((o) => ({ status: o.status })).groupBy('staus');",
  "orders.map((o) => ({ status: o.status, id: o.id })).select('staus');",
  "orders.map((o) => ({ status: o.status, id: o.id })).groupBy('status').aggregate((a) => ({ n: a.sum('di') }));",
  'orders.map((o) => ({ ...o, n: 1 })).filter((o) => o.staus);',
  'orders.filter((o) => o.status.lenght > 1);',
  'orders.filter((o) => o.price < 10);',
  'orders.map((o) => Math.round(o.price));',
  'orders.map((o) => new Date(o.note));',
  "orders.filter((o) => o.at > '2026-01-01');",
  "orders.filter((o) => o.id === '7');",
  "orders.filter((o) => new Set(['7']).has(o.id));",
  'orders.filter((o) => o.id > limt);',
  'orders.map((o) => o.id + 1n);',
  'orders.map((o) => (o.status.trim ? 1 : 0));',
  "const limit: number = 'ten';",
  "read('t', csv({ header: true, schema: { at: 'timestamp' } })).map((r) => r.at - r.at);",
  "read('t', csv({ header: true, schema: { at: 'integer' } }));",
  'orders.filter(async (o) => o.id > 1);',
  'orders.aggregate((a) => ({ n: a.count((o) => (o.note ? o.price : null)) }));',
  'orders.aggregate((a) => ({ n: a.countDistinct((o) => o.id > 1 && o.note) }));',
];

const SNIPPETS = [...RIGHT, ...WRONG];
const running = { lisping: import.meta.url, 'lisping/job': import.meta.url };
let directory: string;
let errors: Diagnostic[];

beforeAll(async () => {
  directory = mkdtempSync(join(realpathSync(tmpdir()), 'lisping-types-'));
  const job = join(directory, 'job.ts');
  for (const [index, snippet] of SNIPPETS.entries())
    writeFileSync(join(directory, `${index}.ts`), PRELUDE + snippet);
  writeFileSync(join(directory, 'data.json'), '{ "ids": [1] }');
  writeFileSync(job, SNIPPETS.map((_, index) => `import './${index}.ts';`).join('\n'));
  const [compiler] = findCompilers(job);
  const config = resolveConfig(
    { job, project: undefined, running, scope: 'run' },
    { options: 'default', extent: 'imports' },
  );
  const { diagnostics } = await compile(compiler!, config, {});
  errors = userErrors(diagnostics, 'run');
});
afterAll(() => rmSync(directory, { recursive: true }));

function findErrors(snippet: string): string[] {
  const name = `${SNIPPETS.indexOf(snippet)}.ts`;
  const own = errors.filter(({ at }) => basename(at?.file ?? '') === name);
  return own.map(({ code, message }) => `TS${code}: ${message}`);
}

test.each(RIGHT)('accepts %s', (snippet) => {
  expect(findErrors(snippet)).toEqual([]);
});

test.each(WRONG)('stops %s', (snippet) => {
  expect(findErrors(snippet)).not.toEqual([]);
});
