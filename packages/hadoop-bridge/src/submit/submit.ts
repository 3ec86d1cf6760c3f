// Submits the passes of a job in sequence and reads the output. It chooses the route and runs all
// preflight checks before it writes anything.
import { once } from 'node:events';
import type { PortableBundle } from '@lisping/bundle';
import { jobEnvironment, type JobEnvironment } from '@lisping/bundle/environment';
import {
  BLOCK_BYTES_DEFAULT,
  isLispingError,
  LispingError,
  passName,
  sumCounters,
  type AnyJob,
  type Counters,
  type InputFile,
  createWarning,
  jobWarnings,
  rejectWarnings,
  WARNINGS,
  type Warning,
  type WarningCode,
} from '@lisping/core';
import type { Hdfs } from '../hdfs/hdfs.ts';
import { parentOf } from '../hdfs/hdfs-path.ts';
import { temporaryPathIn } from '../hdfs/temporary-path.ts';
import type { HdfsOptions } from '../hdfs/options.ts';
import { createWriteProbe } from '../hdfs/write-probe.ts';
import { webHdfs } from '../hdfs/webhdfs.ts';
import { findInputs } from '../input/find-inputs.ts';
import { planStreaming, PROGRAM_NAME } from '../streaming/plan.ts';
import { buildProgram } from '../streaming/program.ts';
import { WARNING_PREFIX } from '../streaming/reporter.ts';
import { historyServerAt } from '../yarn/mapreduce-job.ts';
import { commandInputs } from './cli/command-inputs.ts';
import {
  isCompressed,
  needsStandIn,
  splitBytesForCommand,
  withStandIns,
} from './compressed-input.ts';
import { diagnoseFailure } from './diagnose/diagnose.ts';
import { retryWhileUnreachable } from './http/poll.ts';
import { toClusterPath, toClusterPaths } from './hdfs-location.ts';
import { readHeaders } from './headers.ts';
import { assertNotReserved } from './reserved-properties.ts';
import { checkRecordsRead, jobCounters } from './output/counters.ts';
import { taskMemory, type TaskMemory } from './memory.ts';
import { SHIPPED_NODE, shipNode } from './node-archive.ts';
import { claimOutput, removeFailedOutput, removeQuietly } from './output/directory.ts';
import { readParts, checkFetchDirectory, type HdfsPart } from './output/parts.ts';
import { checkFiles, checkLists, checkMemory, checkQueue } from './preflight.ts';
import {
  runOverHttp,
  runThroughCommand,
  type PassOptions,
  type RunningPass,
} from './running-pass.ts';
import {
  findRoute,
  type CommandRoute,
  type HttpRoute,
  type RouteOptions,
  type Via,
} from './route.ts';
import { prepareSideFiles, type SideFiles } from './side-files.ts';
import { countMaps, type CacheEntry, type StreamingJob } from './streaming-job.ts';

/** One job of a pipeline. */
export interface Pass {
  readonly job: AnyJob;
  /** 0 for a job without `reduce`. */
  readonly reduces: number;
}

/** Options of {@link submit}. */
export interface SubmitOptions extends Omit<RouteOptions, 'environment'> {
  readonly passes: readonly Pass[];
  /** The bundle that contains all passes. */
  readonly bundle: PortableBundle;
  /** HDFS paths, patterns or comma-separated lists of them. Empty for a job with a `source`. */
  readonly inputs: readonly string[];
  /** Reads the subdirectories of input directories, to any depth. Default: false. */
  readonly recursive?: boolean;
  readonly output: string;
  /** Writes the parts as `part-00000.gz` and so on. */
  readonly compress?: 'gzip' | undefined;
  /** Null to split at the block boundaries of the input files. */
  readonly splitBytes: number | null;
  readonly parameters: Readonly<Record<string, string>>;
  /** The side files by name: local paths, or URLs in the cluster's HDFS. */
  readonly files?: Readonly<Record<string, string>>;
  /** Environment variables for the tasks. */
  readonly env?: Readonly<Record<string, string>>;
  /** Fails, and removes the output, if there are warnings. */
  readonly strict?: boolean;
  /** Further options of the HDFS client. */
  readonly hdfs?: Omit<HdfsOptions, 'nameNodes' | 'user'>;
  /** The YARN queue, or null to let the cluster choose. */
  readonly queue: string | null;
  /** Upload the running Node binary, for clusters that have no Node. */
  readonly shipNode: boolean;
  /** A new local directory to download the output to, or null to leave it in HDFS only. */
  readonly fetch: string | null;
  readonly onEvent: (event: SubmitEvent) => void;
  /** Supplies HADOOP_CONF_DIR, HADOOP_HOME and PATH. Default: `process.env`. */
  readonly environment?: NodeJS.ProcessEnv;
}

/** A progress event of a submission. */
export type SubmitEvent =
  | { readonly kind: 'route'; readonly via: Via; readonly reason: string }
  | { readonly kind: 'pass'; readonly job: string; readonly index: number; readonly total: number }
  /** The application is being sent to YARN, and may be running from now on. */
  | { readonly kind: 'submitted'; readonly application: string }
  | { readonly kind: 'accepted'; readonly application: string }
  | {
      readonly kind: 'tasks';
      /** The `hadoop` command reports only percentages. */
      readonly unit: 'tasks' | 'percent';
      readonly of: 'map' | 'reduce';
      readonly done: number;
      readonly total: number;
    }
  | { readonly kind: 'note'; readonly text: string };

/** The result of a successful `submit()`. */
export interface SubmitResult {
  /** The job's name. For a pipeline, the names joined by ` + `. */
  readonly job: string;
  /** The output directory, as given in the options. */
  readonly output: string;
  /** How the job was submitted. */
  readonly via: Via;
  /** One YARN application id per pass. */
  readonly applications: readonly string[];
  /** The number of records that the first pass read, or null if Hadoop returned no counters. */
  readonly inputRecords: number | null;
  /** The files of the output, in order. */
  readonly parts: readonly HdfsPart[];
  /** Summed over tasks and passes. */
  readonly counters: Counters;
  /** Problems that may have made the output wrong, one per code. */
  readonly warnings: readonly Warning[];
}

export interface Submission {
  readonly result: Promise<SubmitResult>;
  /**
   * Kills the running application, or aborts reading the output, which makes `result` reject.
   * Throws if YARN does not accept the kill request.
   */
  kill(): Promise<void>;
  /** Cancels this client's delegation token, before the process exits and leaves the job running. */
  detach(): Promise<void>;
  /** The current state of the job on the cluster. */
  state(): SubmissionState;
}

/**
 * - `pending`: no pass has been accepted yet.
 * - `running`: a pass is running, or may be.
 * - `succeeded`: all passes succeeded, and the output is complete.
 * - `ended`: the latest pass has ended, but the job has not succeeded.
 */
export type SubmissionState = 'pending' | 'running' | 'succeeded' | 'ended';

/**
 * Runs a job on a Hadoop cluster.
 *
 * If a preflight check fails, `result` rejects before anything is uploaded, with
 * LISPING_E_HDFS_EXISTS, LISPING_E_HDFS_MISSING, LISPING_E_HDFS_QUOTA, LISPING_E_YARN or similar.
 * If a task fails, it rejects with the task's own error, such as LISPING_E_MAP_THREW with the
 * source position and the record. Failing that, it rejects with an error derived from Hadoop's
 * diagnostics, or with LISPING_E_HADOOP_JOB.
 *
 * @example
 * const { parts } = await submit({ passes: [{ job, reduces: 4 }], bundle, inputs: ['/in'], output: '/out', ... }).result;
 */
export function submit(options: SubmitOptions): Submission {
  const submitter = new Submitter(options);
  return {
    result: submitter.run(),
    kill: () => submitter.kill(),
    detach: () => submitter.detach(),
    state: () => submitter.state(),
  };
}

class Submitter {
  readonly #options: SubmitOptions;
  readonly #applications: string[] = [];
  readonly #taskEnvironment: JobEnvironment;
  /** The warnings of the submitter itself, as opposed to those of tasks. */
  readonly #warnings = new Map<WarningCode, Warning>();
  #hdfs: Hdfs | null = null;
  #running: RunningPass | null = null;
  readonly #stop = new AbortController();
  #hasSucceeded = false;
  #isOver = false;
  /** This submission has claimed the output directory, and removes it if the job fails. */
  #ownsOutput = false;
  /** The number of parts that the last pass writes. */
  #parts = 0;
  #sideFiles: SideFiles = { linkNames: {}, files: [], links: [] };

  constructor(options: SubmitOptions) {
    this.#options = options;
    this.#taskEnvironment = jobEnvironment(options.env, options.environment ?? process.env);
  }

  async run(): Promise<SubmitResult> {
    const { passes, output, fetch, properties, environment = process.env } = this.#options;
    assertNotReserved(properties);
    if (fetch !== null) await checkFetchDirectory(fetch);
    const finding = findRoute({
      ...this.#options,
      environment,
      onWait: this.#onWait,
      stop: this.#stop.signal,
    });
    // Nothing has to be cleaned up yet, so a kill need not wait for a silent server or KDC.
    const killed = once(this.#stop.signal, 'abort').then(() => {
      throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted before the job was submitted');
    });
    const route = await Promise.race([finding, killed]);
    this.#options.onEvent({ kind: 'route', via: route.via, reason: route.reason });
    for (const warning of this.#options.bundle.warnings) this.#warnings.set(warning.code, warning);
    if (route.warning !== null) this.#warn('LISPING_W_CLUSTER_MISMATCH', route.warning);
    const context = this.#createContext(route);
    this.#hdfs = context.hdfs;
    try {
      const input = await this.#check(context);
      if (this.#options.strict) rejectWarnings([...this.#warnings.values()]);
      const counters = await this.#runPasses(context, input);
      const summary = await this.#summarize(context, counters);
      this.#hasSucceeded = true;
      const reading = {
        count: this.#parts,
        directory: fetch,
        stop: this.#stop.signal,
        compress: this.#options.compress,
        format: passes.at(-1)?.job.output ?? null,
      };
      return {
        job: passes.map(({ job }) => job.name).join(' + '),
        output,
        via: route.via,
        applications: this.#applications,
        parts: await readParts(context.hdfs, context.output, reading),
        ...summary,
      };
    } finally {
      await this.detach();
    }
  }

  async detach(): Promise<void> {
    this.#isOver = true;
    await this.#hdfs?.close();
  }

  async kill(): Promise<void> {
    this.#stop.abort();
    if (!this.#hasSucceeded) await this.#running?.kill();
  }

  state(): SubmissionState {
    if (this.#hasSucceeded) return 'succeeded';
    if (this.#mayRun()) return 'running';
    return this.#applications.length === 0 ? 'pending' : 'ended';
  }

  /** After one concurrent request has failed the submission, others may still be retrying. */
  readonly #onWait = (text: string): void => {
    if (!this.#isOver) this.#options.onEvent({ kind: 'note', text });
  };

  /** Also sends a note at once, because the warning may explain a failure. */
  #warn(code: WarningCode, text: string): void {
    this.#warnings.set(code, createWarning(code, text));
    this.#options.onEvent({ kind: 'note', text });
  }

  /** Collects the warnings. If `strict` rejects them, removes the output. */
  async #summarize(
    { hdfs, output }: SubmitContext,
    passes: readonly Counters[],
  ): Promise<Pick<SubmitResult, 'inputRecords' | 'counters' | 'warnings'>> {
    const { parameters, strict } = this.#options;
    const isCounted = !this.#warnings.has('LISPING_W_NO_COUNTERS');
    const lastPhase = this.#options.passes.at(-1)?.reduces === 0 ? 'map' : 'reduce';
    const found = jobWarnings(sumCounters(passes), {
      parameters: isCounted ? parameters : {},
      files: isCounted ? this.#sideFiles.linkNames : {},
      isEmpty: isCounted && !passes.at(-1)?.[`lisping.${lastPhase}_output_records`],
    });
    const logs = this.#applications.map(
      (id) => `\`yarn logs -applicationId ${id} | grep ${WARNING_PREFIX}\``,
    );
    const withLogs = (warning: Warning): Warning =>
      warning.message === WARNINGS[warning.code].summary
        ? { ...warning, hint: `${warning.hint} For the locations, run ${logs.join(' and ')}.` }
        : warning;
    const warnings = [...this.#warnings.values(), ...found.warnings.map(withLogs)];
    if (strict && warnings.length > 0) {
      await removeQuietly(hdfs, output);
      rejectWarnings(warnings);
    }
    const inputRecords = passes[0]?.['lisping.map_input_records'] ?? (isCounted ? 0 : null);
    return { inputRecords, counters: found.counters, warnings };
  }

  #createContext(route: Route): SubmitContext {
    const { hdfs: clientOptions = {}, inputs, output: requested } = this.#options;
    const { user, nameNodes, cluster, configuration } = route;
    const home = { user, nameNodes, fileSystem: cluster.fileSystem };
    const output = toClusterPath(requested, home);
    const memoryMax = route.via === 'http' ? route.application.memoryMax : Number.POSITIVE_INFINITY;
    const hdfsOptions = { ...clientOptions, nameNodes, user, onWait: this.#onWait };
    return {
      route,
      hdfs: webHdfs(hdfsOptions),
      hdfsOptions,
      inputs: toClusterPaths(inputs, home),
      output,
      work: temporaryPathIn(parentOf(output)),
      memory: taskMemory(configuration, memoryMax),
    };
  }

  async #check({ route, hdfs, inputs, output }: SubmitContext): Promise<PassInput> {
    const { passes, queue, recursive = false } = this.#options;
    const { user } = route;
    const reduces = Math.max(...passes.map((pass) => pass.reduces));
    const staging = `${route.cluster.staging}/${user}`;
    const probe = createWriteProbe({ ...this.#options.hdfs, nameNodes: route.nameNodes, user });
    try {
      const home = { user, nameNodes: route.nameNodes, fileSystem: route.cluster.fileSystem };
      await checkLists(hdfs, this.#options.inputs, home);
      this.#sideFiles = await prepareSideFiles(hdfs, this.#options.files ?? {}, home);
      const [files, queues] = await Promise.all([
        checkFiles({ hdfs, probe, inputs, recursive, output, staging, reduces }),
        route.via === 'http' ? route.resourceManager.queues() : null,
      ]);
      const [first] = passes;
      if (first !== undefined && route.via === 'cli') {
        splitBytesForCommand(files, this.#options.splitBytes, planStreaming(first).splittable);
      }
      const enclosing = inputs.find((input) => output.startsWith(`${input}/`));
      if (enclosing !== undefined)
        this.#warn(
          'LISPING_W_OUTPUT_IN_INPUT',
          `Output ${output} is inside the input ${enclosing}, so later jobs on that input will read it too`,
        );
      checkQueue(queue, queues);
      if (route.via === 'http') checkMemory(route.configuration, route.application.memoryMax);
      if (route.via === 'http') return { files, paths: inputs };
      return { files, paths: await commandInputs(hdfs, { paths: inputs, recursive, files }) };
    } finally {
      probe.close();
    }
  }

  async #runPasses(context: SubmitContext, firstInput: PassInput): Promise<Counters[]> {
    const { route, hdfs, output, work } = context;
    const { passes, shipNode: isShipped } = this.#options;
    const archives = isShipped ? [await shipNode(hdfs, route.user, this.#stop.signal)] : [];
    const counters: Counters[] = [];
    try {
      await this.#claim(context);
      let input: PassInput = {
        ...firstInput,
        files: await withStandIns(hdfs, firstInput.files, work),
      };
      if (passes[0]?.job.source !== null) input = await emptyInput(hdfs, work);
      for (const [index, pass] of passes.entries()) {
        const isLast = index === passes.length - 1;
        const target = isLast ? output : `${work}/${passName(index)}`;
        const headers = await readHeaders(pass.job, input.files, (path, length) =>
          hdfs.open(path, { length }),
        );
        const job = this.#streamingJob(context, {
          pass,
          index,
          headers,
          output: target,
          files: input.files,
          archives,
        });
        this.#parts = pass.reduces === 0 ? countMaps(job, input.files) : pass.reduces;
        counters.push(await this.#runPass(context, { index, job, input }));
        if (!isLast) input = { files: await findInputs(hdfs, [target]), paths: [target] };
      }
      return counters;
    } catch (error) {
      if (this.#ownsOutput && !this.#mayRun()) await removeFailedOutput(hdfs, output);
      throw error;
    } finally {
      const hasWork =
        passes.length > 1 || passes[0]?.job.source !== null || firstInput.files.some(needsStandIn);
      if (hasWork && !this.#mayRun()) await removeQuietly(hdfs, work);
    }
  }

  /** Not for the `hadoop` command, which creates the directory itself and fails if it exists. */
  async #claim({ route, hdfs, output, work }: SubmitContext): Promise<void> {
    if (route.via === 'cli') return;
    await claimOutput(hdfs, output, `${work}-output`, route.configuration);
    this.#ownsOutput = true;
  }

  /** While a pass may be running, its files must not be deleted. */
  #mayRun(): boolean {
    return this.#running?.mayRun() ?? false;
  }

  async #runPass(
    { route, hdfs, hdfsOptions }: SubmitContext,
    { index, job, input }: { index: number; job: StreamingJob; input: PassInput },
  ): Promise<Counters> {
    const { onEvent, passes } = this.#options;
    onEvent({ kind: 'pass', job: job.name, index, total: passes.length });
    const unit = route.via === 'cli' ? 'percent' : 'tasks';
    const options: PassOptions = {
      job,
      hdfs,
      hdfsOptions,
      user: route.user,
      files: input.files,
      inputs: input.paths,
      events: {
        onSubmitted: (application) => onEvent({ kind: 'submitted', application }),
        onAccepted: (application) => {
          this.#applications.push(application);
          if (index === passes.length - 1) this.#ownsOutput = true;
          onEvent({ kind: 'accepted', application });
        },
        onTasks: (of, done, total) => onEvent({ kind: 'tasks', unit, of, done, total }),
      },
    };
    const application =
      route.via === 'http' && index > 0
        ? await retryWhileUnreachable(() => route.resourceManager.newApplication())
        : null;
    if (this.#stop.signal.aborted)
      throw new LispingError(
        'LISPING_E_INTERRUPTED',
        'Interrupted before the next pass was submitted',
      );
    this.#running =
      route.via === 'cli'
        ? runThroughCommand(route, options)
        : runOverHttp(route, application ?? route.application, options);
    const counters = await this.#awaitPass(route, this.#running);
    if (counters === null) {
      this.#warn('LISPING_W_NO_COUNTERS', NO_COUNTERS_NOTE);
      return {};
    }
    try {
      checkRecordsRead(counters);
    } catch (error) {
      await removeQuietly(hdfs, job.output); // it has _SUCCESS but is wrong
      throw error;
    }
    return jobCounters(counters);
  }

  /** Waits for a pass and returns its counters. If it fails, throws the diagnosed error. */
  async #awaitPass(route: Route, { counters }: RunningPass): Promise<PassCounters> {
    try {
      return await counters;
    } catch (error) {
      const application = this.#applications.at(-1);
      const isOfJob = isLispingError(error) && error.code === 'LISPING_E_HADOOP_JOB';
      if (!isOfJob || application === undefined) throw error;
      throw await diagnoseFailure({
        application,
        historyServer: historyServerAt(route.cluster.historyServer, route.user),
        resourceManager: route.via === 'http' ? route.resourceManager : null,
        original: error,
      });
    }
  }

  #streamingJob(
    { memory, route }: SubmitContext,
    { pass, index, headers, output, files, archives }: PassTarget,
  ): StreamingJob {
    const { bundle, parameters, queue, properties, shipNode: isShipped } = this.#options;
    // Split intermediate files as `lisping run` does, regardless of the cluster's block size.
    const defaultSplitBytes = index === 0 ? null : BLOCK_BYTES_DEFAULT;
    const requested = this.#options.splitBytes ?? defaultSplitBytes;
    const nodeWith = (heapMb: number): string[] => {
      return [isShipped ? SHIPPED_NODE : 'node', `--max-old-space-size=${heapMb}`];
    };
    const plan = planStreaming({
      ...pass,
      pass: index,
      compress: index === this.#options.passes.length - 1 ? this.#options.compress : undefined,
      hasCompressedInput: files.some(isCompressed),
      headers,
      parameters,
      files: this.#sideFiles.linkNames,
      environment: this.#taskEnvironment,
      node: { map: nodeWith(memory.nodeHeapMb.map), reduce: nodeWith(memory.nodeHeapMb.reduce) },
    });
    const splitBytes =
      route.via === 'cli' ? splitBytesForCommand(files, requested, plan.splittable) : requested;
    return {
      name: pass.job.name,
      mapper: plan.mapper,
      reducer: plan.reducer,
      properties: { ...properties, ...memory.properties, ...plan.properties },
      files: [
        { name: PROGRAM_NAME, bytes: buildProgram(bundle.code, plan.settings) },
        ...this.#sideFiles.files,
      ],
      links: this.#sideFiles.links,
      archives,
      queue,
      splitBytes: plan.splittable ? splitBytes : Number.MAX_SAFE_INTEGER,
      splittable: plan.splittable,
      output,
    };
  }
}

const NO_COUNTERS_NOTE =
  'The history server returned no counters, so Lisping could not verify that every record was read';

type Route = HttpRoute | CommandRoute;
type PassCounters = Awaited<RunningPass['counters']>;

/** The state shared by all passes. */
interface SubmitContext {
  readonly route: Route;
  readonly hdfs: Hdfs;
  readonly hdfsOptions: HdfsOptions;
  /** HDFS paths and patterns. */
  readonly inputs: readonly string[];
  /** An absolute HDFS path. */
  readonly output: string;
  /** A hidden sibling of the output that holds the intermediate output of the passes. */
  readonly work: string;
  readonly memory: TaskMemory;
}

interface PassTarget {
  readonly headers: Readonly<Record<string, string>>;
  readonly pass: Pass;
  readonly index: number;
  readonly output: string;
  readonly files: readonly InputFile[];
  readonly archives: readonly CacheEntry[];
}

/** The input of a pass. */
interface PassInput {
  readonly files: readonly InputFile[];
  readonly paths: readonly string[];
}

/** A job with a `source` still needs one map task, which Hadoop creates for an empty file. */
async function emptyInput(hdfs: Hdfs, directory: string): Promise<PassInput> {
  const path = `${directory}/source`;
  await hdfs.create(path, new Uint8Array(0));
  return { files: [{ path, size: 0 }], paths: [path] };
}
