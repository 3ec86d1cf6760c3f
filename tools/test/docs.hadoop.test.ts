// Runs the examples of the Hadoop pages and of the README on a real cluster. They start three YARN
// applications.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '@lisping/test-support/hadoop';
import { blocksIn } from './markdown.ts';
import { isShownBy } from './output-pattern.ts';
import { searchPath } from './snippets.ts';

const PAGES = ['docs/deploy/hadoop.md', 'docs/reference/hadoop.md'];

const blocks = PAGES.flatMap((page) => blocksIn(join(ROOT, page)));
const readme = blocksIn(join(ROOT, 'README.md'));
const commands = blocks.filter(({ language, info }) => language === 'sh' && !info.has('fragment'));

describe('on a real cluster', () => {
  let cluster: HadoopCluster;
  let home: string;

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'lisping-page-'));
    cluster = await hadoopCluster();
    symlinkSync(join(ROOT, 'node_modules'), join(home, 'node_modules'));
    for (const { info, text } of [...blocks, ...readme]) {
      const file = info.get('file');
      if (file !== undefined) writeFileSync(join(home, file), text);
    }
  }, STARTING_MS);
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  /** Returns what a script prints. It must succeed. */
  function execute(script: string, variables: Readonly<Record<string, string>>): string {
    const PATH = searchPath(join(ROOT, 'node_modules/.bin'));
    const env = {
      ...process.env,
      PATH,
      NO_COLOR: '1',
      HADOOP_USER_NAME: cluster.user,
      ...variables,
    };
    const { status, stdout, stderr } = spawnSync('sh', ['-e', '-c', script], {
      cwd: home,
      encoding: 'utf8',
      env,
    });
    expect(status, stderr).toBe(0);
    return stdout;
  }

  test('the commands in the Hadoop pages succeed', () => {
    expect(commands.length).toBeGreaterThan(1);
    execute(commands.map(({ text }) => text).join('\n'), {
      RM: cluster.resourceManager,
      LISPING_NAMENODE: cluster.nameNode,
    });
  });

  test("the README's job prints what the README shows", () => {
    const [script = expect.unreachable(), shown = expect.unreachable()] = readme.filter(
      ({ info }) => info.has('hadoop'),
    );
    const input = readme.flatMap(({ text }) => text.match(/^printf .*\n/gm) ?? []).join('');
    const printed = execute(input + script.text, { HADOOP_CONF_DIR: cluster.conf });
    expect(isShownBy(shown.text, printed), printed).toBe(true);
  });
});
