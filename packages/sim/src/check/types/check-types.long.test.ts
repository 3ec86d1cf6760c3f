// The real compiler on whole projects. Each test has many cases in one project, to save time.
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { findProject } from '@lisping/runtime/bundle';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { compileUnlessUnchanged } from './cache.ts';
import { findCompilers } from './compiler.ts';
import { resolveConfig, type Variant } from './config.ts';
import { userErrors } from './diagnostics.ts';

const running = { lisping: import.meta.url, 'lisping/job': import.meta.url };
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(realpathSync(tmpdir()), 'lisping-types-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(files: Readonly<Record<string, string | object>>): void {
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(
      join(directory, name),
      typeof contents === 'string' ? contents : JSON.stringify(contents),
    );
  }
}

/** Returns the lines of the errors in app/job.ts. */
async function findErrors(extent: Variant['extent'], timeoutMs = 300_000): Promise<unknown[]> {
  const job = join(directory, 'app/job.ts');
  const subject = { job, project: findProject(job), running, scope: 'check' } as const;
  const config = resolveConfig(subject, { options: 'project', extent });
  const [compiler] = findCompilers(job);
  const compilation = await compileUnlessUnchanged(compiler!, config, { timeoutMs });
  expect(compilation.hasCheckedTypes).toBe(true);
  return userErrors(compilation.diagnostics, 'check').map(({ at }) => at?.line);
}

test('the compiler runs again only after a change that may alter its result', async () => {
  const base = (strictBindCallApply: boolean): object => ({
    compilerOptions: { strictBindCallApply, types: [], lib: ['es5'], module: 'preserve' },
  });
  write({
    'app/base.json': base(false),
    'app/tsconfig.json': { extends: './base.json' },
    'app/id/index.ts': 'export type Id = number;',
    'app/key/index.ts': 'export type Key = number;',
    'app/row.d.ts': 'interface Row { name: string }',
    'node_modules/library/index.js': 'exports.count = 1;',
    'app/job.ts': `import type { Id } from './id'; const id: Id = 1;
      import type { Key } from './key'; const key: Key = 1;
      import type { Name } from './absent'; const name: Name = 'a';
      import { count } from 'library'; const text: string = count;
      ((n: number) => n).call(undefined, 'a');
      const row: Row = { name: 'a' };`,
  });
  expect(await findErrors('declarations')).toEqual([]);
  write({ 'app/output/part-00000': '', 'app/other.ts': '' });
  expect(await findErrors('declarations', 1)).toEqual([]); // too short for the compiler
  const changes = Object.entries({
    'app/id/index.ts': 'export type Id = string;',
    'app/key.ts': 'export type Key = string;',
    'app/absent.ts': 'export type Name = number;',
    'node_modules/library/index.d.ts': 'export const count: number;',
    'app/base.json': base(true),
    'app/types/more.d.ts': 'interface Row { age: number }',
  });
  for (const [index, [name, contents]] of changes.entries()) {
    write({ [name]: contents });
    expect(await findErrors('declarations'), name).toHaveLength(index + 1);
  }
});

test('a whole project has the types that tsc gives it, and gets no new files', async () => {
  const compilerOptions = { lib: ['es5'], module: 'preserve', composite: true, outDir: 'dist' };
  write({
    'node_modules/shared/base.json': {
      compilerOptions: { ...compilerOptions, types: ['runner/globals', '../env', 'absent'] },
      include: ['${configDir}/src'],
    },
    'node_modules/runner/globals.d.ts': 'type FromTypes = number;',
    'node_modules/web/index.d.ts': 'declare global { type FromPackage = number } export {};',
    'env.d.ts': 'type FromPath = number;',
    'base.json': {
      extends: 'shared/base.json',
      compilerOptions: { paths: { '@/*': ['./app/src/*'] } },
    },
    'app/tsconfig.json': { extends: '../base.json', references: [{ path: '../lib' }] },
    'app/src/util.ts': 'export type FromAlias = number;',
    'app/src/money.ts': 'declare global { type FromSource = number } export {};',
    'app/src/server.ts': "import 'web';\nconst = ;",
    'lib/tsconfig.json': { compilerOptions: { ...compilerOptions, baseUrl: '.' } },
    'lib/index.ts': "export type { FromReference } from 'id';",
    'lib/id.ts': 'export type FromReference = number;',
    // Each directive is unused, and so an error, unless its type is known to be a number.
    'app/job.ts': `import type { FromAlias } from '@/util';
      import type { FromReference } from '../lib';
      type All = [FromAlias, FromReference, FromTypes, FromPath, FromSource, FromPackage, Late];
      declare global { interface Late {} }
      const late: Late = {};
      ${[0, 1, 2, 3, 4, 5].map((n) => `// @ts-expect-error\nconst a${n}: All[${n}] = '';`).join('\n')}`,
  });
  const before = readdirSync(directory, { recursive: true });
  expect(await findErrors('project')).toEqual([]);
  expect(readdirSync(directory, { recursive: true })).toEqual(before);
  write({ 'app/src/server.ts': "import 'web'; declare global { interface Late { n: 1 } }" });
  expect(await findErrors('project')).toEqual([5]);
});
