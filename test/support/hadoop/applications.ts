// Counts YARN applications for the budget in test-run.ts. The source is the ResourceManager's log,
// which can be read even if the cluster has stopped.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { logOf } from './cluster.ts';
import { stateDirectory } from './paths.ts';

/** Matches the id in the ResourceManager's audit entry for a submission. */
const SUBMITTED_ID = /application_\d+_\d+(?<=OPERATION=Submit Application Request.*)/g;

/** Returns the ids of the applications in the ResourceManager's log, for both shared clusters. */
export function submittedApplications(): string[] {
  return [false, true]
    .map((secure) => logOf(join(stateDirectory(secure), 'logs'), 'ResourceManager'))
    .filter((log) => existsSync(log))
    .flatMap((log) => [...new Set(readFileSync(log, 'utf8').match(SUBMITTED_ID))]);
}
