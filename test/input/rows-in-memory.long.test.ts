// `check()` and `simulate()` take rows in memory as `run()` does.
import { writeFileSync } from 'node:fs';
import { scratch } from '../support/cli.ts';
import { check, csv, job, parquet, read, simulate, type Input } from 'lisping';
import { expect, test } from 'vitest';
import { orders, rowsOf, schema } from './support/orders.ts';

test('check() and simulate() take rows, for a job and for Parquet', async () => {
  const format = csv({ header: true, schema });
  const byDay = job({
    input: format,
    map: ({ day }, emit) => emit(day, 1),
    reduce: (day, ones, emit) => emit(day, [...ones].length),
  });
  const programs = [byDay, read('orders', parquet({ schema })).select('note').distinct()];
  for (const program of programs) {
    const options = { input: orders, seed: '1' };
    const simulated = await simulate(program, { ...options, replicas: 2, splitBytes: 64 });
    const checked = await check(program, { ...options, types: false });
    expect([simulated.error, checked.error]).toEqual([undefined, undefined]);
    expect([simulated.verdict, checked.verdict]).toEqual(['passed', 'passed']);
  }
});

test.for<[string, (path: string) => Input]>([
  ['content', (content) => ({ content })],
  ['lines', () => ({ lines: [{ name: 'a', content: 'b' }] })],
  ['files', () => ({ files: [{ name: 'a', content: 'b' }] })],
  ['pages', () => [{ name: 'a', content: 'b' }]],
  ['pages', (path) => ({ files: [path, { lines: ['name,content'] }] })],
])('run(), check() and simulate() read the input %s alike: %#', async ([name, inputAt]) => {
  const format = csv({ header: true, schema: { name: 'string', content: 'string' } });
  const program = read(name, format).map(({ content }) => content.length);
  const path = `${scratch()}/pages.csv`;
  writeFileSync(path, 'name,content\na,b\n');
  const input = inputAt(path);
  expect(await rowsOf(program, input)).toEqual([1]);
  const checked = await check(program, { input });
  expect(checked).toMatchObject({ verdict: 'passed', functions: [{ rows: 1 }] });
  const simulated = await simulate(program, { input, replicas: 2, seed: '1' });
  expect([simulated.verdict, simulated.error]).toEqual(['passed', undefined]);
});
