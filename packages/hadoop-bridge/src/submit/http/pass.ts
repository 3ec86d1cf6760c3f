// Takes the YARN application of one pass from the staging of its files to its end, and cleans up
// after it.
import { isLispingError, LispingError } from '@lisping/core';
import { cancelToken, redactUrl } from '@lisping/storage/hdfs';
import type { Status } from '../../yarn/mapreduce-job.ts';
import type { NewApplication, Queue } from '../../yarn/resource-manager.ts';
import type { PassOptions, RunningPass } from '../launcher.ts';
import type { HadoopCounter } from '../output/counters.ts';
import { reportProgress, reportQueueState } from '../pass-progress.ts';
import type { HttpRoute } from '../route.ts';
import { deleteUntilGone } from '../staging-directory.ts';
import { getApplicationToken } from './application-token.ts';
import { outcomeOf, waitForMasterExit } from './ended-application.ts';
import { killWithRetry, rejectedError, waitUntilEnded, type TrackedApplication } from './poll.ts';
import { prepareSubmission } from './prepare.ts';
import { submitApplication } from './submit-application.ts';

interface HttpPassOptions extends PassOptions {
  /** The queues as `check` has found them. */
  readonly queues: readonly Queue[] | null;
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
export class HttpPass implements RunningPass {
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
      history: options.historyOf(application.id),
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

  /** Stages the application's files, and takes the application through its states. */
  async #run(token: string | null): Promise<readonly HadoopCounter[] | null> {
    const { resourceManager, cluster, inherited, user } = this.#route;
    const { hdfs, queues } = this.#options;
    const job = { ...this.#options.job, queue: this.#options.job.queue ?? cluster.queue };
    const application = this.#application;
    const history = this.#options.historyOf(application.id);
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
        await deleteUntilGone(hdfs, history.directory);
      }
      return await outcomeOf(application.id, history, last);
    } finally {
      if (this.#isIn('not accepted'))
        await hdfs.delete(history.directory, { recursive: true }).catch(() => false);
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
