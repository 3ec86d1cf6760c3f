// Starts a Streaming job and follows it. The two routes, HTTP and the `hadoop` command, differ only
// here.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, LispingError } from '@lisping/core';
import { escapeName } from '@lisping/io';
import type { OnProgress } from '@lisping/driver';
import {
  cancelToken,
  exists,
  hdfsFileSystem,
  redactUrl,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/hdfs';
import { getApplicationToken } from './http/application-token.ts';
import {
  fetchCounters,
  endedJob,
  historyServerAt,
  jobIdOf,
  pollHistory,
  type JobProgress,
  type Status,
} from '../yarn/mapreduce-job.ts';
import {
  createResourceManager,
  type NewApplication,
  type Queue,
  type ResourceManager,
} from '../yarn/resource-manager.ts';
import type { Service } from '../yarn/rest.ts';
import { waitForContainerExit } from '../yarn/running-container.ts';
import {
  fetchStatus,
  killWithRetry,
  lookUpForgotten,
  waitUntilEnded,
  killedError,
  rejectedError,
  retryWhileUnreachable,
  type TrackedApplication,
} from './http/poll.ts';
import { commandInput, type CommandInput } from './cli/command-inputs.ts';
import { killIfRunning, submitThroughCommand } from './cli/hadoop-command.ts';
import type { Properties } from './http/job-xml.ts';
import { submitApplication } from './http/submit-application.ts';
import type { Container } from './memory.ts';
import type { HadoopCounter } from './output/counters.ts';
import type { CommandRoute, HttpRoute } from './route.ts';
import { prepareSubmission, stagingDirectory } from './http/prepare.ts';
import type { StreamingInput, StreamingJob } from './streaming-job.ts';
import { explainCommandWait } from './waiting.ts';
import { checkMemory, checkQueue } from './yarn-checks.ts';

export interface RunningPass {
  /**
   * Resolves to the job's counters when the job succeeds, or to null if the counters are
   * unavailable.
   */
  readonly counters: Promise<readonly HadoopCounter[] | null>;
  /** Whether the job was submitted and is not known to have ended. */
  mayRun(): boolean;
  /** Kills the job, which makes `counters` reject. */
  kill(): Promise<void>;
}

/** Progress callbacks of a pass. */
interface PassEvents {
  /** The containers that the pass requests for its tasks, which a note on a long wait names. */
  readonly tasks: readonly Container[];
  /**
   * Called when the application has an id. Over HTTP, the application is submitted only after the
   * promise has resolved. The `hadoop` command cannot be made to wait.
   */
  readonly onAllocated: (application: string) => Promise<void>;
  readonly onSubmitted: (application: string) => void;
  readonly onAccepted: (application: string) => void;
  readonly onTrackingUrl: (url: string) => void;
  readonly onProgress: OnProgress;
  readonly onNote: (text: string) => void;
}

export interface Launcher {
  /** The maximum container size in MB, or infinity if it is unknown. */
  readonly memoryMax: number;
  /**
   * Whether Hadoop's map task i is guaranteed to read line i of a manifest, the file that lists the
   * splits for mappers that read their input themselves.
   */
  readonly keepsTaskOrder: boolean;
  readonly historyServer: Service;
  readonly resourceManager: ResourceManager | null;
  /** @throws LISPING_E_YARN if the cluster would refuse the queue or the size of the tasks. */
  check(queue: string | null): Promise<void>;
  /**
   * Whether Hadoop can be made to read exactly the planned splits. If not, the pass needs a
   * manifest.
   */
  computesSplits(input: StreamingInput): Promise<boolean>;
  /** Returns the function that submits the job. */
  prepare(job: StreamingJob, events: PassEvents): Promise<() => RunningPass>;
  /**
   * Follows an application that another client has submitted. The `hadoop` command can only kill
   * it.
   */
  attach(application: string, options: AttachOptions): RunningPass;
  /**
   * Returns false if an application that another client has submitted is known not to be running.
   */
  mayRun(application: string): Promise<boolean>;
}

interface AttachOptions extends Pick<PassEvents, 'onProgress' | 'onNote'> {
  readonly properties: Properties;
}

interface Clients {
  readonly hdfs: Hdfs;
  /** The options with which `hdfs` was created. */
  readonly hdfsOptions: HdfsOptions;
}

export function createLauncher(route: HttpRoute | CommandRoute, clients: Clients): Launcher {
  const historyServer = historyServerAt(route.cluster.historyServer, route.user);
  return {
    historyServer,
    ...(route.via === 'http' ? httpLauncher(route, clients) : commandLauncher(route, clients)),
  };
}

function httpLauncher(route: HttpRoute, clients: Clients): Omit<Launcher, 'historyServer'> {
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
    attach: (application, options) => attachOverHttp(route, application, clients.hdfs, options),
    mayRun: async (application) =>
      (await resourceManager.application(application))?.finalStatus === 'UNDEFINED',
  };
}

function commandLauncher(route: CommandRoute, clients: Clients): Omit<Launcher, 'historyServer'> {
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

interface PassOptions extends Clients {
  readonly job: StreamingJob;
  readonly events: PassEvents;
}

interface HttpPassOptions extends PassOptions {
  /** The queues as `check` has found them. */
  readonly queues: readonly Queue[] | null;
}

const UNKNOWN = Object.freeze({ done: 0, total: 0 });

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
      const [phase, percent] = map < 100 ? (['map', map] as const) : (['reduce', reduce] as const);
      events.onProgress({ phase, tasks: UNKNOWN, bytes: UNKNOWN, phaseFraction: percent / 100 });
    },
  });
  const kill = async (): Promise<void> => {
    await running.kill();
    if (accepted !== null) await deleteUntilGone(hdfs, stagingDirectory(cluster, user, accepted));
  };
  return { ...running, counters: running.counters.finally(() => exited.abort()), kill };
}

/**
 * What the client knows about an application.
 *
 * - `preparing`: the application's files are being staged, and YARN has not been asked to run it.
 * - `submitted`: the application may be running, even if the request seems to fail.
 * - `accepted`: YARN has accepted the application.
 * - `ended`: the application has ended after YARN accepted it.
 * - `not accepted`: the application was killed or rejected before YARN accepted it.
 */
type ApplicationState = 'preparing' | 'submitted' | 'accepted' | 'ended' | 'not accepted';

/**
 * A pass that runs as a YARN application, submitted over HTTP. The constructor starts the pass. Its
 * state normally goes from `preparing` through `submitted` and `accepted` to `ended`, and decides
 * what the client must clean up.
 */
class HttpPass implements RunningPass {
  readonly counters: Promise<readonly HadoopCounter[] | null>;
  readonly #route: HttpRoute;
  readonly #application: NewApplication;
  readonly #options: HttpPassOptions;
  readonly #tracked: TrackedApplication;
  #state: ApplicationState = 'preparing';
  /**
   * Whether `kill` was called. If YARN does not know the application yet, a later transition acts
   * on the request.
   */
  #isKillRequested = false;

  constructor(route: HttpRoute, application: NewApplication, options: HttpPassOptions) {
    this.#route = route;
    this.#application = application;
    this.#options = options;
    this.#tracked = {
      resourceManager: route.resourceManager,
      historyServer: historyServerAt(route.cluster.historyServer, route.user),
      application: application.id,
      onProgress: (progress) => reportProgress(progress, options.events),
      onQueueState: (isQueued) => reportQueueState(isQueued, options.events),
      onNote: options.events.onNote,
      tasks: options.events.tasks,
    };
    this.counters = this.#runWithToken();
  }

  mayRun(): boolean {
    return this.#isIn('submitted', 'accepted');
  }

  async kill(): Promise<void> {
    this.#isKillRequested = true;
    if (this.mayRun()) await killWithRetry(this.#tracked, () => !this.mayRun());
  }

  /** Runs the application with a delegation token for HDFS, if the cluster needs one. */
  async #runWithToken(): Promise<readonly HadoopCounter[] | null> {
    const { resourceManager, configuration } = this.#route;
    const { hdfsOptions } = this.#options;
    const { url } = resourceManager.service;
    const token = await getApplicationToken(hdfsOptions, configuration, url);
    try {
      return await this.#run(token);
    } finally {
      // YARN cancels the token of an application that it has started, after aggregating the logs.
      if (token !== null && this.#isIn('preparing', 'not accepted'))
        await cancelToken(hdfsOptions, token);
    }
  }

  /**
   * Stages the application's files, takes the application through its states, and deletes the
   * files.
   */
  async #run(token: string | null): Promise<readonly HadoopCounter[] | null> {
    const { resourceManager, cluster, inherited, user } = this.#route;
    const { hdfs, queues } = this.#options;
    const job = { ...this.#options.job, queue: this.#options.job.queue ?? cluster.queue };
    const application = this.#application;
    const staging = stagingDirectory(cluster, user, application.id);
    const submission = await prepareSubmission({
      job,
      hdfs,
      cluster,
      inherited,
      user,
      application,
      queues,
      token,
    });
    try {
      if (this.#isKillRequested) this.#abandon();
      const reply = await this.#submit(submission);
      this.#acceptOrReject(reply);
      const last = await this.#waitForEnd();
      if (last.state === 'KILLED') {
        await waitForMasterExit(resourceManager, application.id);
        await deleteUntilGone(hdfs, staging);
      }
      return await outcomeOf(this.#tracked, last);
    } finally {
      // The application master deletes the staging directory, unless it was killed or never
      // started.
      if (this.#isIn('ended', 'not accepted'))
        await hdfs.delete(staging, { recursive: true }).catch(() => false);
    }
  }

  /**
   * Goes from `preparing` to `not accepted`, after a kill that was requested while the files were
   * staged.
   */
  #abandon(): never {
    this.#state = 'not accepted';
    throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted before the job was submitted');
  }

  /**
   * Goes from `preparing` to `submitted`. Resolves to YARN's reply: the application's status, or a
   * refusal.
   */
  #submit(submission: object): Promise<Status | LispingError> {
    const { configuration } = this.#route;
    this.#state = 'submitted';
    this.#options.events.onSubmitted(this.#application.id);
    return submitApplication(this.#tracked, submission, {
      isRecoverable: configuration.get('yarn.resourcemanager.recovery.enabled') === 'true',
      isKilled: () => this.#isKillRequested,
      onReceived: async () => {
        if (this.#isKillRequested) await this.kill();
      },
    });
  }

  /**
   * Goes from `submitted` to `accepted` or `not accepted`. Throws for a rejection, whereas `#run`
   * reports a kill.
   */
  #acceptOrReject(reply: Status | LispingError): void {
    const { id } = this.#application;
    const { events } = this.#options;
    const isOver = isLispingError(reply) || reply.state === 'FAILED' || reply.state === 'KILLED';
    this.#state = isOver ? 'not accepted' : 'accepted';
    if (isLispingError(reply)) throw reply;
    if (reply.state === 'FAILED') throw rejectedError(id, reply.diagnostics);
    events.onAccepted(id);
    // The same page as `trackingUrl`, but at an address that this machine is known to reach.
    const address = redactUrl(this.#route.resourceManager.service.url).replace(/\/$/, '');
    events.onTrackingUrl(`${address}/proxy/${id}/`);
  }

  /** Goes from `accepted` to `ended`, and returns the application's last status. */
  async #waitForEnd(): Promise<Status> {
    const last = await waitUntilEnded(this.#tracked);
    if (this.#state === 'accepted') this.#state = 'ended';
    return last;
  }

  #isIn(...states: ApplicationState[]): boolean {
    return states.includes(this.#state);
  }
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

/**
 * Waits for the application master's container to exit, and ignores cluster errors. A master that
 * is still running would recreate the staging directory to write its history.
 */
async function waitForMasterExit(
  resourceManager: ResourceManager,
  application: string,
): Promise<void> {
  try {
    const last = (await resourceManager.masters(application)).at(-1);
    if (last !== undefined) await waitForContainerExit(last, resourceManager.service);
  } catch (error) {
    if (!isLispingError(error)) throw error; // best effort
  }
}

/**
 * The delay between deletions of a staging directory. YARN reports a container as exited once its
 * shell has exited, but the JVM's last writes can still arrive.
 */
const QUIET_MS = 500;
const DELETE_ATTEMPTS = 10;

/** Deletes a directory repeatedly until it stops reappearing. */
async function deleteUntilGone(hdfs: Hdfs, directory: string): Promise<void> {
  for (let attempt = 0; attempt < DELETE_ATTEMPTS; attempt++) {
    if (!(await hdfs.delete(directory, { recursive: true }).catch(() => false))) return;
    await sleep(QUIET_MS);
  }
}

/**
 * Reports an application that waits in its queue, or has just left it. Its tasks are not known yet.
 */
function reportQueueState(isQueued: boolean, { onProgress }: Pick<PassEvents, 'onProgress'>): void {
  onProgress({ phase: 'map', tasks: UNKNOWN, bytes: UNKNOWN, phaseFraction: 0, isQueued });
}

function reportProgress(
  { maps, reduces }: JobProgress,
  { onProgress }: Pick<PassEvents, 'onProgress'>,
): void {
  const phase = maps.done < maps.total || reduces.total === 0 ? 'map' : 'reduce';
  const { done, total, fraction } = phase === 'map' ? maps : reduces;
  onProgress({ phase, tasks: { done, total }, bytes: UNKNOWN, phaseFraction: fraction });
}

/**
 * Returns the counters of an application that has succeeded, and throws if it has failed or was
 * killed.
 */
async function outcomeOf(
  { historyServer, application }: TrackedApplication,
  { state, finalStatus, diagnostics }: Status,
): Promise<readonly HadoopCounter[] | null> {
  if (finalStatus === 'SUCCEEDED') return await countersFrom(historyServer, application);
  const isKilled = state === 'KILLED' || finalStatus === 'KILLED';
  if (isKilled) throw killedError(application, diagnostics);
  const cause = diagnostics.trim();
  const message = `${application} failed${cause === '' ? '' : `: ${cause}`}`;
  throw new LispingError('LISPING_E_HADOOP_JOB', message, { cause });
}

/**
 * Fetches the counters of a successful job. Returns null if the history server fails, since the job
 * is unaffected.
 */
async function countersFrom(
  historyServer: Service,
  application: string,
): Promise<readonly HadoopCounter[] | null> {
  try {
    const source = endedJob(historyServer);
    return await pollHistory(async () => await fetchCounters(source, jobIdOf(application)));
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}
