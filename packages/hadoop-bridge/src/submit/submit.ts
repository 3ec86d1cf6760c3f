// Runs a program on Hadoop: chooses the route, runs all preflight checks before it writes anything,
// gives the program to the driver, and reads the output.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { jobEnvironment } from '@lisping/bundle/environment';
import {
  createWarning,
  lacksDescription,
  LispingError,
  splitPathList,
  type Warning,
  type WarningCode,
} from '@lisping/core';
import {
  allFilesOf,
  outputLayouts,
  runPasses,
  type ResolvedInputs,
  type RunProgress,
  type RunSummary,
} from '@lisping/driver';
import {
  defaultAuthority,
  hdfsFileSystem,
  nameNodeUrls,
  temporaryPathIn,
  webHdfs,
  type Hdfs,
} from '@lisping/hdfs';
import {
  FileSystems,
  isS3,
  overwriteModeOf,
  splitOrigin,
  type PartitionChanges,
} from '@lisping/io';
import type { HdfsSettings } from '../streaming/plan.ts';
import { WARNING_PREFIX } from '../streaming/reporter.ts';
import type { Context } from './context.ts';
import { CLUSTER, HadoopEngine } from './engine.ts';
import { toClusterPath, toClusterPaths, type PathContext } from './hdfs-location.ts';
import { isKerberized } from './http/application-token.ts';
import { createLauncher } from './launcher.ts';
import { taskMemory } from './memory.ts';
import { shipNode } from './node-archive.ts';
import type { SubmitOptions } from './options.ts';
import { removeQuietly } from './output/directory.ts';
import { openHdfsOutput } from './output/hdfs-output.ts';
import type { CommittedOutput, JobOutput, JobProgress, OpenOutput } from './output/job-output.ts';
import { findParts, readParts, type HdfsPart } from './output/parts.ts';
import { openS3Output } from './output/uploaded.ts';
import { checkCluster, checkOptions, openFetch } from './preflight.ts';
import { findRoute, type Via } from './route.ts';
import { assertRouteServesS3, lazyS3 } from './s3.ts';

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
    const { output, environment = process.env } = this.#options;
    const stop = this.#stop.signal;
    checkOptions(this.#options);
    const fetch = await openFetch(this.#options.fetch);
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
      const inputs = await checkCluster(context, this.#options);
      for (const { message } of inputs.warnings ?? []) this.#onNote(message);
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
    const setup = { layouts, inputs: allFilesOf(inputs), skipped: inputs.skipped };
    const output = (this.#output = await opened.setUp(setup));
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
      if (!this.#mayRun() && !this.#hasSucceeded) await output.abort(progressOf(engine));
      throw error;
    } finally {
      if (engine.usesWork && !this.#mayRun()) await removeQuietly(hdfs, output.work);
    }
  }
}

function progressOf({ outputs, hasAcceptedOutput }: HadoopEngine): JobProgress {
  if (outputs.length > 0) return 'succeeded';
  return hasAcceptedOutput ? 'accepted' : 'not accepted';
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
