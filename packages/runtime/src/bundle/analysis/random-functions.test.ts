// Runs hostile functions on whole and projected rows, and compares their results, side effects and
// errors. FC_RUNS sets the number of functions.
import { NOTHING, projectionAt, WHOLE, type Projection } from '@lisping/core';
import { checkProperty } from '@lisping/test-support/properties';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { evaluateSource } from '../../../test/bundle/support/evaluate-source.ts';
import { createAnalyzer } from './index.ts';

const RUNS = caseCount(400, { quick: 100 });
/** The inspector needs milliseconds for each script, so functions share one. */
const BATCH = 100;
const NAMES = ['a', 'b', 'c', '0', '1'];

// In a template, E is an expression, S a statement, P a pattern, V a variable, N a name and H a
// callee.
const PATHS = ['V', 'V?.N', 'r.N', 'r.N', 'r.N?.N', 'r?.[0]', 'r.N?.["N"]'];
const COMMON = [
  'E?.N',
  '(E).N',
  '({ ...E, ...E })',
  '({ ...E, N: E })',
  '({ N: E, ...E })',
  '({ N: E, N: E })',
  '[E, E]',
  '(E ? E : E)',
  '(E ?? E)',
  '(E && E)',
  '(E || E)',
  '(V = E)',
  'H(E)',
  'H(E, E)',
];
const HOSTILE = [
  '1',
  'null',
  'outer',
  '(E, E)',
  '(!E)',
  '(typeof E)',
  '(E == null)',
  '(E !== void 0)',
  '(E === E)',
  '(E + E)',
  '(V ??= E)',
  '([V, V] = [E, E])',
  '(outer = E)',
  'log(E)',
  'H(...[E, E])',
  'H?.(E)',
  '[...[E], E]',
  'E?.[key]',
  '("N" in Object(E))',
  'Object.keys(E ?? 0)',
  '[E].map((x) => E)',
  '(() => E)',
  '((P) => E)(E)',
  '(function () { return arguments[0]?.N; })(E)',
  '({ [key]: E })',
  '({ __proto__: E })',
  'log(E?.__proto__?.N)',
  '({ a: E, get b() { return this.a?.N; } })',
  '({ a: E, set b(x) { log(this.a); } })',
  '({ ...methods, a: E })',
  '({ ...methods, a: E }).m()',
  '({ ...methods, a: E }?.m)()',
  '({ ...methods, a: E }).m`t`',
  '`${{ ...methods, a: E }}`',
  'new (class { a = E; })()',
  'eval("x")',
];
const SIMPLE_STATEMENTS = ['V = E;', 'V = E;', 'log(E?.N);', 'E;', 'if (E) return E;'];
const STATEMENTS = [
  'if (E) { S } else { S }',
  'try { S } catch (x) { log(String(x)); S }',
  'try { S } finally { S }',
  'try { const P = E; log(x); } catch {}',
  '{ let x = r.N; S }',
  'if (!E) throw E;',
  '(P = E);',
  'for (let i = 0; i < 2; i++) { S S }',
  'for (const x of [E, E]) { S }',
  'for (y in E) { S }',
  'while (x && hasFuel()) x = x.N;',
  'switch (E) { case 1: S default: S }',
  '(E ?? {}).N = E;',
  'delete E?.N;',
  '{ const g = (x) => E; y = g(E); }',
  '{ const g = () => { S }; g(); }',
  '{ function h1(x) { return x?.N; } }',
];
const PATTERNS = [
  'x',
  'x',
  '{ N: x }',
  '{ N: x, N: y }',
  '{ N: { N: x } = {} }',
  '{ N: x = r.N }',
  '[x, y]',
  '[, x]',
  '[x, ...y]',
  '{ N: x, ...y }',
  '{ [key]: x }',
];
const FUNCTIONS = [
  '(r) => E',
  '(r, x, y) => { S return E; }',
  '(r, x, y) => { S S return E; }',
  '(r, x, y) => { S S S return E; }',
  '({ m(r, x, y) { S return E; } }).m',
  '(P, r = { a: x }) => E',
  'function* (r, x, y) { S yield E; return E; }',
  'async (r, x, y) => { S return E; }',
];

/**
 * Outer variables, and callees of which some differ between the analyzed instance and the others.
 */
const PROGRAM = `(log, isAnalyzed) => {
  let x, y, outer, fuel = 20, key = 'b';
  const hasFuel = () => fuel-- > 0;
  const methods = {
    m() { return this.a?.b; },
    toString() { return typeof this.a?.c; },
    then(resolve) { resolve(typeof this.a?.a); },
    *[Symbol.iterator]() { yield this.a?.b; },
  };
  function h1(r, x) { if (!hasFuel()) return 0; let y; r ??= {}; S return E; }
  var h2 = (r = {}, ...x) => (hasFuel() ? E : 0);
  const first = (r) => r?.a;
  let assigned = (r) => r?.a;
  if (!isAnalyzed) assigned = (r) => r?.b;
  const chosen = isAnalyzed ? first : (r) => r?.c;
  return { f: F, state: () => [x, y, outer] };
}`;

/** Returns the texts of a template, in which expressions and statements nest up to `depth`. */
function expand(template: string, depth: number): fc.Arbitrary<string> {
  const parts = template
    .split(/\b([ESPVNHF])\b/)
    .map((part, i) => (i % 2 === 0 ? fc.constant(part) : textsOf(part, depth)));
  return fc.tuple(...parts).map((texts) => texts.join(''));
}

const cache = new Map<string, fc.Arbitrary<string>>();

function textsOf(symbol: string, depth: number): fc.Arbitrary<string> {
  const texts = cache.get(symbol + depth) ?? choicesOf(symbol, depth);
  cache.set(symbol + depth, texts);
  return texts;
}

function choicesOf(symbol: string, depth: number): fc.Arbitrary<string> {
  const anyOf = (templates: string[], inner = depth - 1): fc.Arbitrary<string> =>
    fc.oneof(...templates.map((each) => expand(each, inner)));
  switch (symbol) {
    case 'E':
      if (depth <= 0) return anyOf(PATHS);
      return fc.oneof(anyOf(PATHS), anyOf(PATHS), anyOf(COMMON), anyOf(COMMON), anyOf(HOSTILE));
    case 'S':
      if (depth <= 1) return anyOf(SIMPLE_STATEMENTS, depth);
      return fc.oneof(anyOf(SIMPLE_STATEMENTS, depth), anyOf(STATEMENTS));
    case 'P':
      return anyOf(PATTERNS);
    case 'F':
      return anyOf(FUNCTIONS, depth + 1);
    case 'V':
      return fc.constantFrom('x', 'y', 'x', 'y', 'r');
    case 'H':
      return fc.constantFrom('h1', 'h2', 'first', 'assigned', 'chosen');
    default:
      return fc.constantFrom('a', 'b', 'c');
  }
}

function rows(depth: number): fc.Arbitrary<unknown> {
  const leaf = fc.constantFrom(0, 1, 2, 'text', null, new Date(0));
  if (depth === 0) return leaf;
  const inner = fc.oneof(leaf, { arbitrary: rows(depth - 1), weight: 5 });
  const record = fc.record({ c: inner, a: inner, b: inner }, { noNullPrototype: true });
  return fc.oneof({ arbitrary: record, weight: 5 }, fc.tuple(inner, inner));
}

function projections(depth: number): fc.Arbitrary<Projection> {
  if (depth === 0) return fc.constantFrom(WHOLE, NOTHING);
  const entries = fc.array(fc.tuple(fc.constantFrom(...NAMES), projections(depth - 1)), {
    maxLength: 3,
  });
  const maps = entries.map((each) => new Map(each));
  return fc.oneof(fc.constant(WHOLE), maps, maps);
}

function isPlain(value: unknown): value is Record<string, unknown> {
  return value instanceof Object && Object.getPrototypeOf(value) === Object.prototype;
}

/** Returns a projected copy. A function can make a value cyclic, so the depth is limited. */
function project(value: unknown, projection: Projection, depth = 6): unknown {
  if (depth === 0) return 'deep';
  const at = (name: string | number, inner: unknown): unknown =>
    project(inner, projectionAt(projection, name), depth - 1);
  if (value instanceof Date) return new Date(value);
  if (Array.isArray(value)) return value.map((each, index) => at(index, each));
  if (typeof value !== 'object' || value === null) return value;
  const copy: Record<string, unknown> = {};
  for (const name in value) {
    if (projection === WHOLE || projection.has(name) || !isPlain(value)) {
      copy[name] = at(name, Reflect.get(value, name));
    }
  }
  return copy;
}

/** Only a whole value has a defined order of properties. */
function show(value: unknown, projection: Projection): string {
  const copy = project(value, projection);
  if (projection === WHOLE || !(Array.isArray(copy) || isPlain(copy))) {
    return JSON.stringify([copy], (_, each) => (each === undefined ? 'undefined' : each));
  }
  const shown = Object.entries(copy).map(
    ([name, each]) => `${name}: ${show(each, projectionAt(projection, name))}`,
  );
  return `${Array.isArray(copy) ? 'array' : 'object'}(${shown.sort().join(', ')})`;
}

type Program = (
  log: (value: unknown) => void,
  isAnalyzed: boolean,
) => { f: (row: unknown) => unknown; state: () => unknown };

/** Returns everything that a caller can observe of one call. */
async function observe(program: Program, row: unknown, result: Projection): Promise<string[]> {
  const events: string[] = [];
  const log = (value: unknown): void => void events.push(show(value, WHOLE));
  const { f, state } = program(log, false);
  try {
    const value = f(row);
    const kind = Object.prototype.toString.call(value);
    if (kind === '[object Generator]') log(Array.from(value as Iterable<unknown>));
    else if (value instanceof Promise) log(await value);
    else events.push(show(value, result));
  } catch (error) {
    log(error instanceof Error ? ['error', error.message] : ['thrown', error]);
  }
  log(state());
  return events;
}

test('a function behaves the same on a projected row', async () => {
  const cases = fc.record({ source: expand(PROGRAM, 2), row: rows(3), result: projections(2) });
  const batches = fc.array(fc.noBias(cases), { minLength: BATCH, maxLength: BATCH });
  let pruned = 0;
  const property = fc.asyncProperty(batches, fc.boolean(), async (batch, isModule) => {
    const list = `programs = [${batch.map(({ source }) => source).join(',\n')}];`;
    const { programs } = evaluateSource<{ programs: Program[] }>(
      isModule ? { 'batch.mjs': `export const ${list}` } : { 'batch.cjs': `exports.${list}` },
    );
    const analyzer = createAnalyzer();
    for (const [index, { source, row, result }] of batch.entries()) {
      const program = programs[index] ?? expect.unreachable();
      const projection = analyzer.projectionOf(program(() => {}, true).f, result);
      const [whole, projected] = [project(row, WHOLE), project(row, projection)];
      if (show(whole, WHOLE) !== show(projected, WHOLE)) pruned++;
      const description = `${source}\nrow: ${show(whole, WHOLE)}\nprojected: ${show(projected, WHOLE)}`;
      const expected = await observe(program, whole, result);
      expect(await observe(program, projected, result), description).toEqual(expected);
    }
  });
  // The message shows the one function that failed, so the batch is neither shrunk nor printed.
  const { errorInstance, seed } = await checkProperty(property, {
    numRuns: Math.ceil(RUNS / BATCH),
    endOnFailure: true,
  });
  if (errorInstance !== null) throw new Error(`Failed with seed ${seed}`, { cause: errorInstance });
  expect(pruned / RUNS).toBeGreaterThan(0.3);
});
