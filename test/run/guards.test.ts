// The guards on the operators of a job file: the wrong code that stops a run, and the right code
// that looks like it. All of it runs where no analysis of the source can follow the rows.
import { readFileSync, writeFileSync } from 'node:fs';
import { run, type ErrorReport, type RunOptions } from 'lisping';
import { describe, expect, test } from 'vitest';
import { variations } from '../support/cases.ts';
import { useSandbox } from '../support/lisping.ts';

/** The code of a warning, and an expression of the rows `a` and `b`. The gust of `a` is null. */
const WRONG: [code: string, expression: string][] = [
  ['DECIMAL_EQUALITY', 'a.price !== b.price'],
  ['DECIMAL_EQUALITY', 'a.price == b.price'],
  ['DECIMAL_EQUALITY', 'a.price !== b.price ? a.price.minus(b.price) : null'],
  ['DECIMAL_EQUALITY', '{ const price = b.price; return a.price !== price; }'],
  ['DECIMAL_EQUALITY', "a.price === b.price ? '=' : a.price.compare(b.price) > 0 ? '>' : '<'"],
  ['DECIMAL_EQUALITY', 'a.price !== b.price ? a.price.toFixed(1) + b.price.toFixed(1) : null'],
  ['DECIMAL_EQUALITY', 'a.price.times(1) === a.price'],
  ['DECIMAL_EQUALITY', '{ const [f, g] = [(x) => x.price, () => b.price]; return f(a) !== g(a); }'],
  ['DECIMAL_EQUALITY', 'a.price !== b.price && a.price.minus(b.price)'],
  ['DECIMAL_EQUALITY', '{ if (a.on !== b.on) return a.on - b.on; return a.id - b.id; }'],
  ['DECIMAL_EQUALITY', 'a.price === 1.5'],
  ['DECIMAL_EQUALITY', 'a.on === b.on'],
  ['DECIMAL_EQUALITY', '[a.on].includes(b.on)'],
  ['DECIMAL_EQUALITY', '[a.price].indexOf(b.price)'],
  ['TIME_SPELLING', "a.at >= '2026-03-01T00:00:00Z'"],
  ['TIME_SPELLING', 'a.at === b.on.toISOString()'],
  ['TIME_SPELLING', 'a.at.slice(0, 10) < b.at'],
  ['OPERAND_TYPES', 'b.at - a.at'],
  ['OPERAND_TYPES', 'b.at - a.at || a.id - b.id'],
  ['OPERAND_TYPES', '+a.at'],
  ['OPERAND_TYPES', 'a.at > b.on'],
  ['OPERAND_TYPES', 'a.at >= Date.parse(b.at)'],
  ['OPERAND_TYPES', 'a.id === String(b.id - 1)'],
  ['OPERAND_TYPES', 'a.id === 1n'],
  ['OPERAND_TYPES', "['2', '1'].includes(a.id)"],
  ['NULL_AS_ZERO', 'a.gust < 10'],
  ['NULL_AS_ZERO', 'a.gust < b.gust ? a.gust : b.gust'],
  ['NULL_AS_ZERO', 'a.gust < b.id ? `under ${b.id}` : null'],
  ['NULL_AS_ZERO', '{ let least = null; return least < b.id; }'],
  ['NULL_AS_ZERO', 'a.gust < 10 && isFinite(a.gust)'],
  ['NULL_AS_ZERO', 'a.gust !== undefined && a.gust < 10'],
  ['NULL_AS_ZERO', '{ let gust = a.gust; if (gust < b.id) gust = 0; return gust; }'],
  ['NULL_AS_ZERO', '[a.gust, b.gust].sort((x, y) => y - x)'],
  ['NULL_AS_ZERO', 'b.gust - a.gust'],
  ['NULL_AS_ZERO', '{ let product = 2; product *= a.gust; return product; }'],
  ['NULL_AS_ZERO', '{ try { return a.gust / 2; } catch { return 0; } }'],
];

/** An expression and its value. */
const RIGHT: [expression: string, value: unknown][] = [
  ['Object.is(a.price, b.price)', false],
  ['a.price === b.price || a.price.compare(b.price) === 0', true],
  [
    '{ if (a.on === b.on) return 0; const [x, y] = [a.on.getTime(), b.on.getTime()]; return x - y; }',
    0,
  ],
  ['a.on === b.on ? 0 : a.on < b.on ? -1 : 1', 1],
  ['a.price.minus(a.price) === 0 ? null : a.price.minus(a.price).toFixed(1)', '0.0'],
  ['[a.on, b.on].indexOf(b.on)', 1],
  [
    "[a.at >= '2026-03', a.at < '2026-03-02', a.at <= '9999-12-31', a.at < b.at]",
    [true, true, true, true],
  ],
  ["a.id === '1' || a.id === 1", true],
  ["[a.id == '1', a.id === '01', a.id < '5']", [true, false, true]],
  ['Number.isNaN(+a.at)', true],
  ['{ if (a.price !== b.price) return a.price.compare(b.price); return 0; }', 0],
  ['a.on === b.on || Math.abs(a.on - b.on) < 1000', true],
  ['(a.gust < 10 && a.gust !== null) || a.id === 2', false],
  ['[b].reduce((top, row) => (row.gust > top.gust ? { gust: row.gust } : top), a).gust', 12],
  [
    '{ const m = new Map([[1, a.gust]]); if (b.gust > m.get(1)) m.set(1, b.gust); return m.get(1); }',
    12,
  ],
  ['a.gust > 0', false],
  ['a.gust <= 10 && a.gust >= 1', false],
  ['a.gust < 10 && Number.isFinite(a.gust)', false],
  ['[a, b].reduce((sum, row) => sum + row.id * row.gust, 0)', 24],
  ['{ let sum = 0; for (const row of [a, b]) sum += row.gust / 2; return sum; }', 6],
  ['{ const f = (row) => row.gust; return (f(b) > f(a) ? b : a).id; }', 2],
  [
    '{ let top = a.gust; for (const v of [b.gust]) { if (v <= top) continue; top = v; } return top; }',
    12,
  ],
  ['[a.at === new Date(a.at).toISOString(), +a.at || a.at.length]', [false, 27]],
  [
    '[a.price.times(0)].map((sum) => (sum === 0 ? b.price : sum.plus(b.price)).toString())',
    ['1.5'],
  ],
  ['a.gust < 10 && a.gust !== null', false],
  ['b.gust > a.gust ? b.gust : a.gust', 12],
  ['{ let best = a; if (b.gust > best.gust) best = b; return best.id; }', 2],
  [
    '{ let top = null; for (const row of [b]) if (row.gust > top) top = row.gust; return top; }',
    12,
  ],
  ['{ let low = null; if (-b.id < low || low === null) low = -b.id; return low; }', -2],
  ['[+a.at || 0, a.at === "2026-03", a.at.slice(0, 10) !== "03/01/2026"]', [0, false, true]],
  ['{ const n = +a.at; return isNaN(n); }', true],
  [
    '{ const same = (x, y) => !x.compare(y); return same(a.price, b.price) || a.price === b.price; }',
    true,
  ],
  ['{ let total = 0; total += a.gust; total -= a.gust; return total; }', 0],
  [
    '[-a.id - -b.id * (a.id, 3), +(a.id) - +b.id, a.absent?.inner.other, a.absent?.includes(b.id)].map(String)',
    ['5', '-1', 'undefined', 'undefined'],
  ],
];

const EXPRESSIONS = [...WRONG.map(([, each]) => each), ...RIGHT.map(([each]) => each)];
/** The line of the first expression. */
const FIRST_LINE = 4;

const sandbox = useSandbox({
  'in.csv':
    'id,at,on,gust,price\n1,2026-03-01T00:00:00Z,2026-03-01,,1.50\n2,2026-03-02T00:00:00Z,2026-03-01,12,1.50\n',
  'job.mjs': `import { csv, read } from 'lisping';
const schema = { id: 'int', at: 'timestamp', on: 'date', gust: 'int?', price: 'decimal(9,2)' };
const cases = [
${EXPRESSIONS.map((each) => `(a, b) => ${each},`).join('\n')}
];
export default read('t', csv({ header: true, schema })).groupBy().sortBy('id')
  .flatMapGroups((_, rows, context) => [{ value: cases[context.parameter('case')](...rows) }]);`,
  'excused.mjs': `import { csv, read } from 'lisping';
const schema = { id: 'int', at: 'timestamp', on: 'date', gust: 'int?', price: 'decimal(9,2)' };
const cases = [
${WRONG.map(([code, each]) => `// lisping-allow LISPING_W_${code}\n(a, b) => ${each},`).join('\n')}
// lisping-allow LISPING_W_NULL_AS_ZERO
(a) => a.undeclared < 1,
];
export default read('t', csv({ header: true, schema })).groupBy().sortBy('id')
  .flatMapGroups((_, [a, b]) => [cases.map((each) => each(a, b)).length]);`,
  'a.jsonl': '{"status":"paid","tag":"x"}\n',
  'b.jsonl': '{"status":"open","tags":["y"]}\n',
});

function evaluate(expression: string, options: RunOptions = {}) {
  return run(sandbox.file('job.mjs'), {
    input: sandbox.file('in.csv'),
    parameters: { case: String(EXPRESSIONS.indexOf(expression)) },
    output: sandbox.file('out'),
    overwrite: true,
    workers: 1,
    ...options,
  } as RunOptions & { output: string });
}

const readOutput = (): unknown => JSON.parse(readFileSync(sandbox.file('out/part-00000'), 'utf8'));

test.each(variations(WRONG))('%s stops %s, at its line', async (code, expression) => {
  const line = FIRST_LINE + EXPRESSIONS.indexOf(expression);
  await expect(evaluate(expression)).rejects.toMatchObject({
    code: 'LISPING_E_STOPPED',
    message: expect.stringMatching(new RegExp(`^job\\.mjs:${line} .*LISPING_W_${code}`)),
    where: { line },
  });
});

test.each(variations(RIGHT))('%s passes', async (expression, value) => {
  expect((await evaluate(expression)).warnings).toEqual([]);
  expect(readOutput()).toEqual({ value });
});

test('a comment excuses each of these stops', async () => {
  const paths = { input: sandbox.file('in.csv'), output: sandbox.file('out') };
  const { warnings } = await run(sandbox.file('excused.mjs'), { ...paths, overwrite: true });
  expect([warnings, readOutput()]).toEqual([[], WRONG.length + 1]);
});

test("an allowed stop has both values, and leaves JavaScript's result", async () => {
  const { warnings } = await evaluate('a.gust < 10', { allow: ['LISPING_W_NULL_AS_ZERO'] });
  expect(warnings).toMatchObject([
    { message: expect.stringContaining('applies < to null and 10') },
  ]);
  expect(readOutput()).toEqual({ value: true });
});

describe('a property that is read', () => {
  async function findStop(
    expression: string,
    rows = "read('t', jsonLines())",
  ): Promise<string | null> {
    const file = sandbox.file('read.mjs');
    writeFileSync(
      file,
      `import { jsonLines, read } from 'lisping';
const pick = (row) => ${expression};
export default ${rows}.flatMap((row) => [row]).map((row) => ({ value: pick(row) ?? null }));`,
    );
    const input = [sandbox.file('a.jsonl'), sandbox.file('b.jsonl')];
    return await run(file, {
      input,
      splitBytes: 32,
      output: sandbox.file('out'),
      overwrite: true,
    }).then(
      () => null,
      ({ message }: ErrorReport) => message,
    );
  }

  test.each(['row.staus', "row?.['stauts']"])('stops the run if no row has %s', async (read) => {
    expect(await findStop(read)).toMatch(/^read\.mjs:2 reads the property "sta\w+".* "status"\?/);
  });

  test.each(['row.staus', "(({ staus }) => staus === 'paid')(row)", '(({ staus }) => staus)(row)'])(
    'stops the run if %s is like a column that was pruned',
    async (read) => {
      const rows = "read('t', jsonLines({ schema: { status: 'string' } }))";
      expect(await findStop(read, rows)).toContain('Did you mean "status"?');
    },
  );

  test('passes while a type declares it, even in a file that the bundle lacks', async () => {
    const file = sandbox.file('typed.ts');
    writeFileSync(
      file,
      `import { jsonLines, read } from 'lisping';
import type { Event } from './event.js';
const pick = (event: Event) => { const staus: string = event.staus ?? ''; return staus; };
export default read('t', jsonLines<Event>()).flatMap((row) => [row]).map((row) => pick(row));`,
    );
    const runWith = (members: string) => {
      writeFileSync(sandbox.file('event.ts'), `export interface Event { ${members} }`);
      const paths = { input: sandbox.file('a.jsonl'), output: sandbox.file('out') };
      return run(file, { ...paths, overwrite: true, types: false });
    };
    // The second build is stored in the cache.
    for (const members of ['staus?: string', 'staus?: string', "key: 'staus' | 'other'"])
      expect((await runWith(members)).warnings).toEqual([]);
    await expect(runWith('/* staus: string */')).rejects.toThrow('reads the property "staus"');
  });

  test('passes as one of two destructured spellings', async () => {
    const rows = "read('t', jsonLines({ schema: { status: 'string' } }))";
    expect(await findStop('(({ statut, status }) => statut ?? status)(row)', rows)).toBeNull();
  });

  test.each([
    'row.tags',
    'row.region',
    'row.status2',
    '({ errors: row.error ? 1 : 0 })',
    'row.statut ?? row.status',
    "'stats' in row && row.stats",
  ])('passes as %s', async (read) => {
    expect(await findStop(read)).toBeNull();
  });
});
