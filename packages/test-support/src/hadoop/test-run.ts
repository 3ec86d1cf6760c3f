// Vitest's global setup. It starts nothing, so tests that need no cluster do not wait for one. Its
// teardown stops the clusters that the tests started, and reports if the machine could not run Hadoop.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runningCluster, stopCluster } from './cluster.ts';
import { markTestRun, testRunDirectory } from './paths.ts';

export function setup(): () => Promise<void> {
  markTestRun();
  return async () => {
    const directory = testRunDirectory();
    const skipped = join(directory, 'skipped');
    if (existsSync(skipped)) {
      const why = readFileSync(skipped, 'utf8');
      process.stderr.write(`\nSKIPPED the tests on a real Hadoop: ${why}\n`);
    }
    const stopIfOurs = async (secure: boolean): Promise<void> => {
      const started = join(directory, `started-${secure}`);
      const isOurs =
        existsSync(started) && runningCluster(secure)?.nameNode === readFileSync(started, 'utf8');
      if (isOurs) await stopCluster(secure);
    };
    await Promise.all([false, true].map(stopIfOurs));
    rmSync(directory, { recursive: true, force: true });
  };
}
