// A program that compares the class `Date` means the same in Lisping as in Node.
import { check, csv, outputs, read, run, simulate } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'in/day=2026-03-01/a.csv': 'id\n1\n',
  'in/day=2026-03-02/a.csv': 'id\n2\n',
  'job.mjs': `import { csv, outputs, read } from 'lisping';
    const Kept = Date;
    Math.random = () => 7;
    const rows = read('in', csv({ header: true, schema: { day: 'date', id: 'int' } }))
      .filter(({ day }) => day.constructor === Kept && Kept === Date && day.getUTCDate() === 2)
      .map(({ id }) => [id, Math.random()]);
    export default outputs({ rows });`,
});
const options = { input: sandbox.file('in') };
const Kept = Date;
const days = read('in', csv({ header: true, schema: { day: 'date', id: 'int' } }));

test('a job file sees one Date, and keeps its own Math.random', async () => {
  expect(await run(sandbox.file('job.mjs'), options)).toMatchObject({
    outputs: { rows: [[2, 7]] },
  });
  expect((await check(sandbox.file('job.mjs'), options)).verdict).toBe('passed');
});

test('the planner skips no partition of a program object because of its own class', async () => {
  const rows = days.filter(({ day }) => Kept === Date && day.getUTCDate() === 2).select('id');
  expect((await run(outputs({ rows }), options)).outputs.rows).toEqual([{ id: 2 }]);
});

test('a program object that compares the class passes, and one that reads its clock fails', async () => {
  const right = days.map((row) => (Kept === Date ? row : expect.unreachable()));
  expect((await check(right, options)).verdict).toBe('passed');
  expect((await simulate(right, { ...options, replicas: 2, checkDeterminism: true })).verdict).toBe(
    'passed',
  );
  const wrong = days.map(() => new Date().getUTCFullYear());
  expect((await check(wrong, options)).error?.message).toContain('depends on the clock');
});
