// Starts a Streaming job with the `hadoop` command, and follows it through the command's output.
import { LispingError } from '@lisping/core';
import { exists, hdfsFileSystem } from '@lisping/storage/hdfs';
import { escapeName } from '@lisping/storage/io';
import { createResourceManager } from '../../yarn/resource-manager.ts';
import { killedError } from '../http/poll.ts';
import type { Clients, Launcher, PassOptions, RunningPass } from '../launcher.ts';
import { reportPercentages, reportQueueState } from '../pass-progress.ts';
import type { CommandRoute } from '../route.ts';
import { deleteUntilGone, stagingDirectory } from '../staging-directory.ts';
import { explainCommandWait } from '../waiting.ts';
import { checkMemory } from '../yarn-checks.ts';
import { commandInput, type CommandInput } from './command-inputs.ts';
import { killIfRunning, submitThroughCommand } from './hadoop-command.ts';

export function commandLauncher(
  route: CommandRoute,
  clients: Clients,
): Omit<Launcher, 'historyServer'> {
  const files = hdfsFileSystem(clients.hdfs);
  return {
    memoryMax: route.limits.enlargedMb,
    keepsTaskOrder: false,
    resourceManager: null,
    async check() {
      checkMemory(route.configuration, route.limits.schedulerMb);
    },
    computesSplits: async (input) => (await commandInput(files, input)) !== null,
    async prepare(job, events) {
      const { manifest } = job.input;
      const input =
        manifest === null
          ? await commandInput(files, job.input)
          : { paths: [escapeName(manifest.path)], splitBytes: null };
      if (input === null)
        throw new LispingError(
          'LISPING_E_INPUT_CHANGED',
          'The input changed during the submission',
        );
      return () => runThroughCommand(route, input, { ...clients, job, events });
    },
    attach(application, { properties }) {
      let hasEnded = false;
      const killed = killIfRunning(route.command, application, properties).then(async () => {
        hasEnded = true;
        await deleteUntilGone(
          clients.hdfs,
          stagingDirectory(route.cluster, route.user, application),
        );
      });
      const counters = killed.then(() => Promise.reject(killedError(application, '')));
      return { counters, mayRun: () => !hasEnded, kill: () => killed };
    },
    // The application master deletes the staging directory when the job ends.
    mayRun: (application) =>
      exists(clients.hdfs, stagingDirectory(route.cluster, route.user, application)),
  };
}

function runThroughCommand(
  { command, cluster, user, resourceManagerUrl }: CommandRoute,
  input: CommandInput,
  { job, hdfs, events }: PassOptions,
): RunningPass {
  let accepted: string | null = null;
  let hasStarted = false;
  const exited = new AbortController();
  const explainWait = (application: string): Promise<void> => {
    const stop = exited.signal;
    const resourceManager =
      resourceManagerUrl === null
        ? null
        : createResourceManager(
            { resourceManager: resourceManagerUrl, user, failoverTimeoutMs: 0 },
            stop,
          );
    return explainCommandWait(application, resourceManager, {
      tasks: events.tasks,
      onNote: events.onNote,
      hasStarted: () => hasStarted,
      stop,
    });
  };
  const running = submitThroughCommand(command, {
    job,
    input,
    fileSystem: cluster.fileSystem,
    onSubmitted: (application) => {
      // The log's next append reports the failure.
      events.onAllocated(application).catch(() => undefined);
      events.onSubmitted(application);
    },
    onTrackingUrl: events.onTrackingUrl,
    onAccepted: (application) => {
      accepted = application;
      events.onAccepted(application);
      reportQueueState(true, events); // The command prints its first progress once the job runs.
      void explainWait(application);
    },
    onProgress(map, reduce) {
      hasStarted = true;
      reportPercentages(map, reduce, events);
    },
  });
  const kill = async (): Promise<void> => {
    await running.kill();
    if (accepted !== null) await deleteUntilGone(hdfs, stagingDirectory(cluster, user, accepted));
  };
  return { ...running, counters: running.counters.finally(() => exited.abort()), kill };
}
