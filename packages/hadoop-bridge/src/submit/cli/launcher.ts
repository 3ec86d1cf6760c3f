// Starts a Streaming job with the `hadoop` command, and follows it through the command's output.
import { LispingError } from '@lisping/core';
import { exists, hdfsFileSystem } from '@lisping/storage/hdfs';
import { escapeName } from '@lisping/storage/io';
import { createResourceManager } from '../../yarn/resource-manager.ts';
import { outcomeOf } from '../http/ended-application.ts';
import { killedError } from '../http/poll.ts';
import type { LauncherClients, PassOptions, RouteLauncher, RunningPass } from '../launcher.ts';
import { reportPercentages, reportQueueState } from '../pass-progress.ts';
import type { CommandRoute } from '../route.ts';
import { deleteUntilGone } from '../staging-directory.ts';
import { explainCommandWait } from '../waiting.ts';
import { checkMemory } from '../yarn-checks.ts';
import { commandInput, type CommandInput } from './command-inputs.ts';
import { killIfRunning, submitThroughCommand } from './hadoop-command.ts';

export function commandLauncher(route: CommandRoute, clients: LauncherClients): RouteLauncher {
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
      const history = clients.historyOf(application);
      let hasEnded = false;
      const ended = history.readEnding().then(async (ending) => {
        if (ending === null) await killIfRunning(route.command, application, properties);
        hasEnded = true;
        if (ending?.finalStatus !== 'SUCCEEDED')
          await deleteUntilGone(clients.hdfs, history.directory);
        return ending;
      });
      const counters = ended.then((ending) => {
        if (ending === null) throw killedError(application, '');
        return outcomeOf(application, history, ending);
      });
      return { counters, mayRun: () => !hasEnded, kill: () => ended.then(() => undefined) };
    },
    async mayRun(application) {
      const history = clients.historyOf(application);
      const isStaged = await exists(clients.hdfs, history.directory);
      return isStaged && (await history.readEnding()) === null;
    },
  };
}

function runThroughCommand(
  { command, cluster, user, resourceManagerUrl }: CommandRoute,
  input: CommandInput,
  { job, hdfs, historyOf, events }: PassOptions,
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
    historyOf,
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
    if (accepted !== null) await deleteUntilGone(hdfs, historyOf(accepted).directory);
  };
  return { ...running, counters: running.counters.finally(() => exited.abort()), kill };
}
