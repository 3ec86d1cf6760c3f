import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkTypes } from './check-types.ts';

const running = { lisping: import.meta.url, 'lisping/job': import.meta.url };
const base = (strictBindCallApply: boolean): string =>
  JSON.stringify({
    compilerOptions: { strictBindCallApply, types: [], lib: ['es5'], module: 'preserve' },
  });
const PROJECT = {
  'base.json': base(false),
  'tsconfig.json': '{ "extends": "./base.json" }',
  'id/index.ts': 'export type Id = number;',
  'row.d.ts': 'interface Row { name: string }',
  'node_modules/library/index.js': 'exports.count = 1;',
  'job.ts': `import type { Id } from './id';
    import type { Name } from './absent';
    import { count } from 'library';
    const name: Name = 'a';
    const text: string = count;
    const id: Id = 1;
    const row: Row = { name: ((n: number) => n).call(undefined, 1) };
    export default [id, row];`,
};

test.each([
  ['id/index.ts', 'export type Id = string;'],
  ['id.ts', 'export type Id = string;'],
  ['absent.ts', 'export type Name = number;'],
  ['node_modules/library/index.d.ts', 'export const count: number;'],
  ['base.json', base(true)],
  ['types/more.d.ts', 'interface Row { age: number }'],
])('the compiler runs again only after %s is written', async (changed, contents) => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-types-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  };
  const statusWithin = async (timeoutMs = 300_000): Promise<string | undefined> =>
    (await checkTypes(join(directory, 'job.ts'), { running, timeoutMs }))?.status;
  for (const [name, text] of Object.entries(PROJECT)) write(name, text);
  expect(await statusWithin()).toBe('passed');
  write('output/part-00000', '');
  expect(await statusWithin(1)).toBe('passed'); // too short for the compiler
  write(changed, contents);
  expect(await statusWithin()).toBe('failed');
});

test("without a tsconfig.json, a program can use Node 26's built-ins", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-types-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const job = join(directory, 'job.ts');
  writeFileSync(
    job,
    `using stack = new DisposableStack();
    export default Object.groupBy([Temporal.PlainDate.from('2026-03-01')], ({ year }) => year);`,
  );
  expect(await checkTypes(job, { running, timeoutMs: 300_000 })).toMatchObject({
    status: 'passed',
  });
});
