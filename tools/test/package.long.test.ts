// Packs Lisping, installs the tarball outside the repository, and uses it as a new user would. The
// projects lie below that one installation and share it; tutorial.test.ts installs a project's own.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import { lispingJson, partsIn, REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';

const TEMPLATES = join(ROOT, 'packages/cli/templates');
const ENTRY_POINTS = ['lisping', 'lisping/job', 'lisping/testing', 'lisping/sim'];
/** A user's time zone and locale, which must not change a result. */
const LAPTOP = { TZ: 'America/New_York', LC_ALL: 'sv_SE.UTF-8' };

const home = mkdtempSync(join(tmpdir(), 'lisping package '));
const tarball = join(home, 'lisping.tgz');
const lisping = join(home, 'node_modules/.bin/lisping');
const tsc = join(home, 'node_modules/.bin/tsc');
const templates = readdirSync(TEMPLATES).filter((name) => name !== 'shared');
const project = join(home, 'dataset');

/** Runs a command, which must succeed, and returns its stdout followed by its stderr. */
function run(cwd: string, command: string, ...args: string[]): string {
  const env = { ...process.env, ...REGISTRY_ENV, ...LAPTOP, NO_COLOR: '1' };
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd,
    env,
    encoding: 'utf8',
  });
  if (error !== undefined) throw error;
  expect(status, `${command} ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
  return stdout + stderr;
}

let installLog = '';

beforeAll(() => {
  // `npm run pack` would rebuild the executable while other tests run it.
  expect(run(ROOT, 'node', 'tools/scripts/pack.mjs', tarball)).toBe(`${tarball}\n`);
  const manifest = readFileSync(join(TEMPLATES, 'shared/package.json'), 'utf8');
  const { devDependencies } = JSON.parse(manifest) as { devDependencies: unknown };
  writeFileSync(join(home, 'package.json'), JSON.stringify({ type: 'module', devDependencies }));
  // The log level is explicit, because `npm test -s` would pass its own on and hide the warnings.
  installLog = run(home, 'npm', 'install', '--loglevel=warn', './lisping.tgz');
  for (const template of templates) run(home, lisping, 'init', template, '--template', template);
}, 600_000);
afterAll(() => rmSync(home, { recursive: true, force: true }), 120_000);

describe('the tarball', () => {
  test('installs without deprecated or missing packages', () => {
    expect(installLog).toMatch(/added \d+ packages/);
    expect(installLog).not.toContain('deprecated');
    run(home, 'npm', 'ls', '--all');
  });

  test('has no sources, tests, source maps or build state', () => {
    const files = run(home, 'tar', '-tzf', tarball).split('\n');
    const code = files.filter((path) => !path.startsWith('package/templates/'));
    expect(code).toContain('package/LICENSE');
    expect(code.filter((path) => /\/src\/|\.test\.|\.map$|tsbuildinfo$/.test(path))).toEqual([]);
  });

  test('is reproduced byte for byte by an installed copy', () => {
    const vendored = readFileSync(join(project, 'vendor/lisping.tgz'));
    expect(vendored.equals(readFileSync(tarball))).toBe(true);
  });

  test('has entry points that can be required', () => {
    run(home, 'node', '-e', ENTRY_POINTS.map((name) => `require('${name}');`).join(''));
  });

  test('has declarations that pass strict tsc, and do not need vitest', () => {
    const exports = ENTRY_POINTS.map((name, index) => `export * as e${index} from '${name}';\n`);
    writeFileSync(join(home, 'entries.ts'), exports.join(''));
    const options = '--strict --noEmit --lib es2023 --module nodenext --skipDefaultLibCheck';
    const files = run(home, tsc, ...options.split(' '), '--listFiles', 'entries.ts');
    expect(files).toContain('node_modules/lisping/dist/sim.d.ts');
    expect(files).not.toContain('node_modules/vitest/');
  });

  test.each(['inferred-exports.ts', 'inferred-test-results.ts'])(
    'exports the types that %s has to name with `declaration: true`',
    (file) => {
      cpSync(join(ROOT, 'tools/test/testdata', file), join(home, 'inferred.ts'));
      const options =
        '--strict --declaration --emitDeclarationOnly --module nodenext --skipLibCheck';
      run(home, tsc, ...options.split(' '), 'inferred.ts');
      expect(readFileSync(join(home, 'inferred.d.ts'), 'utf8')).not.toContain('@lisping/');
    },
  );

  test('passes the smoke test', () => {
    cpSync(join(ROOT, 'tools/smoke'), join(home, 'smoke'), { recursive: true });
    // tutorial.test.ts also follows the tutorial with an installed tarball.
    const steps = RUNS_ALL_CASES ? '' : '^(?!tutorial:)';
    expect(run(home, 'node', 'smoke/run.mjs', steps)).toMatch(/^\d+ passed, 0 failed$/m);
  });

  test('runs the lock service example', () => {
    const example = join(home, 'lock-service');
    cpSync(join(ROOT, 'examples/lock-service'), example, { recursive: true });
    run(example, tsc, '--skipLibCheck', '--outDir', 'built');
    expect(run(example, 'node', 'built/run.js', 'on disk', 'slow-disk.json')).toContain('PASSED');
  });
});

describe('a new project', () => {
  const job = [join(project, 'job.ts'), '--input', join(project, 'input')];

  test.each(templates)('from the template %s passes its tests', (template) => {
    expect(run(join(home, template), 'npm', 'test')).toMatch(/Tests +\d+ passed/);
  });

  test('passes strict tsc', () => {
    run(project, 'npm', 'run', 'types');
  });

  test('passes `check`', () => {
    expect(run(project, 'npm', 'run', 'check')).toContain('PASSED');
  });

  test('passes `sim`, whose schedule the workspace can replay', () => {
    const options = ['--fail-rate', '0.3', '--report', 'run.html', '--json', '--quiet'];
    const output = run(project, lisping, 'sim', ...job, ...options);
    const { replay, traceHash } = JSON.parse(output) as { replay: string; traceHash: string };
    expect(readFileSync(join(project, 'run.html'), 'utf8')).toContain('<script');
    expect(lispingJson('replay', replay, join(project, 'job.ts'))).toMatchObject({
      verdict: 'passed',
      traceHash,
    });
  });

  test('runs its job, also with another copy of Lisping', () => {
    run(project, 'npm', 'start');
    const parts = partsIn(join(project, 'output'));
    expect(parts.get('part-00000')).toContain('{"country":"SE","orders":4,"revenue":140.75}\n');
    lispingJson('run', ...job, '--output', join(project, 'other'));
    expect(partsIn(join(project, 'other'))).toEqual(parts);
  });
});
