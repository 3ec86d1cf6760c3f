// Which errors of the real compiler stop a run. All snippets are compiled at once, to save time.
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compile, findCompilers } from './compiler.ts';
import { resolveConfig } from './config.ts';
import { userErrors, type Diagnostic } from './diagnostics.ts';
import { selectMistakes } from './mistakes.ts';

const PRELUDE = `import { csv, job, jsonLines, lines, read } from 'lisping';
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
  'const acc = {}; acc.count = 1; acc[line] = (acc[line] || 0) + acc.other;',
  'const row = { a: 1 }; row.b = 2; row.b + 1; Object.assign(row, { c: 1 }); row.c;',
  'let best = null; [1].forEach((n) => { if (best === null || n > best) best = n; }); best.toFixed();',
  'const acc = { best: null, items: [] }; acc.best = 3; acc.items.push(1); acc.items[0].x;',
  'const acc = { max: null }; for (const n of [1]) if (acc.max === null || n > acc.max) acc.max = n;',
  'let found = false; [1].forEach(() => { found = true; }); found === true;',
  "let size = 0; size = 'none';",
  'try {} catch (e) { e.message; if (e instanceof Error) e.code; } const e = new Error(); e.status = 1;',
  'events.filter((e) => e.n > 1 && e.user.name).map((e) => ({ ...e, n: e.n + 1 }));',
  "events.map((e) => ({ k: e.k, n: e.n })).groupBy('k').aggregate((a) => ({ n: a.sum('n') }));",
  "events.groupBy('k').aggregate((a) => ({ n: a.sum('n') })).filter((r) => r.n > 1 && r.k);",
  "events.join(orders, 'id').map(([e, o]) => e.kind + o.status);",
  "read('t', csv({ header: true })).filter((r) => r.n > 1 && r.n == 2).map((r) => r.n * 2);",
  'visits.filter((v) => v.id > 1 && v.page.startsWith("/")).map((v) => Math.round(v.id + 1) + v.page.length);',
  "visits.groupBy('page').aggregate((a) => ({ n: a.sum('id') })).filter((r) => r.n > 1);",
  "visits.join(orders, 'id').map(([v, o]) => v.page + o.status);",
  "const schema = {}; for (const c of ['a']) schema[c] = 'int'; read('t', csv({ schema })).map((r) => r.a + 1);",
  "const columns = ['id', 'status']; orders.select(...columns).map((o) => o.id);",
  "let key = 'status'; orders.groupBy(key).aggregate((a) => ({ n: a.count() })).map((r) => r.n);",
  "orders.map((o) => { const out = {}; out.id = o.id; return out; }).groupBy('id').aggregate((a) => ({ n: a.count() })).map((r) => r.id);",
  "orders.map(untyped).groupBy('status').aggregate((a) => ({ n: a.sum('id') })).map((r) => r.status);",
  "read('t', csv({ header: true })).map((r) => ({ ...r, n: Number(r.n) })).map((r) => ({ ...r, big: r.n > 1 })).filter((r) => r.page);",
  "visits.map((v) => ({ ...v, n: 1 })).groupBy('page').aggregate((a) => ({ n: a.sum('id') })).map((r) => r.page);",
  "visits.map((v) => ({ page: v.page, id: v.id })).groupBy('page').aggregate((a) => ({ n: a.max('id') })).sortBy('page').select('page', 'n');",
  "events.select('a', 'b').distinct().sortBy('a').map((r) => r.b);",
  "events.groupBy('a', 'b').aggregate((a) => ({ n: a.count() })).sortBy('a').map((r) => r.b);",
  "read('t', lines()).flatMap((text) => text.split(' ').map((w) => [w, 1])).groupBy((p) => p[0]).aggregate((a) => ({ n: a.sum((p) => p[1]) }));",
  "const options = { header: true, schema: { id: 'int' } }; read('t', csv(options)).map((r) => r.id + 1);",
  'orders.filter((o) => o.note).filter((o) => o.price);',
  'orders.map((o) => Object.entries(o).map(([k, v]) => o[k] + v.toFixed()));',
  'orders.map((o) => o.note.trim() + o.note.length * 2);',
  'orders.map((o) => o.at - new Date(0) + (o.at > 0) + isNaN(o.at));',
  "const pairs = [['a', 1]]; new Map(pairs); pairs.map(([k, n]) => k.trim() + (n + 1) + Math.abs(n));",
  "const pairs = [['a', 1]]; const ids = new Set(['a']); ids.has(pairs[0][0]);",
  'const counts = new Map([[line, 1]]); counts.set(line, counts.get(line) + 1); [1].find(Boolean).toFixed();',
  'line.match(/(a)/)[1] > 1; const m = /(a)/.exec(line); 1 + m[1].length; const [, a] = m; m.groups.x;',
  'const day = /day=(.+)/.exec(line)[1];',
  "class Row { set(text) { [this.key, this.rest] = text.split(' '); } }",
  'job({ input: untyped(0), map(row, emit) { emit(row.key, row.text); emit(line, line); }, reduce(k, v: Iterable<number>, emit) {} });',
  "events.groupBy('k').aggregate((a) => ({ n: a.count() })).write(csv({ schema: { k: 'string', n: 'int' } }));",
  'for (const word of line.match(/a/g)) word;',
  'parseInt(1.5) + Math.round(line) + isNaN(line) + line.split(",")[1] * 2;',
  'function add(a, b) { return a + (b ?? arguments.length); } add(1); add(1, 2, 3);',
  'function f({ a, b } = {}, c = null, d = []) { return a + b; } f({ a: 1 }, 2, [1]);',
  'class Sum { constructor() { this.total = 0; } add(n) { this.total += n; } } new Sum().total;',
  'const sum = [{ n: 1 }].reduce((acc, x) => ({ ...acc, [x.n]: acc.z }), {}); sum.a; [1].reduce((a, n) => [...a, n], []).length;',
  "const names = { a: 'A' }; names[line]; line in names;",
  "parseInt(process.env.N); Buffer.from(line); require('x'); __dirname; import.meta.dirname; new URL(line);",
  "globalThis.seen = 1; seen; typeof window; import fs = require('node:fs');",
  "import lodash from 'lodash'; import data from './data.json'; lodash.map(data.ids, (id) => id); data[line];",
  "export default job({ map(text, emit) { emit(text.split(' ')[0], 1); }, reduce(key, values, emit) { let n = 0; for (const v of values) n += v; emit(key, n); } });",
];

const WRONG = [
  "orders.map((o) => ({ status: o.status })).filter((o) => o.staus !== 'canceled');",
  "orders.map((o) => ({ status: o.status })).filter((o) => o['staus'] !== 'canceled');",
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
  'orders.filter((o) => 10 >= o.price);',
  'orders.filter(({ price }) => price < 10);',
  "orders.filter((o) => o['unit price'] < 10);",
  'orders.map((o) => o.id * o.price);',
  'orders.map((o) => o.price + 1);',
  'orders.map((o) => { let n = 0; n += o.price; return n; });',
  'orders.map((o) => Math.round(o.price));',
  'orders.map((o) => new Date(o.note));',
  "orders.filter((o) => o.at > '2026-01-01');",
  "orders.filter((o) => o.id === '7');",
  "orders.filter((o) => new Set(['7']).has(o.id));",
  'orders.filter((o) => o.id > limt);',
  'orders.map((o) => o.id + 1n);',
  'orders.map((o) => (o.status.trim ? 1 : 0));',
  "const limit: number = 'ten';",
  "const point: { x: number } = { x: 'one' };",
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
  const { diagnostics } = await compile(compiler!, resolveConfig(job, running, 'mistakes'), {});
  errors = userErrors(diagnostics);
});
afterAll(() => rmSync(directory, { recursive: true }));

function findMistakes(snippet: string): string[] {
  const name = `${SNIPPETS.indexOf(snippet)}.ts`;
  const own = errors.filter(({ at }) => basename(at?.file ?? '') === name);
  return selectMistakes(own).map(({ code, message }) => `TS${code}: ${message}`);
}

test.each(RIGHT)('accepts %s', (snippet) => {
  expect(findMistakes(snippet)).toEqual([]);
});

test.each(WRONG)('stops %s', (snippet) => {
  expect(findMistakes(snippet)).toHaveLength(1);
});
