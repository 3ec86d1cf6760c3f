// Creates the launcher for the route that a submission has chosen.
import { historyServerAt } from '../yarn/mapreduce-job.ts';
import { commandLauncher } from './cli/launcher.ts';
import { httpLauncher } from './http/launcher.ts';
import type { Clients, Launcher } from './launcher.ts';
import type { CommandRoute, HttpRoute } from './route.ts';

export function createLauncher(route: HttpRoute | CommandRoute, clients: Clients): Launcher {
  const historyServer = historyServerAt(route.cluster.historyServer, route.user);
  return {
    historyServer,
    ...(route.via === 'http' ? httpLauncher(route, clients) : commandLauncher(route, clients)),
  };
}
