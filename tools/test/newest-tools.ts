// Installs the tarball on the recommended Node, beside the newest vitest, fast-check and
// TypeScript. The other tests use the versions that Node 20 can install. LISPING_NEWEST_TOOLS has
// the packages, which .ci/run pins.
import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';
import { useSandbox } from '../../packages/cli/test/support/lisping.ts';
import { blocksIn } from './markdown.ts';

const LATEST = 'node@24 @types/node@24 vitest@latest fast-check@latest typescript@latest';
const [NODE = '', ...TOOLS] = (process.env['LISPING_NEWEST_TOOLS'] || LATEST).split(' ');
const NODE_PACKAGE = `node-linux-${process.arch}`;
const FAULTS_TEST = `import * as fc from 'fast-check';
import { faultsArbitrary } from 'lisping/testing';
import { expect, test } from 'vitest';

test('faults shrink', async () => {
  const faults = faultsArbitrary({ replicas: 3, makespan: 1000 });
  let smallest = 0;
  const isEmpty = fc.asyncProperty(faults, async ({ length }) => {
    if (length > 0) smallest = length;
    return length === 0;
  });
  await expect(fc.assert(isEmpty)).rejects.toThrow();
  expect(smallest).toBe(1);
});
`;

/**
 * Defines the test. `tarball` is the path of the package, which must exist when the test starts.
 */
export function testNewestTools(tarball: string): void {
  const sandbox = useSandbox(
    { 'package.json': '{ "type": "module" }', 'node/package.json': '{}' },
    { checksTypes: true },
  );

  function run(directory: string, command: string, ...args: string[]): string {
    const programs = [`node/node_modules/${NODE_PACKAGE}/bin`, 'node_modules/.bin'];
    const PATH = [...programs.map((each) => sandbox.file(each)), process.env['PATH']].join(
      delimiter,
    );
    const env = { ...process.env, ...REGISTRY_ENV, PATH, NO_COLOR: '1' };
    const { status, stdout, stderr } = spawnSync(command, args, {
      cwd: sandbox.file(directory),
      env,
      encoding: 'utf8',
    });
    expect(status, `${command} ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  // The npm packages with Node's binary have other names on other platforms.
  test.runIf(process.platform === 'linux')(
    "the README's test and those of init compile and pass",
    { timeout: 600_000 },
    () => {
      run('node', 'npm', 'install', '--ignore-scripts', NODE.replace('node', NODE_PACKAGE));
      expect(run('.', 'node', '--version')).toContain(NODE.replace('node@', 'v'));
      cpSync(tarball, sandbox.file('lisping.tgz'));
      run('.', 'npm', 'install', './lisping.tgz', ...TOOLS);
      // These are the files of `lisping init`, which would pack Lisping again for each project.
      const templates = sandbox.file('node_modules/lisping/templates');
      for (const project of ['dataset', 'job']) {
        for (const part of ['shared', project])
          cpSync(join(templates, part), sandbox.file(project), { recursive: true });
      }
      for (const { info, text } of blocksIn(join(ROOT, 'README.md'))) {
        if (info.has('file')) writeFileSync(sandbox.file(`dataset/${info.get('file')}`), text);
      }
      writeFileSync(sandbox.file('job/faults.test.ts'), FAULTS_TEST);
      for (const project of ['dataset', 'job']) {
        run(project, 'tsc');
        expect(run(project, 'vitest', 'run')).toMatch(/Test Files +2 passed/);
      }
    },
  );
}
