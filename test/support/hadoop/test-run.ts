// Vitest's global setup. It starts nothing, so tests that need no cluster do not wait for one. Its
// teardown enforces the budget of YARN applications, and stops the clusters that the tests started.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SELECTED_TIERS } from '../tiers.ts';
import { submittedApplications } from './applications.ts';
import { runningCluster, stopCluster } from './cluster.ts';
import { markTestRun, testRunDirectory } from './paths.ts';

/**
 * The most YARN applications that the tier `hadoop` may start. Each takes about half a minute of
 * CPU time.
 */
const APPLICATIONS_MAX = 10;

export function setup(): () => Promise<void> {
  markTestRun();
  const hasBudget = SELECTED_TIERS.includes('hadoop') && !SELECTED_TIERS.includes('full');
  const earlier = new Set(hasBudget ? submittedApplications() : []);
  return async () => {
    if (hasBudget) checkBudget(submittedApplications().filter((id) => !earlier.has(id)).length);
    await Promise.all([false, true].map(stopIfOurs));
    rmSync(testRunDirectory(), { recursive: true, force: true });
  };
}

function checkBudget(count: number): void {
  process.stdout.write(
    `The tests started ${count} of at most ${APPLICATIONS_MAX} YARN applications.\n`,
  );
  if (count <= APPLICATIONS_MAX) return;
  process.stderr.write(
    'Too many YARN applications. Use the local runner, or move a test to a *.full.test.ts file.\n',
  );
  process.exitCode = 1;
}

async function stopIfOurs(secure: boolean): Promise<void> {
  const started = join(testRunDirectory(), `started-${secure}`);
  const isOurs =
    existsSync(started) && runningCluster(secure)?.nameNode === readFileSync(started, 'utf8');
  if (isOurs) await stopCluster(secure);
}
