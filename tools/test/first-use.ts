// Tests what a new user tries first, in a directory in which Lisping has been installed.
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { blocksIn } from './markdown.ts';

/** Defines the tests. `project` must have the installation when they start. */
export function testFirstUse(project: string): void {
  function lisping(command: string): SpawnSyncReturns<string> {
    const executable = join(project, 'node_modules/.bin/lisping');
    return spawnSync(executable, command.split(' '), { cwd: project, encoding: 'utf8' });
  }

  function runTop(edit: (source: string) => string): SpawnSyncReturns<string> {
    const top = blocksIn(join(ROOT, 'README.md')).find(({ info }) => info.get('file') === 'top.ts');
    writeFileSync(join(project, 'top.ts'), edit(top!.text));
    writeFileSync(join(project, 'orders.csv'), 'customer,cents\nada,950\nbob,300\n');
    return lisping('run top.ts --input orders.csv --output -');
  }

  test("passes the README's simulation", () => {
    const { status, stdout } = lisping('sim --replicas 50 --fail-rate 0.1');
    expect(stdout).toContain('PASSED');
    expect(status).toBe(0);
  });

  test("runs the README's program", () => {
    expect(runTop((source) => source)).toMatchObject({
      status: 0,
      stdout: '{"top":{"customer":"ada","cents":950}}\n',
    });
  });

  test("refuses a misspelled column with the compiler's error", () => {
    const { status, stderr } = runTop((source) => source.replace('b.cents', 'b.cent'));
    expect(stderr).toContain("Property 'cent' does not exist");
    expect(status).toBe(1);
  });
}
