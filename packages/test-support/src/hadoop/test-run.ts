// Vitest's global setup. It starts nothing, so tests that need no cluster do not wait for one. Its teardown enforces the
// budget of YARN applications, and stops the clusters that the tests started.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SELECTED_TIERS } from '../tiers.ts';
import { logOf, runningCluster, stopCluster } from './cluster.ts';
import { markTestRun, stateDirectory, testRunDirectory } from './paths.ts';

/** The most YARN applications that the tier `hadoop` may start. Each takes about half a minute of CPU time. */
const APPLICATIONS_MAX = 10;

/** Matches the id in the ResourceManager's audit entry for a submission. */
const SUBMITTED_ID = /application_\d+_\d+(?<=OPERATION=Submit Application Request.*)/g;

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

/** Returns the ids of the applications in the ResourceManager's log, for both shared clusters. */
function submittedApplications(): string[] {
  return [false, true]
    .map((secure) => logOf(join(stateDirectory(secure), 'logs'), 'ResourceManager'))
    .filter((log) => existsSync(log))
    .flatMap((log) => [...new Set(readFileSync(log, 'utf8').match(SUBMITTED_ID))]);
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
