// However a filter is written, the files that it skips in a table change neither rows nor verdict.
import { cpSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { fromRows, parquet, read, run, type Dataset, type RunOptions } from 'lisping';
import { beforeAll, expect, test } from 'vitest';
import { caseCount } from '../support/cases.ts';
import { duckdb } from '../support/duckdb.ts';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});
const schema = { id: 'int', n: 'int?', x: 'number', code: 'string?', day: 'day' } as const;
const format = parquet({ schema });
type Row = { id: number; n: number | null; x: number; code: string | null; day: string };

/** Some are longer than their bounds, and the last two have another order in UTF-16. */
const CODES = ['', 'a', `${'é'.repeat(8)}a`, `${'é'.repeat(8)}b`, '\uFF21', '\u{1F600}'.repeat(5)];
const DAYS = ['2026-03-01', '2026-03-02'];
const ROWS = Array.from({ length: 12 }, (_, id): Row => ({
  id,
  n: id % 5 === 1 ? null : id >> 2,
  x: id === 3 ? Number.NaN : id / 2,
  code: id === 7 ? null : (CODES[id >> 1] ?? ''),
  day: DAYS[id % 2] ?? '',
}));
const table = sandbox.file('table');
const byDay = (rows: Dataset<Row>) => rows.write(format, { partitionBy: ['day'] });

// Each of the six files has two rows.
beforeAll(async () => {
  for (const first of [0, 4, 8]) {
    const rows = fromRows(ROWS.slice(first, first + 4));
    await run(byDay(rows), { output: table, delta: true, append: String(first) });
  }
});

const text = (value: unknown): string => JSON.stringify(value);
const OPERANDS = {
  id: fc.oneof(fc.integer({ min: -1, max: 12 }).map(String), fc.constantFrom('NaN', "'3'", '3n')),
  n: fc.constantFrom('0', '1', '2', 'null', 'undefined'),
  x: fc.constantFrom('1', 'NaN'),
  code: fc.constantFrom(...CODES, 'é', '\uD83D', '\u{1F600}', null).map(text),
  day: fc.constantFrom(...DAYS, '2026-03-03').map(text),
};
/** `$` is a column's value, `#` a constant, and `@` makes the names of each test unique. */
const SPELLINGS = [
  ['', '$ === #'],
  ['', '# !== $'],
  ['', '$ == #'],
  ['', '$ < #'],
  ['', '# <= $'],
  ['', '!!$'],
  ['', 'String($).length > 1'],
  ['', '$?.startsWith?.(#) === true'],
  ['', "typeof $ === 'string' && $.startsWith(#)"],
  ['const v@ = [#][0];', '$ >= v@'],
  ['const o@ = { v: # };', '$ === o@.v'],
  ['const l@ = [#, #];', 'l@.includes($)'],
  ['const l@ = [#];', 'l@.indexOf($) === -1'],
  ['const l@ = [#];', 'l@.some((each) => each === $)'],
  ['const s@ = new Set(); s@.add(#);', 's@.has($)'],
  ['const is@ = (value, wanted) => value === wanted;', 'is@($, #)'],
  ['function has@(value) { if (value === null) return false; return value > #; }', 'has@($)'],
  // These change their constant when they are first called.
  ['let v@ = -5; const set@ = () => ((v@ = #), true);', 'set@() && $ === v@'],
  [
    'const l@ = [], alias@ = l@; const add@ = () => alias@.push(#) > 0;',
    'add@() && l@.includes($)',
  ],
  ['const o@ = { v: -5 }; const set@ = (o) => ((o.v = #), true);', 'set@(o@) && $ === o@.v'],
  ['', '($ = #, true)'],
] as const;
const MAPS = [
  '(r) => ({ ...r, x: r.x * 2 })',
  '(r) => ({ ...r, id: r.n, n: r.id })',
  '({ id, ...rest }) => ({ id: id + 1, ...rest })',
  '(r) => (r.x > 2 ? { ...r, code: r.day } : { ...r })',
  '(r) => { const copy = { ...r }; copy.id = 11 - r.id; return copy; }',
  '(r) => { r.n = r.id; return { ...r, id: r.n }; }',
  '(r) => ({ ...r, ...{ id: r.n } })',
  '(r) => { const o = { ...r }; [o].forEach(r.x ? (x) => { x.id = 3; } : () => {}); return o; }',
  '(r) => Object.assign({ ...r }, { day: "2026-03-02" })',
  '(r) => { [r].forEach((each) => { each.id = 3; }); return r; }',
];

interface Code {
  readonly declarations: string;
  readonly condition: string;
}
let names = 0;
const comparison = fc.constantFrom(...(Object.keys(OPERANDS) as (keyof Row)[])).chain((column) =>
  fc.tuple(fc.constantFrom(...SPELLINGS), OPERANDS[column]).map(([spelling, operand]): Code => {
    const name = String(names++);
    const [declarations = '', condition = ''] = spelling.map((each) =>
      each.replaceAll(/[$#@]/g, (sign) => ({ $: `r.${column}`, '#': operand })[sign] ?? name),
    );
    return { declarations, condition: `(${condition})` };
  }),
);
const { anyCondition } = fc.letrec<{ anyCondition: Code }>((tie) => ({
  anyCondition: fc.oneof(
    { maxDepth: 2 },
    comparison,
    tie('anyCondition').map((code) => ({ ...code, condition: `!${code.condition}` })),
    fc
      .tuple(tie('anyCondition'), fc.constantFrom('&&', '&&', '||'), tie('anyCondition'))
      .map(([a, operator, b]) => ({
        declarations: a.declarations + b.declarations,
        condition: `(${a.condition} ${operator} ${b.condition})`,
      })),
  ),
}));

/** The analysis needs the source of each function. */
function evaluate(body: string): Dataset<Row> {
  // oxlint-disable-next-line no-implied-eval, no-new-func
  return new Function('rows', body)(read('t', format));
}

const allow: RunOptions['allow'] = ['LISPING_W_INPUT_SKIPPED'];

async function collect(rows: Dataset<Row>, options: Omit<RunOptions, 'output'>) {
  const result = await run(rows, { input: table, allow, ...options });
  const found = await Array.fromAsync(result, text);
  return { rows: found.sort(), skipped: result.tables?.[0]?.skippedFiles ?? 0 };
}

test('random filters after random maps give the rows of a plan without the optimizer', async () => {
  const numRuns = caseCount(50);
  let skipping = 0;
  const maps = fc.array(fc.constantFrom(...MAPS), { maxLength: 1 });
  const property = fc.asyncProperty(maps, anyCondition, async (steps, code) => {
    const before = steps.map((map) => `.map(${map})`).join('');
    const body = `${code.declarations} return rows${before}.filter((r) => ${code.condition});`;
    const { rows, skipped } = await collect(evaluate(body), {});
    expect(rows).toEqual((await collect(evaluate(body), { optimize: false })).rows);
    if (skipped > 0) skipping++;
  });
  await fc.assert(property, { numRuns });
  expect(skipping).toBeGreaterThan(numRuns / 10);
});

test('an update with a random deleteWhere keeps the rows that the test does not select', async () => {
  let copies = 0;
  const property = fc.asyncProperty(anyCondition, async ({ declarations, condition }) => {
    fc.pre(!condition.includes(' = '));
    const body = `${declarations} return rows.deleteWhere((r) => ${condition});`;
    const output = sandbox.file(`copy-${copies++}`);
    cpSync(table, output, { recursive: true });
    await run(byDay(evaluate(body)), { input: output, output, update: true, allowShrink: true });
    const { rows } = await collect(evaluate(body), { optimize: false });
    const left = await collect(read('t', format), {
      input: output,
      allow: ['LISPING_W_EMPTY_INPUT'],
    });
    expect(left.rows).toEqual(rows);
  });
  await fc.assert(property, { numRuns: caseCount(15) });
});

test("each of DuckDB's strings is found, and the other files are not decoded", async () => {
  const codes = CODES.map((code) => code + 'z'.repeat(300));
  const files = codes.map((_, at) => sandbox.file(`duckdb-${at}.parquet`));
  for (const [at, code] of [...codes, 'short'].entries())
    await duckdb(`copy (select '${code}' as code) to '${sandbox.file(`duckdb-${at}.parquet`)}'`);
  const input = [...files, sandbox.file(`duckdb-${codes.length}.parquet`)];
  const rows = read('t', parquet({ schema: { code: 'string' } }));
  for (const code of codes) {
    const result = await run(
      rows.filter((row) => row.code === code),
      { input },
    );
    expect(await Array.fromAsync(result)).toEqual([{ code }]);
    expect(result.skippedRecords).toBeGreaterThan(0);
  }
});

function runFile(name: string, body: string, options: RunOptions = {}) {
  const file = sandbox.file(`${name}.mjs`);
  const start = `import { parquet, read } from 'lisping';
const rows = read('t', parquet({ schema: ${text(schema)} }));`;
  writeFileSync(file, `${start}\n${body}`);
  return run(file, { input: table, ...options, output: sandbox.file(name) });
}

test('a job file skips by a parameter that a helper has captured', async () => {
  const body = `export default ({ parameter }) => {
  const request = JSON.parse(parameter('request'));
  function isWanted({ id }) { return request.ids.includes(id); }
  return rows.filter((row) => row.x > 0 && isWanted(row));
};`;
  const parameters = { request: '{ "ids": [5] }' };
  expect(await runFile('helper', body, { parameters })).toMatchObject({
    inputFiles: 2,
    parts: [{ records: 1 }],
  });
});

test('a run fails if it has skipped every file by a value that a task does not have', async () => {
  const body = `import { appendFileSync, readFileSync } from 'node:fs';
const path = ${text(sandbox.file('evaluations'))};
appendFileSync(path, 'x');
const request = { id: readFileSync(path).length === 1 ? 100 : 5 };
export default rows.filter((row) => row.id === request.id);`;
  await expect(runFile('differs', body, { splitBytes: 100 })).rejects.toThrow(
    '"request.id", which has another value in a task',
  );
});

test.each([
  ['the clock', 'const now = Date.now(); const isWanted = (row) => row.id === 5 && row.id < now;'],
  [
    'an object with a part that differs in each task',
    `const options = { id: 5, run: crypto.randomUUID() };
const has = (row, given) => row.id === given.id;
const isWanted = (row) => has(row, options);`,
  ],
  [
    'a function in an object',
    `const id = Number('5'), mode = 'none';
const other = { a: (row) => row.id > id }[mode];
const isWanted = other ?? { late: (row) => row.id === id }.late;`,
  ],
  [
    'a nested object, beside a function that changes another',
    `const options = { ids: { wanted: 5 } };
globalThis.add = (total) => { total.n += 1; };
const isWanted = (row) => row.id === options.ids.wanted;`,
  ],
])('a job file skips by a value from %s', async (name, declarations) => {
  const body = `${declarations} export default rows.filter(isWanted);`;
  expect(await runFile(name, body)).toMatchObject({ inputFiles: 2, parts: [{ records: 1 }] });
});

test('a filter sees the value that an earlier filter has assigned', async () => {
  const body = `return rows
    .filter((r) => r.x < 0 || (r.code = 'z'))
    .filter((r) => r.code === 'z');`;
  expect((await collect(evaluate(body), {})).rows).toHaveLength(ROWS.length);
});

test.each([
  ['another test', "rows.filter((r) => /a/.test(r.code) && r.day === '2026-03-09')"],
  ['a map', "rows.map((r) => ({ on: r.day })).filter((r) => r.on === '2026-03-09')"],
  ['an expectation', "rows.expectUnique('id').filter((r) => r.day === '2026-03-09')"],
  [
    'an expectation, in a range',
    "rows.expectCount({ min: 1 }).filter((r) => r.day > '2026-03-08')",
  ],
])('a missing day stops a run under every plan, after %s', async (_, rows) => {
  for (const optimize of [true, false]) {
    const options = { input: table, output: sandbox.file('report'), optimize };
    await expect(run(evaluate(`return ${rows}`), options)).rejects.toThrow('has no partition');
  }
});
