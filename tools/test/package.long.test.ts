// Packs Lisping, installs the tarball outside the repository, and uses it as a new user would. The
// projects and the tutorial lie below that one installation and share it. tutorial.full.test.ts
// has the other ways to install, and the smoke test.
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { lispingJson, NO_HADOOP, partsIn, REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';
import { useSandbox } from '../../test/support/lisping.ts';
import { testFirstUse } from './first-use.ts';
import { searchPath } from './snippets.ts';
import { testTutorial } from './tutorial.ts';

const TEMPLATES = join(ROOT, 'packages/cli/templates');
const ENTRY_POINTS = ['lisping', 'lisping/job', 'lisping/testing', 'lisping/sim'];
/** A user's time zone and locale, which must not change a result. */
const LAPTOP = { TZ: 'America/New_York', LC_ALL: 'sv_SE.UTF-8' };

const sandbox = useSandbox(
  { 'wrong.ts': "export const n: number = 'one';" },
  { checksTypes: true },
);
const home = sandbox.file('lisping package');
const tarball = join(home, 'lisping.tgz');
const lisping = join(home, 'node_modules/.bin/lisping');
const tsc = join(home, 'node_modules/.bin/tsc');
const project = join(home, 'dataset');
/**
 * The project of the template `job`. Its parent is missing, and its name is not valid for a
 * package.
 */
const JOB_PROJECT = 'jobs/_Café (2026)';

function execute(
  cwd: string,
  command: string,
  args: readonly string[],
  variables = {},
): SpawnSyncReturns<string> {
  const env = { ...process.env, ...REGISTRY_ENV, ...LAPTOP, NO_COLOR: '1', ...variables };
  const result = spawnSync(command, args, { cwd, env, encoding: 'utf8' });
  if (result.error !== undefined) throw result.error;
  return result;
}

/** Runs a command, which must succeed, and returns its stdout followed by its stderr. */
function run(cwd: string, command: string, ...args: string[]): string {
  const { status, stdout, stderr } = execute(cwd, command, args);
  expect(status, `${command} ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
  return stdout + stderr;
}

/** Lists the dependencies of any kind that have one of our names, in a manifest below `home`. */
function listOwnDependencies(path: string): string[] {
  const manifest = JSON.parse(readFileSync(join(home, path), 'utf8')) as Record<string, object>;
  return Object.entries(manifest)
    .filter(([field]) => /dependencies/i.test(field))
    .flatMap(([, list]) =>
      Array.isArray(list)
        ? list.map(String)
        : Object.entries(list).map(([name, range]) => `${name}@${String(range)}`),
    )
    .filter((dependency) => /^@?lisping\b/.test(dependency))
    .map((dependency) => `${path}: ${dependency}`);
}

/** What the commands of the setup have printed. */
const printed = { install: '', initDataset: '', initJob: '' };

beforeAll(() => {
  // `npm run pack` would rebuild the executable while other tests run it.
  expect(run(ROOT, 'node', 'tools/scripts/pack.mjs', tarball)).toBe(`${tarball}\n`);
  const manifest = readFileSync(join(TEMPLATES, 'shared/package.json'), 'utf8');
  const { devDependencies } = JSON.parse(manifest) as { devDependencies: unknown };
  writeFileSync(join(home, 'package.json'), JSON.stringify({ type: 'module', devDependencies }));
  // The log level is explicit, because `npm test -s` would pass its own on and hide the warnings.
  printed.install = run(home, 'npm', 'install', '--loglevel=warn', './lisping.tgz');
  mkdirSync(project);
  printed.initDataset = run(project, lisping, 'init', '.', '--json');
  printed.initJob = run(home, lisping, 'init', JOB_PROJECT, '--template', 'job');
}, 600_000);

describe('the tarball', () => {
  test('installs without deprecated or missing packages', () => {
    expect(printed.install).toMatch(/added \d+ packages/);
    expect(printed.install).not.toContain('deprecated');
    run(home, 'npm', 'ls', '--all');
  });

  testFirstUse(home);

  test('has no sources, tests, source maps or build state', () => {
    const files = run(home, 'tar', '-tzf', tarball).split('\n');
    const code = files.filter((path) => !path.startsWith('package/templates/'));
    expect(code).toContain('package/LICENSE');
    expect(code.filter((path) => /\/src\/|\.test\.|\.map$|tsbuildinfo$/.test(path))).toEqual([]);
  });

  test('has no manifest that makes a package manager look up one of our names', () => {
    const manifests = run(home, 'tar', '-tzf', tarball)
      .split('\n')
      .filter((path) => path.endsWith('/package.json'))
      .map((path) => path.replace(/^package/, 'node_modules/lisping'));
    expect(manifests).toContain(
      'node_modules/lisping/dist/node_modules/@lisping/core/package.json',
    );
    expect([...manifests, 'dataset/package.json'].flatMap(listOwnDependencies)).toEqual([
      'node_modules/lisping/templates/shared/package.json: lisping@file:vendor/lisping.tgz',
      'dataset/package.json: lisping@file:vendor/lisping.tgz',
    ]);
  });

  test('has its build in its version, so that npm replaces another build', () => {
    const manifest = readFileSync(join(home, 'node_modules/lisping/package.json'), 'utf8');
    const { version } = JSON.parse(manifest) as { version: string };
    expect(version).toMatch(/^\d+\.\d+\.\d+\+[\da-f]{8}$/);
    expect(run(home, lisping, '--version')).toBe(`lisping ${version}\n`);
    expect(JSON.parse(run(home, lisping, 'version', '--json'))).toMatchObject({ build: version });
    expect(lispingJson('version')).toMatchObject({ build: version });
  });

  test('gets another version if a file outside the bundle changes', () => {
    const copy = join(home, 'node_modules/changed');
    cpSync(join(home, 'node_modules/lisping'), copy, { recursive: true });
    const script = `import('./dist/package/contents.js').then((m) => console.log(m.computeBuildId()))`;
    const hashCopy = (): string => run(copy, process.execPath, '-e', script).trim();
    const hashes = [hashCopy()];
    expect(run(home, lisping, '--version')).toContain(`+${hashes[0]}`);
    for (const path of [
      'dist/index.d.ts',
      'dist/node_modules/@lisping/sim/dist/report/assets/viewer/main.js',
      'dist/node_modules/@lisping/hadoop-bridge/dist/streaming/child.js',
    ]) {
      writeFileSync(join(copy, path), `${readFileSync(join(copy, path), 'utf8')}\n`);
      hashes.push(hashCopy());
    }
    expect(new Set(hashes).size).toBe(4);
  });

  test('is reproduced byte for byte by an installed copy', () => {
    const vendored = readFileSync(join(project, 'vendor/lisping.tgz'));
    expect(vendored.equals(readFileSync(tarball))).toBe(true);
  });

  test('says that an installation without its packages is incomplete, and why', () => {
    const copy = join(home, 'incomplete');
    for (const path of ['package.json', 'bin', 'dist/bundle'])
      cpSync(join(home, 'node_modules/lisping', path), join(copy, path), { recursive: true });
    const check = (...nodeOptions: string[]): unknown => {
      const args = [...nodeOptions, 'bin/lisping.js', 'check', 'job.ts', '--json'];
      return JSON.parse(execute(copy, process.execPath, args).stdout);
    };
    expect(check()).toMatchObject({
      error: { code: 'LISPING_E_FILE', message: expect.stringContaining('dist/node_modules') },
    });
    // This is how Yarn's Plug'n'Play announces itself.
    expect(check('--import=data:text/javascript,process.versions.pnp="3"')).toMatchObject({
      error: { hint: expect.stringContaining('nodeLinker node-modules') },
    });
  });

  test('checks the types of a program outside any project, with its own compiler', () => {
    const { stdout } = execute(sandbox.path, lisping, [
      'run',
      'wrong.ts',
      '--output=out',
      '--json',
    ]);
    expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'LISPING_E_TYPES' } });
  });

  test('has entry points that can be required', () => {
    run(home, 'node', '-e', ENTRY_POINTS.map((name) => `require('${name}');`).join(''));
  });

  test('has one copy of Lisping, and locates the errors of its user', () => {
    const directory = join(home, 'library');
    mkdirSync(directory);
    cpSync(join(ROOT, 'tools/test/testdata/library.mjs'), join(directory, 'library.test.mjs'));
    const vitest = join(home, 'node_modules/.bin/vitest');
    expect(run(directory, vitest, 'run', '--root=.', '--testTimeout=0')).toMatch(/Tests +5 passed/);
  });

  test("can be bundled by an application's own bundler", () => {
    const source = "import { sum } from 'lisping/job'; console.log(sum([1, 2]));";
    writeFileSync(join(home, 'application.js'), source);
    const esbuild = join(home, 'node_modules/.bin/esbuild');
    const options = '--bundle --platform=node --format=esm --outfile=bundled/application.js';
    run(home, esbuild, 'application.js', ...options.split(' '));
    expect(run(home, 'node', 'bundled/application.js')).toBe('3\n');
  });

  test('works in a test runner that gives each file its own realm', () => {
    const directory = join(home, 'realm');
    mkdirSync(directory);
    cpSync(join(ROOT, 'tools/test/testdata/realm.mjs'), join(directory, 'realm.test.mjs'));
    const vitest = join(home, 'node_modules/.bin/vitest');
    run(directory, vitest, 'run', '--root=.', '--pool=vmForks', '--testTimeout=0');
  });

  test('has declarations that pass strict tsc, and do not need vitest', () => {
    const exports = ENTRY_POINTS.map((name, index) => `export * as e${index} from '${name}';\n`);
    writeFileSync(join(home, 'entries.ts'), exports.join(''));
    const options = '--strict --noEmit --lib es2025 --module nodenext --skipDefaultLibCheck';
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

  test('runs the lock service example', () => {
    const example = join(home, 'lock-service');
    cpSync(join(ROOT, 'examples/lock-service'), example, { recursive: true });
    run(example, tsc, '--skipLibCheck', '--outDir', 'built');
    expect(run(example, 'node', 'built/run.js', 'on disk', 'slow-disk.json')).toContain('PASSED');
  });
});

describe('a new project', () => {
  const job = [join(project, 'job.ts'), '--input', join(project, 'input')];

  test('fills the current directory, and lists its files under --json', () => {
    expect(JSON.parse(printed.initDataset)).toMatchObject({
      directory: project,
      template: 'dataset',
      files: expect.arrayContaining(['.gitignore', 'job.ts', 'vendor/lisping.tgz']),
      notes: [],
    });
    expect(readFileSync(join(project, '.gitignore'), 'utf8')).toContain('node_modules');
  });

  test('gets missing directories, a valid package name, and quoted next steps', () => {
    expect(printed.initJob).toContain(`cd '${JOB_PROJECT}'\n    npm install\n`);
    const read = (name: string): string => readFileSync(join(home, JOB_PROJECT, name), 'utf8');
    expect(JSON.parse(read('package.json'))).toMatchObject({ name: 'cafe-2026' });
    expect(read('README.md')).toMatch(/^# cafe-2026\n/);
    expect(read('job.ts')).toContain("name: 'word-count'");
  });

  // The tutorial below tests, type-checks and checks a project of the other template.
  test('of the template `job` passes its tests', () => {
    expect(run(join(home, JOB_PROJECT), 'npm', 'test')).toMatch(/Tests +\d+ passed/);
  });

  test('is bundled by `submit`, which then asks for a cluster', () => {
    const args = [lisping, 'submit', 'job.ts', '--input=in', '--output=out', '--json'];
    const { stdout } = execute(project, process.execPath, args, NO_HADOOP);
    expect(JSON.parse(stdout)).toMatchObject({
      error: { hint: expect.stringMatching(/--namenode|--resource-manager/) },
    });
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

// The tutorial also starts a primary from the installed copy, and runs its job there.
describe('the tutorial', () => {
  testTutorial({
    home,
    env: { PATH: searchPath(join(home, 'node_modules/.bin')) },
    adapt: (text) => text.replaceAll(/^npm install\b.*/gm, ''),
  });
});
