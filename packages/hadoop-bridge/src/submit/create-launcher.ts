// Creates the launcher for the route that a submission has chosen.
import { historyServerAt } from '../yarn/container-log.ts';
import { commandLauncher } from './cli/launcher.ts';
import { httpLauncher } from './http/launcher.ts';
import { JobHistory } from './job-history.ts';
import type { Clients, Launcher } from './launcher.ts';
import type { CommandRoute, HttpRoute } from './route.ts';
import { stagingDirectory } from './staging-directory.ts';

export function createLauncher(route: HttpRoute | CommandRoute, clients: Clients): Launcher {
  const historyOf = (application: string): JobHistory =>
    new JobHistory(clients.hdfs, stagingDirectory(route.cluster, route.user, application));
  const all = { ...clients, historyOf };
  return {
    historyServer: historyServerAt(route.cluster.historyServer, route.user),
    historyOf,
    ...(route.via === 'http' ? httpLauncher(route, all) : commandLauncher(route, all)),
  };
}
