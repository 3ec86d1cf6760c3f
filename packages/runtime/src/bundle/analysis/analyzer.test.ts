// Tests the analyzer's answers for each kind of syntax, and how it follows calls into the scripts
// of a process.
import { Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { NOTHING, projectionOnto, unionOf, WHOLE, type Projection } from '@lisping/core';
import { buildSync } from 'esbuild';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { evaluateSource } from '../../../test/bundle/support/evaluate-source.ts';
import { useSharedDebugger } from '../../../test/bundle/support/shared-debugger.ts';
import { createAnalyzer } from './index.ts';

/** Reads paths such as `a b.c d?`. A path with `?` keeps only the type. `*` is the whole value. */
function projection(paths: string): Projection {
  if (paths === '*') return WHOLE;
  const ofPath = (path: string): Projection =>
    path
      .replace('?', '')
      .split('.')
      .reduceRight(
        (inner, name) => projectionOnto(name, inner),
        path.endsWith('?') ? NOTHING : WHOLE,
      );
  return paths.split(' ').filter(Boolean).map(ofPath).reduce(unionOf, NOTHING);
}

const analyzer = createAnalyzer();

function expectProjection(f: object, expected: string, result = '*'): void {
  expect(analyzer.projectionOf(f, projection(result))).toEqual(projection(expected));
}

const evaluate = (source: string): object => runInThisContext(`(${source})`);

afterEach(() => vi.restoreAllMocks());

describe('projectionOf', () => {
  test.each<[source: string, expected: string, result?: string]>([
    ['(r) => r', '*'],
    ['(r) => r', 'a.b', 'a.b'],
    ['() => 1', ''],
    ['(r) => r.a * (1 - r.b.c)', 'a b.c'],
    ['(r) => r?.a?.["b c".length] + r["d"][0]', 'a d.0'],
    ['([l, [, c]]) => l.a + c.b', '0.a 1.1.b'],
    ['({ a, b: { c } = {}, unused }) => a + c', 'a b.c'],
    ['({ a, b = a.c }) => b.d', 'a.c.d b.d'],
    ['({ a: { b, ...rest }, c }) => b', 'a'],
    ['([a, ...rest]) => a', '*'],
    ['(...rows) => rows[0].a', '*'],
    // Literals
    ['(r) => ({ x: r.a, y: r.b, z: r.c.d })', 'a c?', 'x'],
    ['(r) => ({ x: r.a, y: Number(r.b) })', 'a b', 'x'],
    ['(r) => [r.a, r.b]', 'a? b.c', '1.c'],
    ['(r) => [...r.a, r.b]', 'a b', '0'],
    ['([l, o]) => ({ ...l, ...o })', '0.a 0.b 1.a 1.b', 'a b'],
    ['([l, o]) => ({ ...l, ...o })', '0 1'],
    ['(l) => ({ ...l, late: l.a > l.b ? l.c : null })', 'a b c key', 'key late'],
    ['([s, n]) => ({ key: s.key, ...n })', '0.key 1.key', 'key'],
    ['(r) => ({ a: r.a, get b() { return this.a.c; } })', 'a', 'b'],
    ['(r) => ({ a: r.a, m() { return this.a.c; } }).m()', 'a'],
    ['(r) => ({ __proto__: r.a })', 'a', 'b'],
    ['(r) => ({ [r.k]: r.a })', 'a k', 'b'],
    ['(r) => { const [x] = { ...iterable, a: r.a }; return x; }', 'a'],
    ['(r) => { const [] = { ...iterable, a: r.a }; }', 'a'],
    // Control flow and variables
    ['([l, o]) => o === null || o == undefined || void 0 !== o ? l.a : 0', '0.a 1?'],
    ['(r) => !r.a && typeof r.b', 'a? b?'],
    ['(r) => (r.a ?? r.b).c', 'a.c b.c'],
    ['(r) => { let x = r.a; if (r.b) x = r.c; return x.d; }', 'a.d b? c.d'],
    ['(r) => { let n = 0; for (const t of r.a) n += t * r.b; return n; }', 'a b'],
    ['(r) => { for (let n = r.head; n; n = n.next) count(); }', `head${'.next'.repeat(8)}`],
    [
      '(r) => { switch (r.a) { case 1: try { return r.b; } catch { throw r.c; } } }',
      'a b.d c',
      'd',
    ],
    ['(r) => { { const r = {}; use(r); } return r.a; }', 'a'],
    ['(r) => r.tags.map((t) => ({ id: r.id, t }))', 'id tags'],
    ['(r) => { const twice = (x) => x.a * 2; return twice(r.b); }', 'b.a'],
    ['function* (r) { yield r.a; yield* r.b; }', 'a b', 'c'],
    ['async (r) => r.a', 'a', 'b'],
    // Escapes
    ['(r) => r.a.toString() + (r.b?.c)() + r.d.e`x`', 'a b d'],
    ['(r) => r.a[r.b]', 'a b'],
    ['(r) => "a" in r', '*'],
    ['(r) => r.__proto__', '*'],
    ['(r) => { last = r.a; }', 'a'],
    ['(r) => { const o = {}; const p = o; p.x = r.a; return o.x.b; }', 'a'],
    ['(r) => Object.keys(r)', '*'],
    ['function (r) { return arguments[0].a; }', '*'],
    ['(r) => eval("r.a")', '*'],
    ['(r) => { with (r.a) return b; }', '*'],
    // Kinds of functions
    ['(r) => r.arguments + r.eval', 'arguments eval'],
    ['{ m(r) { return r.a; } }.m', 'a'],
    ['{ async *["m"](r) { yield r.a; } }.m', 'a'],
    ['Object.assign((r) => r.a, { toString: () => "(r) => r.b" })', 'a'],
    ['((r) => r.a).bind(null)', '*'],
    ['new Proxy((r) => r.a, {})', '*'],
    ['class { m(r) {} }', '*'],
    ['String', '*'],
    ['{}', '*'],
  ])('%s needs "%s"', (source, expected, result) => {
    expectProjection(evaluate(source), expected, result);
  });

  test('gives up on a projection that grows exponentially', () => {
    const steps = Array.from({ length: 30 }, (_, i) => `x = x.p${i};`).join('');
    expectProjection(evaluate(`(r) => { let x = r.a; ${steps} return x.b; }`), '*');
  });
});

const H = '(x) => x.a';
const F = 'const f = (r) => h(r.row);';

describe('calls of outer functions', () => {
  useSharedDebugger();

  const DECLARATIONS = [
    ['function h(x) { return x.a; }', 'row.a'],
    [`var h = ${H};`, 'row.a'],
    [`const g = ${H}, h = (x) => g(x.b) + x.c;`, 'row.b.a row.c'],
    ['const h = (x, n = 3) => (n === 0 ? x.a : h(x, n - 1));', 'row.a'],
    ['const h = (x) => (x ? h(x.next) : 0);', `row${'.next'.repeat(8)}`],
    ['const h = () => 1;', ''],
    ['let last; const h = (x) => { last = x.a; };', 'row.a'],
    [`/* \u2028 \r \r\n 😀 */ const h = ${H};`, 'row.a'],
    [`let h = ${H}; const swap = (g) => { h = g; };`, 'row'],
    [`let h = ${H}; const swap = (g) => { [h] = g; };`, 'row'],
    [`var h = ${H}; var h = (x) => x.b;`, 'row'],
    [`const h = process.env.A ? ${H} : (x) => x.b;`, 'row'],
    [`let h = ${H}; const run = (code) => eval(code);`, 'row'],
    ['function h() { return arguments[0].a; }', 'row'],
    ['class h {}', 'row'],
  ] as const;

  test('follows only a variable whose function the source fixes', () => {
    const scopes = DECLARATIONS.map(([text]) => `(() => { ${text} ${F} return f; })()`);
    const { all } = evaluateSource<{ all: object[] }>({
      'job.mjs': `export const all = [${scopes.join(',\n')}];`,
    });
    expect(all.map((f, i) => [DECLARATIONS[i]?.[0], analyzer.projectionOf(f, WHOLE)])).toEqual(
      DECLARATIONS.map(([text, expected]) => [text, projection(expected)]),
    );
  });

  test('resolves names in the scopes of the function, among copies of its text', () => {
    const { f, g, ofParameter } = evaluateSource<Record<'f' | 'g' | 'ofParameter', object>>({
      'job.mjs': `const h = ${H};
        export const g = (r) => h(r);
        export const f = (() => { const h = (x) => x.b; return (r) => h(r); })();
        export const ofParameter = ((h) => (r) => h(r))(h);`,
    });
    expectProjection(f, 'b');
    expectProjection(g, 'a');
    expectProjection(ofParameter, '*');
  });

  test('finds every kind of function in its script', () => {
    const { all } = evaluateSource<{ all: object[] }>({
      'job.mjs': `const h = ${H};
        export const all = [
          async (r) => h(r),
          async function named(r) { return h(r); },
          { *method(r) { yield h(r); } }.method,
          (() => r => h(r))(),
        ];`,
    });
    for (const f of all) expectProjection(f, 'a');
  });

  test.each([
    [`function h(x) { return x.a; } ${F} exports.f = f;`, 'row.a'],
    [`var h = ${H}; exports.f = (r) => { { function h(x) { return x.b; } } return h(r); };`, '*'],
    [`var h = ${H}; with ({ h: String }) exports.f = (r) => h(r);`, '*'],
  ])('in CommonJS, %s needs "%s"', (source, expected) => {
    expectProjection(evaluateSource({ 'job.cjs': source }).f, expected);
  });

  test('does not follow a global variable, which another script can assign', () => {
    const f: object = runInThisContext(`var globalCallee = ${H}; (r) => globalCallee(r)`);
    Reflect.set(globalThis, 'globalCallee', undefined);
    expectProjection(f, '*');
  });

  test('allows for the offsets of a script', () => {
    const source = `(() => { const h = ${H}; ${F} return f; })()`;
    expectProjection(runInThisContext(source, { lineOffset: 5, columnOffset: -30 }), 'row.a');
  });

  test.each([
    [`export const price = ${H};`, 'row.a'],
    [`const g = ${H}; function p(x) { return g(x.b); } export { p as price };`, 'row.b.a'],
    [`export let price = ${H}; export const swap = (g) => { price = g; };`, 'row'],
    [`const g = ${H}; export const price = process.env.A ? String : g;`, 'row'],
    [`import { price as p } from './other.mjs'; export let price = p;`, 'row'],
  ])('with an import of %s, the caller needs "%s"', (library, expected) => {
    const { f } = evaluateSource({
      'job.mjs': `import { price as h } from './library.mjs'; export ${F}`,
      'library.mjs': library,
      'other.mjs': `export const price = ${H};`,
    });
    expectProjection(f, expected);
  });

  test.each([false, true])("analyzes esbuild's output (minify: %s)", (minify) => {
    const contents = `
      const netPrice = (l: Item) => l.price * (1 - l.discount);
      const period = (from: Date) => (date: Date) => date >= from;
      const inYear = period(new Date(0));
      export function f([l, o]: Pair) {
        if (o === undefined || !inYear(o.date)) return null;
        const charge = netPrice(l) * (1 + l.tax);
        return { ...o, charge, comment: l.comment };
      }`;
    const stdin = { contents, loader: 'ts' } as const;
    const { outputFiles } = buildSync({ stdin, bundle: true, format: 'esm', minify, write: false });
    const { f } = evaluateSource({ 'job.mjs': outputFiles.map(({ text }) => text).join('') });
    expectProjection(f, '0.price 0.discount 0.tax 1.date 1.key', 'key charge');
  });

  test.each([
    ['Object.defineProperty', 'target', 'row.a'],
    ['Object.defineProperty', '(x) => x.b', 'row'],
    ['() => String', 'target', 'row'],
  ])('if __name calls %s with %s, the caller needs "%s"', (define, target, expected) => {
    const { f } = evaluateSource({
      'job.mjs': `var define = ${define}; var __name = (target, value) => define(${target}, 'name', { value });
        const h = __name(${H}, 'g'); export ${F}`,
    });
    expectProjection(f, expected);
  });

  test.each([
    [`({ g: ${H} }).g`, 'row.a'],
    [`({ g: (x) => x.b, k: ${H} }).g`, 'row'],
    [`({ g: ${H}, ...{ g: (x) => x.b } }).g`, 'row'],
    ['({ get g() { return (x) => x.b; } }).g', 'row'],
  ])('if a helper is %s, the caller needs "%s"', (helper, expected) => {
    const { f } = evaluateSource({ 'job.mjs': `const h = ${helper}; export ${F}` });
    expectProjection(f, expected);
  });

  test('without the inspector, needs the arguments whole', () => {
    const { f } = evaluateSource({ 'job.mjs': `const h = ${H}; export ${F}` });
    vi.spyOn(Session.prototype, 'connect').mockImplementation(() => {
      throw new Error('Access to this API has been restricted');
    });
    expectProjection(f, 'row');
  });

  test('uses the inspector only if that could drop a property', () => {
    const connect = vi.spyOn(Session.prototype, 'connect');
    expectProjection(evaluate('(r) => h(r.a + 1) + Number(r.b) + h(r.c) + r.c'), 'a b c');
    expect(connect).not.toHaveBeenCalled();
  });
});

test('the analyzer reads a script with its own debugger, and leaves another attached', () => {
  const session = new Session();
  session.connect();
  try {
    session.post('Debugger.enable');
    expectProjection(evaluateSource({ 'job.mjs': `const h = ${H}; export ${F}` }).f, 'row.a');
    const onPause = vi.fn<() => void>();
    session.on('Debugger.paused', onPause);
    runInThisContext('debugger');
    expect(onPause).toHaveBeenCalledOnce();
  } finally {
    session.disconnect();
  }
});

test.each([
  ['(r) => r.a', false],
  ['(r, context) => r.context', false],
  ['(r, c) => r.a.map((c) => c)', false],
  ['{ m(r, c) { return r; } }.m', false],
  ['(r, c) => () => c', true],
  ['(r, c, d = c) => d', true],
  ['(r, {}) => r', true],
  ['(r, c = 1) => r', true],
  ['(...all) => all', true],
  ['function (r) { return arguments[1]; }', true],
  ['(r, c) => eval("c")', true],
  ['((r) => r).bind(null)', true],
])('mayUseContext(%s) is %s', (source, expected) => {
  expect(analyzer.mayUseContext(evaluate(source))).toBe(expected);
});
