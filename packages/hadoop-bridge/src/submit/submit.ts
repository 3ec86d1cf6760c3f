// Runs a program on Hadoop: chooses the route, runs all preflight checks before it writes anything,
// gives the program to the driver, and reads the output.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import type { PortableBundle } from '@lisping/bundle';
import { jobEnvironment } from '@lisping/bundle/environment';
import {
  createWarning,
  lacksDescription,
  LispingError,
  splitPathList,
  type PassOutline,
  type PassRef,
  type Warning,
  type WarningCode,
} from '@lisping/core';
import {
  allFilesOf,
  outputLayouts,
  reducesOf,
  resolveInputs,
  runPasses,
  validateInputs,
} from '@lisping/driver';
import type {
  InputArgument,
  Program,
  ResolvedInputs,
  RunProgress,
  RunSummary,
} from '@lisping/driver';
import {
  createWriteProbe,
  defaultAuthority,
  hdfsFileSystem,
  nameNodeUrls,
  temporaryPathIn,
  webHdfs,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/hdfs';
import {
  FileSystems,
  isS3,
  localFileSystem,
  OutputCommitter,
  overwriteModeOf,
  splitOrigin,
  type OverwriteOptions,
  type PartitionChanges,
} from '@lisping/io';
import type { S3FileSystem } from '@lisping/s3';
import type { HdfsSettings } from '../streaming/plan.ts';
import { WARNING_PREFIX } from '../streaming/reporter.ts';
import { allInOrder } from './all-in-order.ts';
import { CLUSTER, HadoopEngine } from './engine.ts';
import { toClusterPath, toClusterPaths, type PathContext } from './hdfs-location.ts';
import { isKerberized } from './http/application-token.ts';
import { createLauncher, type Launcher } from './launcher.ts';
import { taskMemory } from './memory.ts';
import { shipNode } from './node-archive.ts';
import { removeQuietly } from './output/directory.ts';
import { openHdfsOutput, openS3Output } from './output/job-output.ts';
import type { CommittedOutput, JobOutput, JobProgress, OpenOutput } from './output/job-output.ts';
import { findParts, readParts, type HdfsPart } from './output/parts.ts';
import { assertNoVariables, checkLists, checkOutput } from './preflight.ts';
import { assertNotReserved } from './reserved-properties.ts';
import {
  findRoute,
  type CommandRoute,
  type HttpRoute,
  type RouteOptions,
  type Via,
} from './route.ts';
import { assertRouteServesS3, lazyS3 } from './s3.ts';

/** Options of {@link submit}. */
export interface SubmitOptions extends Omit<RouteOptions, 'environment'>, OverwriteOptions {
  /** The job, or the passes of a pipeline. */
  readonly passes: readonly PassOutline[];
  /** Returns the program of these passes, which reads from `files`. */
  readonly connect: (files: FileSystems) => Program;
  /** The value of `--reduces`. */
  readonly reduces?: number | undefined;
  /** The bundle that contains all passes. */
  readonly bundle: PortableBundle;
  /** Paths or patterns in HDFS or S3, or comma-separated lists of them. Empty for a job with a `source`. */
  readonly inputs: readonly InputArgument[];
  /** Reads the subdirectories of input directories, to any depth. Default: false. */
  readonly recursive?: boolean;
  readonly output: string;
  /** Writes the parts as `part-00000.gz` and so on. */
  readonly compress?: 'gzip' | undefined;
  /** Null to split at the block boundaries of the input files. */
  readonly splitBytes: number | null;
  readonly parameters: Readonly<Record<string, string>>;
  /** The side files by name: local paths, or URLs in the cluster's HDFS or in S3. */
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
  /** Supplies HADOOP_CONF_DIR, HADOOP_HOME and PATH, and the settings of S3. Default: `process.env`. */
  readonly environment?: NodeJS.ProcessEnv;
}

/** A progress event of a submission. */
export type SubmitEvent =
  | { readonly kind: 'route'; readonly via: Via; readonly reason: string }
  | { readonly kind: 'pass'; readonly pass: PassRef; readonly total: number }
  /** The application is being sent to YARN, and may be running from now on. */
  | { readonly kind: 'submitted'; readonly application: string }
  | { readonly kind: 'accepted'; readonly application: string }
  | { readonly kind: 'progress'; readonly progress: RunProgress }
  | { readonly kind: 'note'; readonly text: string };

/** The result of a successful `submit()`. */
export interface SubmitResult extends Omit<RunSummary, 'inputRecords'> {
  /** The output directory, as given in the options. */
  readonly output: string;
  /** How the job was submitted. */
  readonly via: Via;
  /** One YARN application id per pass. */
  readonly applications: readonly string[];
  /** The number of records that were read from the input, or null if Hadoop returned no counters. */
  readonly inputRecords: number | null;
  /** The files of the output, in order. */
  readonly parts: readonly HdfsPart[];
  /** Present if the output has partitions, or if `overwritePartitions` is set. */
  readonly partitions?: PartitionChanges | undefined;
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
  /** Whether Hadoop commits the output, so that the client need not outlive the job. */
  commitsInPlace(): boolean;
}

/**
 * - `pending`: no pass has been accepted yet.
 * - `running`: a pass is running, or may be.
 * - `succeeded`: all passes succeeded, and the output is complete.
 * - `ended`: the latest pass has ended, but the job has not succeeded.
 */
type SubmissionState = 'pending' | 'running' | 'succeeded' | 'ended';

/**
 * Runs a job on a Hadoop cluster.
 *
 * If a preflight check fails, `result` rejects before anything is uploaded, with
 * LISPING_E_HDFS_EXISTS, LISPING_E_HDFS_MISSING, LISPING_E_HDFS_QUOTA, LISPING_E_YARN or similar.
 * If a task fails, it rejects with the task's own error, such as LISPING_E_JOB_THREW with the
 * source position and the record. Failing that, it rejects with an error derived from Hadoop's
 * diagnostics, or with LISPING_E_HADOOP_JOB.
 *
 * @example
 * const { parts } = await submit({ passes, connect, reduces: 4, bundle, inputs: ['/in'], output: '/out', ... }).result;
 */
export function submit(options: SubmitOptions): Submission {
  const submitter = new Submitter(options);
  return {
    result: submitter.run(),
    kill: () => submitter.kill(),
    detach: () => submitter.detach(),
    state: () => submitter.state(),
    commitsInPlace: () => submitter.commitsInPlace(),
  };
}

/** The cluster of a submission, and what it is to run. */
interface Context {
  readonly route: HttpRoute | CommandRoute;
  readonly launcher: Launcher;
  readonly hdfs: Hdfs;
  readonly fileSystems: FileSystems;
  readonly home: PathContext;
  readonly program: Program;
  /** An absolute HDFS path. For an output in S3, it is in a temporary directory. */
  readonly output: string;
  /** The bucket of an output in S3. */
  readonly bucket: S3FileSystem | null;
}

class Submitter {
  readonly #options: SubmitOptions;
  /** The warnings from before the first pass. */
  readonly #warnings: Warning[];
  readonly #stop = new AbortController();
  #hdfs: Hdfs | null = null;
  #fileSystems: FileSystems | null = null;
  #engine: HadoopEngine | null = null;
  #output: JobOutput | null = null;
  #hasSucceeded = false;
  #isOver = false;

  constructor(options: SubmitOptions) {
    this.#options = options;
    this.#warnings = [...options.bundle.warnings];
  }

  async run(): Promise<SubmitResult> {
    const { output, properties, environment = process.env } = this.#options;
    const stop = this.#stop.signal;
    assertNotReserved(properties);
    assertRouteServesS3(this.#options.via, this.#options);
    validateInputs(this.#options.passes, {
      command: 'submit',
      inputs: this.#options.inputs,
    });
    const fetch = await this.#openFetch();
    const finding = findRoute({ ...this.#options, environment, onWait: this.#onNote, stop });
    // Nothing has to be cleaned up yet, so a kill need not wait for a silent server or KDC.
    const killed = once(stop, 'abort').then(() => {
      throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted before the job was submitted');
    });
    const route = await Promise.race([finding, killed]);
    this.#options.onEvent({ kind: 'route', via: route.via, reason: route.reason });
    assertRouteServesS3(route.via, this.#options);
    if (route.warning !== null) this.#warn('LISPING_W_CLUSTER_MISMATCH', route.warning);
    try {
      const context = await this.#createContext(route);
      const opened = await this.#openOutput(context);
      const inputs = await this.#check(context);
      const { summary, parts, partitions } = await this.#runPasses(context, opened, inputs);
      this.#hasSucceeded = true;
      const { applications } = this.#engine!;
      const location = context.bucket === null ? CLUSTER + context.output : output;
      const isCounted = summary.warnings.every(({ code }) => code !== 'LISPING_W_NO_COUNTERS');
      return {
        ...summary,
        inputRecords: isCounted ? summary.inputRecords : null,
        warnings: summary.warnings.map((warning) => withLogs(warning, applications)),
        output,
        via: route.via,
        applications,
        parts: await readParts(context.fileSystems, parts, { output: location, fetch, stop }),
        ...(partitions && { partitions }),
      };
    } finally {
      await this.detach();
    }
  }

  async detach(): Promise<void> {
    this.#isOver = true;
    await Promise.all([this.#hdfs?.close(), this.#fileSystems?.close()]);
  }

  async kill(): Promise<void> {
    this.#stop.abort();
    if (!this.#hasSucceeded) await this.#engine?.running?.kill();
  }

  state(): SubmissionState {
    if (this.#hasSucceeded) return 'succeeded';
    if (this.#mayRun()) return 'running';
    return this.#engine?.applications[0] === undefined ? 'pending' : 'ended';
  }

  commitsInPlace(): boolean {
    return this.#output?.isInPlace ?? false;
  }

  /** While a pass may be running, its files must not be deleted. */
  #mayRun(): boolean {
    return this.#engine?.running?.mayRun() ?? false;
  }

  /** After one concurrent request has failed the submission, others may still be retrying. */
  readonly #onNote = (text: string): void => {
    if (!this.#isOver) this.#options.onEvent({ kind: 'note', text });
  };

  /** Also sends a note at once, because the warning may explain a failure. */
  #warn(code: WarningCode, text: string): void {
    this.#warnings.push(createWarning(code, text));
    this.#onNote(text);
  }

  /** Tries out the directory of `--fetch`, so that it does not fail after the job has run. */
  async #openFetch(): Promise<OutputCommitter | null> {
    const { fetch } = this.#options;
    if (fetch === null) return null;
    const committer = await OutputCommitter.open(localFileSystem, fetch, { mode: 'unsupported' });
    try {
      await committer.setupJob();
    } finally {
      await committer.abortJob();
    }
    return committer;
  }

  async #createContext(route: Context['route']): Promise<Context> {
    const { output: given, environment = process.env } = this.#options;
    const { user, nameNodes, cluster } = route;
    const home = { user, nameNodes, fileSystem: cluster.fileSystem };
    const output = isS3(given)
      ? `${temporaryPathIn(`${cluster.staging}/${user}`)}/uploads`
      : toClusterPath(given, home);
    const hdfsOptions = { ...this.#options.hdfs, nameNodes, user, onWait: this.#onNote };
    const hdfs = (this.#hdfs = webHdfs(hdfsOptions));
    const connectToS3 = lazyS3(environment, this.#onNote);
    const fileSystems = (this.#fileSystems = new FileSystems(async (origin) =>
      isS3(origin) ? await connectToS3(origin) : { ...hdfsFileSystem(hdfs), async close() {} },
    ));
    const bucket = isS3(given) ? await connectToS3(splitOrigin(given)[0]) : null;
    const launcher = createLauncher(route, { hdfs, hdfsOptions });
    return {
      route,
      launcher,
      hdfs,
      fileSystems,
      home,
      output,
      bucket,
      program: this.#options.connect(fileSystems),
    };
  }

  /** This comes before the inputs are resolved, since it may repair a table that the job also reads. */
  async #openOutput(context: Context): Promise<OpenOutput> {
    const { route, launcher, hdfs, fileSystems: files, output, bucket } = context;
    const options = {
      mode: overwriteModeOf(this.#options),
      nameNode: route.nameNodes.join(),
      onNotice: this.#onNote,
      signal: this.#stop.signal,
    };
    if (bucket !== null) {
      const location = this.#options.output;
      return await openS3Output({ bucket, files, location, receipts: output }, options);
    }
    const { configuration } = route;
    const launcherCreatesOutput = launcher.createsOutput;
    return await openHdfsOutput(
      { hdfs, files, path: output, configuration, launcherCreatesOutput },
      options,
    );
  }

  async #check({
    route,
    launcher,
    hdfs,
    fileSystems,
    home,
    program,
    output,
  }: Context): Promise<ResolvedInputs> {
    const { user, nameNodes } = route;
    const reduces = Math.max(...reducesOf(program.passes, this.#options.reduces));
    const staging = `${route.cluster.staging}/${user}`;
    const locate = (list: string): string =>
      splitPathList(list)
        .map((path) => (isS3(path) ? path : CLUSTER + toClusterPath(path, home)))
        .join();
    const outputLocation = isS3(this.#options.output) ? this.#options.output : CLUSTER + output;
    const probe = createWriteProbe({ ...this.#options.hdfs, nameNodes, user });
    try {
      await checkLists(
        hdfs,
        this.#options.inputs.filter((input) => typeof input === 'string'),
        home,
      );
      const [, inputs] = await allInOrder([
        checkOutput({ probe, output, staging, reduces }),
        resolveInputs(
          program.passes,
          { ...this.#options, command: 'submit', locate, outputLocation },
          fileSystems,
        ),
        launcher.check(this.#options.queue),
      ]);
      for (const { path } of [...inputs.files.values()].flat()) assertNoVariables('input', path);
      for (const { message } of inputs.warnings ?? []) this.#onNote(message);
      return inputs;
    } finally {
      probe.close();
    }
  }

  async #runPasses(
    context: Context,
    opened: OpenOutput,
    inputs: ResolvedInputs,
  ): Promise<CommittedOutput & { readonly summary: RunSummary }> {
    const { route, launcher, hdfs, fileSystems, home, program } = context;
    const { reduces, splitBytes, parameters, compress, strict = false, onEvent } = this.#options;
    const { environment: variables = process.env, recursive = false } = this.#options;
    const environment = jobEnvironment(this.#options.env, variables);
    const stop = this.#stop.signal;
    const node = this.#options.shipNode ? await shipNode(hdfs, route.user, stop) : null;
    const memory = taskMemory(route.configuration, launcher.memoryMax);
    const layouts = outputLayouts(program.passes);
    const output = (this.#output = await opened.setUp({ layouts, inputs: allFilesOf(inputs) }));
    const engine = (this.#engine = new HadoopEngine({
      ...this.#options,
      program,
      launcher,
      hdfs,
      fileSystems,
      patterns: patternsOf(inputs, home),
      recursive,
      output: output.directory,
      s3Output: output.s3Output,
      marksSuccess: output.isInPlace,
      work: output.work,
      compress,
      memory,
      node,
      taskHdfs: taskHdfsOf(route, variables),
      stop,
      onPass: ({ name, index, pass = { name, index } }) =>
        onEvent({ kind: 'pass', pass, total: program.passes.length }),
      onSubmitted: (application) => onEvent({ kind: 'submitted', application }),
      onAccepted: (application) => onEvent({ kind: 'accepted', application }),
      onTrackingUrl: (url) => this.#onNote(`Tracking URL: ${url}`),
      onNote: this.#onNote,
    }));
    const onProgress = (progress: RunProgress): void => onEvent({ kind: 'progress', progress });
    const request = {
      inputs,
      reduces,
      splitBytes,
      parameters,
      environment,
      strict,
      warnings: this.#warnings,
      onProgress,
    };
    try {
      const { summary } = await runPasses(program, request, engine);
      // Hadoop has committed an output in place, and a later failure must not remove it.
      this.#hasSucceeded = output.isInPlace;
      const { outputs } = engine;
      const parts = await findParts(fileSystems, CLUSTER + output.directory, outputs, compress);
      return { summary, ...(await output.commit(parts)) };
    } catch (error) {
      if (!this.#mayRun() && !this.#hasSucceeded) await output.abort(progressOf(engine, program));
      throw error;
    } finally {
      if (engine.usesWork && !this.#mayRun()) await removeQuietly(hdfs, output.work);
    }
  }
}

function progressOf({ outputs, applications }: HadoopEngine, { passes }: Program): JobProgress {
  if (outputs.length > 0) return 'succeeded';
  return applications.length === passes.length ? 'accepted' : 'not accepted';
}

/** Returns the absolute paths and patterns of each input in HDFS. */
function patternsOf({ bound }: ResolvedInputs, home: PathContext): Map<string, string[]> {
  const paths = [...bound].map(
    ([name, given]) =>
      [
        name,
        toClusterPaths(
          given
            .filter((path) => typeof path === 'string')
            .flatMap(splitPathList)
            .filter((path) => !isS3(path)),
          home,
        ),
      ] as const,
  );
  return new Map(paths);
}

/** Prefers the cluster's own addresses, since those of the client may be of a gateway or a tunnel. */
function taskHdfsOf(
  { configuration, nameNodes: given, user }: Context['route'],
  environment: NodeJS.ProcessEnv,
): HdfsSettings {
  const configured = nameNodeUrls(configuration, null);
  const nameNodes = configured.length > 0 ? configured : given;
  const certificates = environment['NODE_EXTRA_CA_CERTS'] ?? '';
  const needsCa =
    nameNodes.some((url) => /^(https|swebhdfs):/.test(url)) && existsSync(certificates);
  return {
    nameNodes,
    user,
    authority: isKerberized(configuration, given[0]!)
      ? (defaultAuthority(configuration) ?? '')
      : null,
    ca: needsCa ? readFileSync(certificates, 'utf8') : null,
  };
}

/** A warning whose description did not fit into Hadoop's counters is in the logs of its pass. */
function withLogs(warning: Warning, applications: readonly string[]): Warning {
  if (!lacksDescription(warning)) return warning;
  const command = `yarn logs -applicationId ${applications[warning.pass?.index ?? 0]} | grep ${WARNING_PREFIX}`;
  return { ...warning, hint: `${warning.hint} For the locations, run \`${command}\`.` };
}
