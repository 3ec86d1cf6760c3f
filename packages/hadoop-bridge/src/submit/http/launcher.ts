// Starts a Streaming job through YARN's REST API, or follows one that another client has started.
import { isLispingError } from '@lisping/core';
import type { Hdfs } from '@lisping/storage/hdfs';
import { historyServerAt, logInToHistoryServer } from '../../yarn/mapreduce-job.ts';
import type { NewApplication, Queue } from '../../yarn/resource-manager.ts';
import type { AttachOptions, Clients, Launcher, RunningPass } from '../launcher.ts';
import type { HadoopCounter } from '../output/counters.ts';
import { reportProgress, reportQueueState } from '../pass-progress.ts';
import type { HttpRoute } from '../route.ts';
import { deleteUntilGone, stagingDirectory } from '../staging-directory.ts';
import { checkMemory, checkQueue } from '../yarn-checks.ts';
import { outcomeOf, waitForMasterExit } from './ended-application.ts';
import { HttpPass } from './pass.ts';
import {
  fetchStatus,
  killWithRetry,
  lookUpForgotten,
  retryWhileUnreachable,
  waitUntilEnded,
  type TrackedApplication,
} from './poll.ts';

export function httpLauncher(route: HttpRoute, clients: Clients): Omit<Launcher, 'historyServer'> {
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
      await logInToHistoryServer(historyServerAt(route.cluster.historyServer, route.user));
      const application =
        unused ?? (await retryWhileUnreachable(() => resourceManager.newApplication()));
      unused = null;
      await events.onAllocated(application.id);
      return () => new HttpPass(route, application, { ...clients, job, events, queues });
    },
    attach: (application, options) => attachOverHttp(route, application, clients.hdfs, options),
    mayRun: async (application) =>
      (await resourceManager.application(application))?.finalStatus === 'UNDEFINED',
  };
}

function attachOverHttp(
  { resourceManager, cluster, user }: HttpRoute,
  application: string,
  hdfs: Hdfs,
  options: AttachOptions,
): RunningPass {
  const tracked: TrackedApplication = {
    resourceManager,
    historyServer: historyServerAt(cluster.historyServer, user),
    application,
    onProgress: (progress) => reportProgress(progress, options),
    onQueueState: (isQueued) => reportQueueState(isQueued, options),
    onNote: options.onNote,
  };
  let hasEnded = false;
  const follow = async (): Promise<readonly HadoopCounter[] | null> => {
    // YARN may have forgotten the application, or the other client died before it submitted it.
    const known = (await fetchStatus(tracked)) && (await waitUntilEnded(tracked));
    hasEnded = true;
    if (known?.state === 'KILLED') await waitForMasterExit(resourceManager, application);
    // The lookup can take seconds, in which the other client must not be able to start the job.
    await deleteUntilGone(hdfs, stagingDirectory(cluster, user, application));
    const last = known ?? (await lookUpForgotten(tracked));
    if (isLispingError(last)) throw last;
    return await outcomeOf(tracked, last);
  };
  return {
    counters: follow(),
    mayRun: () => !hasEnded,
    kill: () => killWithRetry(tracked, () => hasEnded),
  };
}
