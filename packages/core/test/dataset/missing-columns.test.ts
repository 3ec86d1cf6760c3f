import { runInThisContext } from 'node:vm';
import { compileProgram, type ProgramHost, type Warning } from '@lisping/core';
import { csv, jsonLines, lines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { fromRows, read, tryRead } from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

const format = csv({ header: true, schema: { id: 'int', price: 'int' } });
const sales = read('sales', format);
const shops = read('shops', jsonLines({ schema: { id: 'int', town: 'string' } }));
const scope = { format, fromRows, jsonLines, lines, read, sales, shops, tryRead };

/** Compiles a program that is given as text, since TypeScript rejects most of these. */
function warningsOf(source: string, host: Partial<ProgramHost> = {}): Warning[] {
  const program: unknown = runInThisContext(`({ ${Object.keys(scope).join()} }) => ${source}`)(
    scope,
  );
  const { facts } = compileProgram(program, { ...HOST_WITHOUT_FILES, analyzer, ...host });
  return facts.warnings.filter(({ code }) => code === 'LISPING_W_MISSING_COLUMN');
}

test.each([true, false])(
  'names the place and the nearest column, with optimize: %s',
  (optimize) => {
    const locate = () => ({ file: 'job.js', line: 7, column: 1 });
    const source =
      'sales.groupBy((r) => r.prise + r.prise + r.x).aggregate((a) => ({ n: a.count() }))';
    const message =
      'groupBy() at job.js:7 reads the column "prise", which its rows lack. Did you mean "price"?';
    expect(warningsOf(source, { locate, optimize })).toMatchObject([{ message, count: 2 }]);
  },
);

test.each([
  ['sales.filter((r) => r.id > 0).distinct().cache()', 'price', 'town'],
  ['sales.map((s) => ({ total: s.price }))', 'total', 'price'],
  ['sales.map((s) => (s.id ? { ...s, a: 1 } : { b: 2 }))', 'price + r.a + r.b', 'x'],
  ['sales.join(shops, "id", "id").map(([a, b]) => ({ ...a, ...b }))', 'town', 'x'],
  ['sales.map((s) => ({ id: s.id, ...(s.id > 1 && { big: 1 }) }))', 'big', 'x'],
  ['sales.select("id")', 'id', 'price'],
  ['sales.drop("price")', 'id', 'price'],
  ['sales.union(shops)', 'town', 'x'],
  ['sales.merge(shops, "id", "id")', 'town', 'x'],
  ['sales.semiJoin(shops, "id", "id")', 'price', 'town'],
  ['sales.lookup(shops, "id", "id", { city: "town" })', 'city', 'town'],
  ['sales.groupBy("id").aggregate((a) => ({ n: a.count() }))', 'id + r.n', 'price'],
  ['sales.groupBy("id").sortBy("price").window((w) => ({ n: w.rank() }))', 'price + r.n', 'x'],
  ['sales.groupBy("id").sortBy("price").limit(1)', 'price', 'x'],
  ['tryRead("a", format, { maxRejected: 0.1 }).rows', 'price', 'reason'],
])('knows the columns of %s', (rows, present, absent) => {
  expect(warningsOf(`${rows}.map((r) => r.${present})`)).toEqual([]);
  expect(warningsOf(`${rows}.map((r) => r.${absent})`)).toHaveLength(1);
});

test.each([
  'sales.map(({ x }) => x)',
  'sales.map((r) => { const s = r; const { x } = s; return x; })',
  'sales.map((r) => ({ ...r, n: Math.abs(r.x ?? 0) }))',
  'sales.flatMap((r) => (r.x?.startsWith("a") ? [r] : []))',
  'sales.aggregate((a) => ({ n: a.sum((r) => r.x) }))',
  'sales.join(shops, "id", (r) => r.price)',
  'sales.leftJoin(shops, "id", "id").map(([a, b]) => f(a, b ? b.price : 0))',
])('warns of %s', (source) => {
  expect(warningsOf(source)).toHaveLength(1);
});

test.each([
  'sales.map(Object)',
  'sales.map((s) => ({ ...s, ...extra(s) }))',
  'sales.map((s) => ({ [s.id]: 1 }))',
  'sales.map((s) => { const o = { id: s.id }; o.x = 1; return o; })',
  'sales.union(sales.map(Object))',
  'sales.updateWhere(() => true, (r) => ({ ...r, x: 1 }))',
  'sales.merge(shops, "id", "id", () => ({ x: 1 }))',
  'sales.filter((r) => "x" in r)',
  'sales.filter((r) => (r.x = 1))',
  'sales.filter((...args) => (args[0].x = 1))',
  'sales.join(shops, "id", "id")',
  'sales.iterate((rows) => rows.map((s) => ({ x: s.x })), { times: 2 })',
  'tryRead("a", format).rejected',
  'tryRead("a", format, { maxRejected: 0.1 }).rejected',
  'read("a", lines())',
  'read("a", jsonLines())',
  'read("a", { ...format, open: (...args) => format.open(...args) })',
  'fromRows([{ id: 1 }])',
])('does not know the columns of %s', (rows) => {
  expect(warningsOf(`${rows}.map((r) => r.x)`)).toEqual([]);
});

test.each([
  '(r) => "x" in r && r.x',
  '(r) => Object.hasOwn(r, "x") && r.x',
  '(r) => r.hasOwnProperty("x") && r.x',
  '(r) => r.x !== undefined && r.x',
  '({ x }) => x !== void 0 && x',
  '(r) => typeof r.x',
  '({ x = 0 }) => x',
  '({ x, ...rest }) => rest',
  '(r) => (hasX ? r.x : 0)',
  '(r, c) => (c.parameter("x") === "yes" ? r.x : 0)',
  '(r) => delete r.x',
  '(r) => { [r.x] = [1]; return r.x; }',
  '(r) => { ({ a: r.x } = b); return r.x; }',
  '(r) => { const s = r ?? {}; s.x = 1; return r.x; }',
  '(r) => { r = other; return r.x; }',
  '(r) => { var r = other; return r.x; }',
  '(r) => others.map((r) => r.x)',
  '(r) => [r.constructor, r[x], r.price.x]',
  'function (r) { arguments[0].x = 1; return r.x; }',
])('does not warn of %s', (f) => {
  expect(warningsOf(`sales.map(${f})`)).toEqual([]);
});

test.each([
  ['r.x !== "a"', 'stop'],
  ['r.x ? 1 : 0', 'stop'],
  ['(r.y ?? 1) + r.x', 'stop'],
  ['r.x ?? 1', 'doubt'],
  ['r.x || r.id', 'doubt'],
  ['r.x && r.x.length', 'doubt'],
  ['r.x ? r.x : r.id', 'doubt'],
  ['r.x?.length', 'doubt'],
  ['r.x == null', 'doubt'],
])('the read %s is a %s', (read, severity) => {
  expect(warningsOf(`sales.map((r) => ${read})`)).toMatchObject([{ severity }]);
});

test('a fallback for a field that a map omits is no mistake', () => {
  const rows = 'sales.map((s) => ({ id: s.id }))';
  expect(warningsOf(`${rows}.map((r) => (Array.isArray(r.x) ? r.x.length : r.y ?? 0))`)).toEqual(
    [],
  );
});

test('a shared function may read the columns of any of its datasets', () => {
  const step = 'map((r) => r.price ?? r.town)';
  expect(warningsOf(`sales.${step}.union(shops.${step})`)).toEqual([]);
});
