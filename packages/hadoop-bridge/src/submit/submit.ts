// Runs a program on Hadoop: chooses the route, runs all preflight checks before it writes anything,
// gives the program to the driver, and reads the output.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { jobEnvironment } from '@lisping/bundle/environment';
import { dataBytesOf } from '@lisping/bundle/compile-export';
import {
  createWarning,
  isLispingError,
  LispingError,
  splitPathList,
  type ErrorCode,
  type Warning,
  type WarningCode,
} from '@lisping/core';
import {
  outputLayouts,
  runPasses,
  stepsMax,
  type PassSummary,
  type ResolvedInputs,
  type RunProgress,
  type RunRequest,
  type RunSummary,
} from '@lisping/driver';
import {
  createWorkspace,
  defaultAuthority,
  hdfsFileSystem,
  localConfiguration,
  nameNodeUrls,
  temporaryPathIn,
  webHdfs,
  type Hdfs,
} from '@lisping/hdfs';
import {
  FileSystems,
  isS3,
  keepsPartitions,
  overwriteRulesOf,
  splitOrigin,
  type PartitionChanges,
} from '@lisping/io';
import type { HdfsSettings } from '../streaming/plan.ts';
import { WARNING_PREFIX } from '../streaming/reporter.ts';
import { ClientPasses } from './client-passes.ts';
import type { Context } from './context.ts';
import { CLUSTER, HadoopEngine, type EngineOptions } from './engine.ts';
import { toClusterPath, toClusterPaths, type PathContext } from './hdfs-location.ts';
import { isKerberized } from './http/application-token.ts';
import { createLauncher } from './launcher.ts';
import { mapOutputCompression } from './map-output-compression.ts';
import { taskMemory, type TaskMemory } from './memory.ts';
import { shipNode } from './node-archive.ts';
import type { SubmitOptions } from './options.ts';
import { permissionFromUmask, removeQuietly } from './output/directory.ts';
import { openHdfsOutput } from './output/hdfs-output.ts';
import type { CommittedOutput, JobOutput, OpenOutput } from './output/job-output.ts';
import { findParts, readParts, type HdfsPart } from './output/parts.ts';
import { openS3Output } from './output/uploaded.ts';
import { checkCluster, checkOptions, openFetch } from './preflight.ts';
import { identityOf } from './resume/identity.ts';
import { createRun, findRun, resumeHint, type ResumeCommands } from './resume/open-run.ts';
import type { RunLog } from './resume/run-log.ts';
import { findRoute, type Via } from './route.ts';
import { assertRouteServesS3, lazyS3 } from './s3.ts';
import {
  SubmissionEngine,
  type PassPlace,
  type SubmissionEngineOptions,
} from './submission-engine.ts';

/** A run that fails with one of these would fail again, or be refused, if it were resumed. */
const FINAL_ERRORS: readonly ErrorCode[] = [
  'LISPING_E_STRICT',
  'LISPING_E_ITERATIONS',
  'LISPING_E_INPUT_CHANGED',
  'LISPING_E_OTHER_PARTITION',
  'LISPING_E_TABLE_MISMATCH',
];

const KEPT_NOTE =
  'The finished passes were kept. If you change the program or its input, delete them and start again.';

/** One pass of a finished submission. */
export interface SubmittedPass extends PassSummary, PassPlace {}

/** The result of a successful `submit()`. */
export interface SubmitResult extends Omit<RunSummary, 'inputRecords' | 'passes'> {
  /** The output directory, as given in the options. */
  readonly output: string;
  /** How the job was submitted. */
  readonly via: Via;
  /** The passes, in the order in which they ran. A single job is one pass, and a loop repeats its passes. */
  readonly passes: readonly SubmittedPass[];
  /** The application ids of the passes that ran on YARN. */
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
  /** Says how to resume the run and how to delete its data. Null if it has no data to keep. */
  resumeHint(): string | null;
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
 * const { parts } = await submit({ outline, connect, settings, bundle, inputs: ['/in'], output: '/out', ... }).result;
 */
export function submit(options: SubmitOptions): Submission {
  const submitter = new Submitter(options);
  return {
    result: submitter.run(),
    kill: () => submitter.kill(),
    detach: () => submitter.detach(),
    state: () => submitter.state(),
    commitsInPlace: () => submitter.commitsInPlace(),
    resumeHint: () => submitter.resumeHint(),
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
  /** The directory of the run, until it is deleted or left to another client. */
  #run: { readonly log: RunLog; readonly commands: ResumeCommands } | null = null;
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
      const opened = await this.#openOutput(context).catch((error: unknown) => {
        throw this.#options.resume === true ? withSinglePassHint(error) : error;
      });
      const inputs = await checkCluster(context, this.#options, {
        onNotice: this.#onNote,
        signal: stop,
      });
      for (const { message } of inputs.warnings ?? []) this.#onNote(message);
      const { summary, passes, parts, partitions } = await this.#runPasses(context, opened, inputs);
      this.#hasSucceeded = true;
      const location = context.bucket === null ? CLUSTER + context.output : output;
      const isCounted = summary.warnings.every(({ code }) => code !== 'LISPING_W_NO_COUNTERS');
      return {
        ...summary,
        passes,
        inputRecords: isCounted ? summary.inputRecords : null,
        warnings: summary.warnings.map((warning) => withLogs(warning, passes)),
        output,
        via: route.via,
        applications: applicationsOf(passes),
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

  resumeHint(): string | null {
    if (this.#run === null || this.#hasSucceeded) return null;
    const { log, commands } = this.#run;
    const hasData = this.#mayRun() || log.isResumed || log.finishedCount > 0;
    return hasData && !log.isPublishing ? resumeHint(log, commands) : null;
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
      ? temporaryPathIn(`${cluster.staging}/${user}`)
      : toClusterPath(given, home);
    const hdfsOptions = { ...this.#options.hdfs, nameNodes, user, onWait: this.#onNote };
    const hdfs = (this.#hdfs = webHdfs(hdfsOptions));
    const connectToS3 = lazyS3(environment, this.#onNote);
    const fileSystems = (this.#fileSystems = new FileSystems(async (origin) =>
      isS3(origin) ? await connectToS3(origin) : { ...hdfsFileSystem(hdfs), async close() {} },
    ));
    const bucket = isS3(given) ? await connectToS3(splitOrigin(given)[0]) : null;
    const launcher = createLauncher(route, { hdfs, hdfsOptions });
    const permission = permissionFromUmask(route.configuration.get('fs.permissions.umask-mode'));
    return {
      route,
      launcher,
      hdfs,
      fileSystems,
      createDirectory: (location) => hdfs.mkdirs(splitOrigin(location)[1], permission),
      createWorkspace: async (near, name) =>
        CLUSTER + (await createWorkspace(hdfs, splitOrigin(near)[1], name, permission)),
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
      ...overwriteRulesOf(this.#options),
      compress: this.#options.compress,
      nameNode: route.nameNodes.join(),
      onNotice: this.#onNote,
      signal: this.#stop.signal,
    };
    if (bucket !== null) {
      const location = this.#options.output;
      return await openS3Output({ bucket, files, location, runsNear: CLUSTER + output }, options);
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
  ): Promise<Finished> {
    const { route, launcher, hdfs, fileSystems, program } = context;
    const { settings, compress, onEvent } = this.#options;
    const { environment: variables = process.env } = this.#options;
    const environment = jobEnvironment(settings.env, variables);
    const node = this.#options.shipNode
      ? await shipNode(hdfs, route.user, this.#stop.signal)
      : null;
    const memory = taskMemory(route.configuration, launcher.memoryMax);
    const onProgress = (progress: RunProgress): void => onEvent({ kind: 'progress', progress });
    const request = {
      inputs,
      settings,
      environment,
      warnings: this.#warnings,
      onWarning: ({ message, hint }: Warning) => this.#onNote(`${message}. ${hint}`),
      onProgress,
    };
    try {
      const output = (this.#output = await this.#setUpOutput(context, opened, request, memory));
      const engine = this.#createEngine(context, { output, inputs, memory, node });
      const { summary } = await runPasses(program, request, engine);
      // Hadoop has committed an output in place, and a later failure must not remove it.
      this.#hasSucceeded = output.isInPlace;
      const { outputs, places } = engine;
      const passes = summary.passes.map((pass, step) => ({ ...pass, ...places[step]! }));
      const parts = await findParts(
        fileSystems,
        CLUSTER + output.directory,
        outputs,
        compress,
        output.namingOf,
      );
      return { summary, passes, ...(await output.commit(parts)) };
    } catch (error) {
      throw await this.#keepOrAbort(error);
    } finally {
      const [output, engine] = [this.#output, this.#engine];
      if (output?.isInPlace && engine?.usesWork && !this.#mayRun())
        await removeQuietly(hdfs, output.work);
    }
  }

  /** Resumes or creates the directory of the run, unless Hadoop can commit its only pass in place. */
  async #setUpOutput(
    context: Context,
    opened: OpenOutput,
    { inputs, settings }: RunRequest,
    memory: TaskMemory,
  ): Promise<JobOutput> {
    const { route, fileSystems, program, output, bucket } = context;
    const { bundle, compress, resume = false, resumeCommand } = this.#options;
    const isShared = keepsPartitions(overwriteRulesOf(this.#options).mode);
    const flags = {
      '--compress': compress,
      '--overwrite-partitions': isShared && String(this.#options.overwritePartitions),
    };
    const request = {
      files: fileSystems,
      createWorkspace: context.createWorkspace,
      output: bucket === null ? CLUSTER + output : this.#options.output,
      near: opened.runsNear,
      isShared,
      identity: identityOf({ program: bundle.hash, settings, flags, inputs }),
      taskMemoryBytes: dataBytesOfTask(memory),
      resume,
      resumeCommand,
      nameNode: route.nameNodes.join(),
      onNote: this.#onNote,
    };
    const layouts = outputLayouts(program.passes);
    const resumed = await findRun(request);
    const isSinglePass = resumed === null && stepsMax(program.passes) === 1;
    const inPlace = isSinglePass ? await opened.setUpInPlace(layouts) : null;
    if (inPlace !== null) return inPlace;
    const log = resumed ?? (await createRun(request));
    this.#run = { log, commands: request };
    return await opened.setUp({ layouts, input: inputs.asRunInput }, log);
  }

  #createEngine(context: Context, { output, inputs, memory, node }: EngineSetup): SubmissionEngine {
    const { route, launcher, hdfs, fileSystems, home, program } = context;
    const { compress, onEvent, environment = process.env } = this.#options;
    this.#engine = new HadoopEngine({
      ...this.#options,
      program,
      launcher,
      hdfs,
      fileSystems,
      patterns: patternsOf(inputs, home),
      s3Output: output.s3Output,
      marksSuccess: output.isInPlace,
      work: output.work,
      compress,
      namingOf: output.namingOf,
      properties: {
        ...mapOutputCompression([localConfiguration(environment), route.configuration]),
        ...this.#options.properties,
      },
      memory,
      node,
      taskHdfs: taskHdfsOf(route, environment),
      stop: this.#stop.signal,
      onSubmitted: (application) => onEvent({ kind: 'submitted', application }),
      onAccepted: (application) => onEvent({ kind: 'accepted', application }),
      onAdopted: (application) => onEvent({ kind: 'adopted', application }),
      onTrackingUrl: (url) => this.#onNote(`Tracking URL: ${url}`),
      onNote: this.#onNote,
    });
    return new SubmissionEngine({
      program,
      files: fileSystems,
      yarn: this.#engine,
      client: this.#createClient(context, output, memory),
      log: this.#run?.log ?? null,
      output: CLUSTER + output.directory,
      work: CLUSTER + output.work,
      taskMemoryBytes: dataBytesOfTask(memory),
      onPass: ({ name, index, pass = { name, index } }, ranOn) =>
        onEvent({ kind: 'pass', pass, total: program.passes.length, ranOn }),
      onNote: this.#onNote,
    });
  }

  #createClient(
    { fileSystems, createDirectory, bucket }: Context,
    { s3Output, isInPlace, namingOf }: JobOutput,
    memory: TaskMemory,
  ): SubmissionEngineOptions['client'] {
    const { local, compress } = this.#options;
    if (local === undefined || isInPlace) return null;
    const stop = this.#stop.signal;
    const memoryBytes = dataBytesOfTask(memory);
    const runner = new ClientPasses({
      engine: local.engine({ memoryBytes, signal: stop, onNotice: this.#onNote }),
      files: fileSystems,
      createDirectory,
      compress,
      namingOf,
      s3: bucket === null || s3Output === undefined ? null : { bucket, directory: s3Output },
      stop,
    });
    return { runner, localBytes: local.bytes };
  }

  /** Keeps the data of a failed run if that saves work, and else deletes it. Returns the error to report. */
  async #keepOrAbort(error: unknown): Promise<unknown> {
    const log = this.#run?.log;
    if (log !== undefined && (await log.ownership()) === 'lost') {
      this.#run = null;
      return error;
    }
    const hint = this.#isWorthResuming(error) ? this.resumeHint() : null;
    if (hint !== null) {
      if (!isLispingError(error)) return error;
      const isOfProgram = error.exit === 1;
      const lines = [error.hint, ...(isOfProgram ? [KEPT_NOTE] : []), hint];
      return error.replacing({ hint: lines.join('\n') });
    }
    if (this.#mayRun() || this.#hasSucceeded) return error;
    this.#run = null;
    if (this.#output === null) await log?.delete();
    else await this.#output.abort(this.#engine?.progress ?? 'not accepted');
    return error;
  }

  #isWorthResuming(error: unknown): boolean {
    if (this.#mayRun()) return true;
    // A resumed run may fail at once, as under a new `strict`, before it has adopted its application.
    if (this.#run?.log.isResumed === true) return true;
    return !isLispingError(error) || !FINAL_ERRORS.includes(error.code);
  }
}

interface EngineSetup extends Pick<EngineOptions, 'memory' | 'node'> {
  readonly output: JobOutput;
  readonly inputs: ResolvedInputs;
}

interface Finished extends CommittedOutput {
  readonly summary: RunSummary;
  readonly passes: readonly SubmittedPass[];
}

/** A run that keeps data creates its output only when it commits. */
function withSinglePassHint(error: unknown): unknown {
  if (!isLispingError(error) || error.code !== 'LISPING_E_HDFS_EXISTS') return error;
  const cause =
    'There is nothing to resume if the run has succeeded, or has a single pass: Hadoop finishes that without a client, and then writes _SUCCESS.';
  return error.replacing({ hint: `${cause} ${error.hint}` });
}

function dataBytesOfTask({ nodeHeapMb: { map, reduce } }: TaskMemory): number {
  return dataBytesOf(Math.min(map, reduce) * 2 ** 20);
}

function applicationsOf(passes: readonly SubmittedPass[]): string[] {
  return passes.flatMap(({ application }) => application ?? []);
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
function withLogs(warning: Warning, passes: readonly SubmittedPass[]): Warning {
  // A join shares its name with its trial.
  const ofPass = passes.filter(
    ({ index, round, trial }) =>
      index === (warning.pass?.index ?? 0) &&
      round === warning.pass?.round &&
      trial !== 'abandoned',
  );
  const commands = applicationsOf(ofPass).map(
    (application) => `\`yarn logs -applicationId ${application} | grep ${WARNING_PREFIX}\``,
  );
  if (!warning.isSummary || commands.length === 0) return warning;
  return { ...warning, hint: `${warning.hint} For the locations, run ${commands.join(' and ')}.` };
}
