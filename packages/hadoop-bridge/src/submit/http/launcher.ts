// Starts a Streaming job through YARN's REST API, or follows one that another client has started.
import type { NewApplication, Queue } from '../../yarn/resource-manager.ts';
import type { AttachOptions, LauncherClients, RouteLauncher, RunningPass } from '../launcher.ts';
import type { HadoopCounter } from '../output/counters.ts';
import { reportProgress, reportQueueState } from '../pass-progress.ts';
import type { HttpRoute } from '../route.ts';
import { deleteUntilGone } from '../staging-directory.ts';
import { checkMemory, checkQueue } from '../yarn-checks.ts';
import { outcomeOf, waitForMasterExit } from './ended-application.ts';
import { HttpPass } from './pass.ts';
import {
  fetchStatus,
  killWithRetry,
  forgottenError,
  retryWhileUnreachable,
  waitUntilEnded,
  type TrackedApplication,
} from './poll.ts';

export function httpLauncher(route: HttpRoute, clients: LauncherClients): RouteLauncher {
  const {
    resourceManager,
    configuration,
    application: { memoryMax },
  } = route;
  let unused: NewApplication | null = route.application;
  let queues: readonly Queue[] | null = null;
  return {
    memoryMax,
    keepsTaskOrder: true,
    resourceManager,
    async check(queue) {
      queues = await resourceManager.queues();
      checkQueue(queue, queues, route.cluster.queue);
      checkMemory(configuration, memoryMax);
    },
    computesSplits: async () => true, // Lisping writes the split files itself
    async prepare(job, events) {
      const application =
        unused ?? (await retryWhileUnreachable(() => resourceManager.newApplication()));
      unused = null;
      await events.onAllocated(application.id);
      return () => new HttpPass(route, application, { ...clients, job, events, queues });
    },
    attach: (application, options) => attachOverHttp(route, application, clients, options),
    mayRun: async (application) =>
      (await resourceManager.application(application))?.finalStatus === 'UNDEFINED',
  };
}

function attachOverHttp(
  { resourceManager }: HttpRoute,
  application: string,
  { hdfs, historyOf }: LauncherClients,
  options: AttachOptions,
): RunningPass {
  const history = historyOf(application);
  const tracked: TrackedApplication = {
    resourceManager,
    history,
    application,
    onProgress: (progress) => reportProgress(progress, options),
    onQueueState: (isQueued) => reportQueueState(isQueued, options),
    onNote: options.onNote,
  };
  let hasEnded = false;
  const follow = async (): Promise<readonly HadoopCounter[] | null> => {
    // YARN may have forgotten the application, or the other client died before it submitted it.
    const isKnown = (await fetchStatus(tracked)) !== null;
    const last = isKnown ? await waitUntilEnded(tracked) : await history.readEnding();
    hasEnded = true;
    if (last?.state === 'KILLED') await waitForMasterExit(resourceManager, application);
    // Without its files, the other client can no longer start the job.
    if (last?.finalStatus !== 'SUCCEEDED') await deleteUntilGone(hdfs, history.directory);
    if (last === null) throw forgottenError(application);
    return await outcomeOf(application, history, last);
  };
  return {
    counters: follow(),
    mayRun: () => !hasEnded,
    kill: () => killWithRetry(tracked, () => hasEnded),
  };
}
