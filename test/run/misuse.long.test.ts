// Mistakes in the use of the API that would give a wrong answer, and their correct look-alikes.
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const { run } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const sandbox = useSandbox({ 'in.txt': 'a 9\na 10\nb 2\n' });

const HEAD = `import * as fs from 'node:fs';
import { int, job, json, lines, read, sortableNumber, sum, tuple } from 'lisping';
const INPUT = '/dev/null';
const pair = (line) => [line[0], Number(line.slice(2))];
const totals = { map: (line, emit) => emit(...pair(line)), reduce: (key, values, emit) => emit(key, sum(values)) };
const all = (key, values, emit) => emit(key, [...values].join());
const groups = read('in', lines()).map(pair).groupBy((row) => row[0]);
`;
const LINE = HEAD.split('\n').length;
let jobs = 0;

/** Returns the codes of the warnings and the output, or else the error's code and line. */
async function outcomeOf(source: string, options = {}): Promise<string> {
  const file = sandbox.file(`job-${jobs++}.mjs`);
  writeFileSync(file, HEAD + source);
  try {
    const output = `${file}.out`;
    const { warnings } = await run(file, { input: sandbox.file('in.txt'), output, ...options });
    const parts = Object.values(sandbox.readDirectory(output.slice(sandbox.file('').length)));
    return [...warnings.map(({ code }) => code), ...parts].join(' ').replace(/\s+/g, ' ').trim();
  } catch (error) {
    const { code, where } = error as Lisping.LispingError;
    return `${code}${where?.line === LINE ? ' here' : ''}`;
  }
}

const withTotals = (properties: string): string =>
  `export default job({ ...totals, ${properties} });`;
const TOTALS = 'a 19 b 2';
const ASYNC = 'LISPING_E_ASYNC here';
const SHARED = 'LISPING_E_FOLD_SHARED';
const NOT_AN_ARRAY = 'LISPING_E_JOB_THREW here';
const BOX = 'class Box { n = 0; } const box = new Box();';
const LAST = 'combine: { start: () => null, add: (_, value) => value, merge: (_, right) => right }';

// prettier-ignore
test.each<[source: string, outcome: string]>([
  [withTotals('mapSetup() { fs.createReadStream(INPUT).on("data", () => {}); }'), ASYNC],
  [withTotals('reduceSetup() { (async () => { await 0; })(); }'), ASYNC],
  [`fs.promises.readFile(INPUT).then(() => {}); ${withTotals('')}`, ASYNC],
  ['fs.createReadStream(INPUT).resume(); export default groups.aggregate((a) => ({ n: a.count() }));', ASYNC],
  [`await fs.promises.readFile(INPUT); setInterval(() => {}, 1e6).unref(); ${withTotals('mapSetup() { fs.readFileSync(INPUT); clearTimeout(setTimeout(() => {})); console.error(); fs.write(2, "", () => {}); }')}`, TOTALS],

  [`const ZERO = { seen: [] }; ${withTotals('combine: { start: () => ({ ...ZERO }), add: (into, n) => (into.seen.push(n), into), merge: (left) => left }')}`, SHARED],
  ['const EMPTY = []; export default groups.aggregate((a) => ({ rows: a.fold({ start: () => EMPTY, add: (rows, row) => (rows.push(row), rows), merge: (left) => left }) }));', SHARED],
  [`${BOX} ${withTotals(`${LAST}, value: { encode: ({ n }) => String(n), decode: (raw) => Object.assign(new Box(), { n: +Buffer.from(raw) }) }, map(line, emit) { emit(line[0], box); box.n++; }`)}`, `${SHARED} here`],
  [withTotals(`${LAST}, value: { encode: (date) => String(+date), decode: (raw) => new Date(+Buffer.from(raw)) }, reduce: (key, [date], emit) => emit(key, +date), map(line, emit) { const date = new Date(pair(line)[1]); emit(line[0], date); date.setTime(0); }`), 'a 10 b 2'],
  [`const EMPTY = []; ${withTotals('combine: { start: () => EMPTY, add: (list, n) => [...list, n], merge: (left) => left }, reduce: all')}`, 'a 9,10 b 2'],

  [withTotals('reduce(key, values, emit) { for (const at in values) emit(key, at); }'), NOT_AN_ARRAY],
  [withTotals('reduce: (key, values, emit) => emit(key, values[0] ?? 0)'), NOT_AN_ARRAY],
  [withTotals('reduce: (key, values, emit) => emit(key, `${values}`)'), NOT_AN_ARRAY],
  [withTotals('reduce: (key, values, emit) => emit(key, Object.keys(values).length)'), NOT_AN_ARRAY],
  ['export default groups.flatMapGroups((key, rows) => [rows[0] ?? null]);', 'LISPING_E_JOB_THREW here'],
  [withTotals('reduce(key, [first], emit) { emit(key, first); }'), 'a 9 b 2'],

  [withTotals('combine: (key, values, emit) => sum(values)'), 'LISPING_E_COMBINE_RETURNED'],
  [withTotals('combine: (key, values, emit) => [key, sum(values)]'), 'LISPING_E_COMBINE_RETURNED'],
  [withTotals('combine: (key, values, emit) => key === "a" && emit(key, sum(values))'), 'a 19'],

  [withTotals('sortValues: true, map: (line, emit) => emit(line[0], JSON.stringify(pair(line))), reduce: all'), 'LISPING_W_SORTED_AS_TEXT a ["a",10],["a",9] b ["b",2]'],
  [withTotals('sortValues: true, value: int(), reduce: all'), 'a 9,10 b 2'],
  [withTotals('sortValues: true, value: tuple(sortableNumber(), json()), map: (line, emit) => emit(line[0], [pair(line)[1], 0]), reduce: all'), 'a 9,0,10,0 b 2,0'],
])('%s', async (source, outcome) => {
  expect(await outcomeOf(source)).toBe(outcome);
});

test("a job's own `reduces` wins over the option", async () => {
  const source = withTotals('reduces: 1');
  expect(await outcomeOf(source, { reduces: 2 })).toBe(`LISPING_W_REDUCES_IGNORED ${TOTALS}`);
  expect(await outcomeOf(source, { reduces: 1 })).toBe(TOTALS);
});
