// Runs a program on Hadoop. It chooses the route (YARN's REST API or the `hadoop` command), and runs all preflight
// checks before it writes anything. Then the driver plans and runs the passes, and the output is committed and read
// back for the summary.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createWarning, isLispingError, LispingError, type Warning } from '@lisping/core';
import {
  environmentOf,
  runPasses,
  summarizeSkippedRun,
  type OutputTarget,
  type ResolvedInputs,
  type RunRequest,
} from '@lisping/driver';
import type { TableCommits } from '@lisping/io';
import { createContext, type Caller, type Context } from './context.ts';
import { createEngines, type Engines } from './create-engines.ts';
import { CLUSTER } from './engine.ts';
import { interruptionError, type Interruption, type Position } from './interruption.ts';
import { taskMemory, type TaskMemory } from './memory.ts';
import { shipNode } from './node-archive.ts';
import type { SubmitEvent, SubmitOptions } from './options.ts';
import { removeQuietly } from './output/directory.ts';
import type { CommittedOutput } from './output/job-output.ts';
import { findParts, readParts } from './output/parts.ts';
import { assertReachable, checkCluster, checkOptions, findInputs, openFetch } from './preflight.ts';
import { withPlaces, type SubmitResult, type SubmitSummary } from './result.ts';
import { hintToResume, keepOrAbort } from './resume/keep-or-abort.ts';
import { findRoute } from './route.ts';
import { assertRouteServesS3 } from './s3.ts';
import {
  findEarlierVersions,
  openOutputOf,
  setUpOutput,
  type Destination,
  type PlannedRun,
} from './set-up-output.ts';

/** How long an interruption waits for the cleanup if YARN has not received the job yet. */
const CLEANUP_TIMEOUT_MS = 10_000;
/** How long an interruption waits after a kill. The ApplicationMaster writes the job history before it exits. */
const KILL_TIMEOUT_MS = 60_000;

/** The progress of a submission. A failed submission stays in the state in which it has failed. */
type State =
  /** The submission is choosing its route to the cluster, and has no connections to close. */
  | { readonly kind: 'routing' }
  /** The submission is checking the input and the output. No pass has started. */
  | { readonly kind: 'preparing'; readonly context: Context }
  | Running
  /** The output is complete, and no failure or kill may remove it. */
  | { readonly kind: 'succeeded'; readonly context: Context };

interface Running extends Destination, Engines {
  readonly kind: 'running';
  readonly context: Context;
}

/**
 * One run of a program on a Hadoop cluster. It starts when it is created.
 *
 * @example
 * const { parts } = await new Submission({ outline, connect, settings, bundle, inputs, output, ... }).result;
 */
export class Submission {
  /**
   * The result of the run. If a preflight check fails, the promise rejects before anything is uploaded, with
   * LISPING_E_HDFS_EXISTS, LISPING_E_HDFS_MISSING, LISPING_E_HDFS_QUOTA, LISPING_E_YARN or similar. If a task
   * fails, the promise rejects with the task's own error, such as LISPING_E_JOB_THREW with the source position
   * and the record. If the task has reported none, the error is derived from Hadoop's diagnostics, or is
   * LISPING_E_HADOOP_JOB.
   */
  readonly result: Promise<SubmitResult>;
  readonly #stop = new AbortController();
  readonly #caller: Caller;
  #state: State = { kind: 'routing' };
  #position: Position = { application: null, clientPass: null };
  #isDetached = false;

  constructor(options: SubmitOptions) {
    const onEvent = (event: SubmitEvent): void => {
      this.#track(event);
      options.onEvent(event);
    };
    // After one concurrent request has failed the submission, others may still report their retries.
    const onNote = (text: string): void => {
      if (!this.#isDetached) onEvent({ kind: 'note', text });
    };
    this.#caller = { options: { ...options, onEvent }, stop: this.#stop.signal, onNote };
    this.result = this.#run().finally(() => this.detach());
  }

  /** The latest application that was sent to YARN. It may be running even if YARN never replied. */
  get application(): string | null {
    return this.#position.application;
  }

  /** Returns true if an application is running, or may be. Its files must not be deleted then. */
  mayRun(): boolean {
    return this.#state.kind === 'running' && this.#state.yarn.running?.mayRun() === true;
  }

  /** Returns true if Hadoop commits the output, so that the client need not outlive the job. */
  commitsInPlace(): boolean {
    return this.#state.kind === 'running' && this.#state.output.isInPlace;
  }

  /** Returns a hint on how to resume the run and how to delete its data, or null if the run has no data to keep. */
  resumeHint(): string | null {
    return this.#state.kind === 'running' ? hintToResume(this.#state.run, this.mayRun()) : null;
  }

  /** Closes the connections, and cancels this client's delegation token. A running application continues. */
  async detach(): Promise<void> {
    this.#isDetached = true;
    if (this.#state.kind === 'routing') return;
    const { hdfs, fileSystems } = this.#state.context;
    await Promise.all([hdfs.close(), fileSystems.close()]);
  }

  /**
   * Kills the running application, or stops reading the output. Either makes `result` reject.
   *
   * @throws If YARN does not accept the request.
   */
  async kill(): Promise<void> {
    this.#stop.abort();
    if (this.#state.kind === 'running') await this.#state.yarn.running?.kill();
  }

  /** Kills the job and waits for the cleanup. Returns an error that says what has become of the job. */
  async interrupt(): Promise<LispingError> {
    const interruption = await this.#killAndWait();
    return interruptionError(interruption, this.#position);
  }

  async #killAndWait(): Promise<Interruption> {
    try {
      await this.kill();
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return { kind: 'not killed', reason: error.message, resumeHint: this.resumeHint() };
    }
    const timeoutMs = this.application === null ? CLEANUP_TIMEOUT_MS : KILL_TIMEOUT_MS;
    const timeout = sleep(timeoutMs, null, { ref: false });
    const isCleanedUp = (await Promise.race([Promise.allSettled([this.result]), timeout])) !== null;
    const resumeHint = this.resumeHint();
    if (this.mayRun())
      return { kind: 'not killed', reason: 'YARN did not confirm the kill', resumeHint };
    if (this.#state.kind === 'succeeded')
      return { kind: 'succeeded', output: this.#caller.options.output };
    return { kind: 'killed', isCleanedUp, resumeHint };
  }

  #track(event: SubmitEvent): void {
    if (event.kind === 'pass') {
      const clientPass = event.ranOn === 'client' ? event.pass : null;
      this.#position = { ...this.#position, clientPass };
    } else if ('application' in event) {
      this.#position = { ...this.#position, application: event.application };
    }
  }

  async #run(): Promise<SubmitResult> {
    const { options, stop, onNote } = this.#caller;
    checkOptions(options);
    const fetch = await openFetch(options.fetch);
    const route = await chooseRoute(this.#caller);
    const context = await createContext(this.#caller, route);
    this.#state = { kind: 'preparing', context };

    const target = await openOutputOf(context);
    const result = { output: options.output, via: route.via };
    const skip = (commits: TableCommits): SubmitResult => ({
      ...withPlaces(summarizeSkippedRun(options.outline), []),
      ...result,
      parts: [],
      ...commits,
    });
    // A table that already has an append of this name must not get it twice, so the result is that earlier commit.
    if (target.duplicate) return skip(target.duplicate);
    const memory = taskMemory(route.configuration, context.launcher.memoryMax);
    const planned = await prepare(context, target, memory);
    const { inputs, plan } = planned;
    if (plan.completeEarlierRun) return skip(await plan.completeEarlierRun());
    for (const { message } of inputs.warnings ?? []) onNote(message);
    const node = options.shipNode ? await shipNode(context.hdfs, route.user, stop) : null;
    const destination = await setUpOutput(context, planned, memory);
    const engines = createEngines(context, { ...destination, inputs, memory, node });

    const running: Running = { kind: 'running', context, ...destination, ...engines };
    const request = createRequest(context, planned);
    const { summary, parts, warnings, ...committed } = await this.#runAndCommit(running, request);
    const { location } = destination.output;
    return {
      ...summary,
      ...result,
      parts: await readParts(context.fileSystems, parts, { output: location, fetch, stop }),
      ...committed,
      warnings: [...summary.warnings, ...warnings],
    };
  }

  async #runAndCommit(
    running: Running,
    request: RunRequest,
  ): Promise<CommittedOutput & { readonly summary: SubmitSummary }> {
    const { context, output, engine, yarn } = running;
    const { hdfs, fileSystems, program } = context;
    this.#state = running;
    try {
      const { summary } = await runPasses(program, request, engine);
      // Hadoop has committed an output in place, and a later failure must not remove it.
      if (output.isInPlace) this.#state = { kind: 'succeeded', context };
      const directory = CLUSTER + output.directory;
      const parts = await findParts(fileSystems, directory, engine.outputs, output.namingOf);
      const committed = await output.commit(parts);
      this.#state = { kind: 'succeeded', context };
      return { ...committed, summary: withPlaces(summary, engine.places) };
    } catch (error) {
      if (this.#state.kind === 'succeeded') throw error;
      const abort = (): Promise<void> => output.abort(yarn.passState);
      const settled = await keepOrAbort({ error, run: running.run, mayRun: this.mayRun(), abort });
      this.#state = { ...running, run: settled.run };
      throw settled.error;
    } finally {
      if (output.isInPlace && yarn.usesWork && !this.mayRun())
        await removeQuietly(hdfs, output.work);
    }
  }
}

/** Finds the inputs, and checks them and the output. A resumed run reads the versions that the first has read. */
async function prepare(
  context: Context,
  target: OutputTarget,
  memory: TaskMemory,
): Promise<PlannedRun> {
  const planFor = async (inputs: ResolvedInputs): Promise<PlannedRun> => {
    const plan = await target.plan(inputs);
    for (const root of plan.tableRoots ?? []) assertReachable(context, root);
    return { target, plan, inputs };
  };
  const current = await planFor(await checkCluster(context, { outputTarget: target }));
  const tableVersions = await findEarlierVersions(context, current, memory);
  if (tableVersions === null) return current;
  return await planFor(await findInputs(context, { outputTarget: target, tableVersions }));
}

/** Chooses the route to the cluster, HTTP or the `hadoop` command, and reports it to the caller. */
async function chooseRoute({ options, stop, onNote }: Caller): Promise<Context['route']> {
  const { environment = process.env, onEvent } = options;
  const finding = findRoute({ ...options, environment, onWait: onNote, stop });
  // Nothing has to be cleaned up yet, so a kill need not wait for an unresponsive server or KDC.
  const killed = once(stop, 'abort').then(() => {
    throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted before the job was submitted');
  });
  const route = await Promise.race([finding, killed]);
  onEvent({ kind: 'route', via: route.via, reason: route.reason });
  assertRouteServesS3(route.via, options);
  // Report the warning now, since it may explain a failure. The summary repeats it only if the run succeeds.
  if (route.warning !== null) onNote(route.warning);
  return route;
}

function createRequest(
  { options, route, onNote }: Context,
  { inputs, plan }: PlannedRun,
): RunRequest {
  const { settings, bundle, onEvent, environment = process.env } = options;
  const warnings: Warning[] = [...bundle.warnings];
  if (route.warning !== null)
    warnings.push(createWarning('LISPING_W_CLUSTER_MISMATCH', route.warning));
  return {
    inputs,
    output: plan,
    settings,
    environment: environmentOf(settings, environment),
    warnings,
    onWarning: ({ message, hint }) => onNote(`${message}. ${hint}`),
    onProgress: (progress) => onEvent({ kind: 'progress', progress }),
  };
}
