// Tests `npm run hadoop`, on a cluster separate from the one that the other tests share.
// @module-tag needs-abstract-sockets
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { STARTING_MS, type HadoopCluster } from './index.ts';
import { isAlive } from './processes.ts';

const main = fileURLToPath(new URL('main.ts', import.meta.url));

interface Ended {
  readonly exit: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function hadoop(args: readonly string[], environment: NodeJS.ProcessEnv = {}): Ended {
  const env = { ...process.env, LISPING_HADOOP_NAME: `test ${process.pid}`, ...environment };
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...args], {
    env,
    encoding: 'utf8',
  });
  return { exit: status, stdout, stderr };
}

/** The distinct addresses on which a process accepts TCP connections. */
function listeningAddresses(pid: number): string[] {
  const sockets = spawnSync('ss', ['-Hltnp'], { encoding: 'utf8' }).stdout.split('\n');
  const own = sockets.filter((line) => line.includes(`pid=${pid},`));
  return [...new Set(own.map((line) => line.split(/\s+/)[3]!.replace(/:\d+$/, '')))];
}

test('status fails and down succeeds when no cluster is running', () => {
  expect(hadoop(['status'])).toMatchObject({ exit: 1, stdout: '' });
  expect(hadoop(['status', '--json'])).toMatchObject({ exit: 1, stdout: 'null\n' });
  expect(hadoop(['down'])).toMatchObject({ exit: 0, stdout: 'Not running\n' });
});

test('up reports missing Java in one line', () => {
  const { exit, stderr } = hadoop(['up'], { JAVA17_HOME: '/nowhere' });
  expect(exit).toBe(1);
  expect(stderr).toMatch(/^Cannot start Hadoop: not installed: JDK 17 .*JAVA17_HOME.*\n$/);
});

test('rejects an unknown command', () => {
  expect(hadoop(['upp'])).toMatchObject({ exit: 2, stdout: '' });
});

describe('a cluster', () => {
  afterAll(() => {
    hadoop(['down']);
  });

  test(
    'starts once, prints its addresses, listens on loopback, and stops even after a daemon was killed',
    () => {
      const first = hadoop(['up']);
      expect(first).toMatchObject({ exit: 0, stderr: '' });
      const again = hadoop(['up']);
      expect(again).toMatchObject({ exit: 0, stdout: `Already running\n${first.stdout}` });
      // `status --json` prints a HadoopCluster.
      const cluster = JSON.parse(hadoop(['status', '--json']).stdout) as HadoopCluster;
      expect(Object.keys(cluster).slice(0, 2)).toEqual(['nameNode', 'resourceManager']);
      expect(
        hadoop(['status'])
          .stdout.match(/http:\S+/g)
          ?.slice(0, 2),
      ).toEqual([cluster.nameNode, cluster.resourceManager]);
      expect(listeningAddresses(cluster.daemons['NodeManager']!.pid)).toEqual(['127.0.0.1']);
      process.kill(cluster.daemons['NodeManager']!.pid, 'SIGKILL');
      expect(hadoop(['status'])).toMatchObject({ exit: 1 });
      expect(hadoop(['down'])).toMatchObject({ exit: 0, stdout: 'Stopped\n' });
      expect(Object.values(cluster.daemons).filter(isAlive)).toEqual([]);
    },
    STARTING_MS,
  );
});
