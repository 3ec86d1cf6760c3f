// Hadoop as an engine: it runs each planned pass as one Streaming job.
import {
  compressionOf,
  createWarning,
  isLispingError,
  LispingError,
  passName,
} from '@lisping/core';
import {
  escapeName,
  findFiles,
  inParallel,
  isS3,
  splitOrigin,
  type FileSystems,
} from '@lisping/io';
import type { PortableBundle } from '@lisping/bundle';
import { dataBytesOf } from '@lisping/bundle/load-passes';
import {
  emptyFileOf,
  isSource,
  type Engine,
  type OnProgress,
  type PassPlan,
  type PassResult,
  type Program,
} from '@lisping/driver';
import { parentOf, type Hdfs } from '@lisping/hdfs';
import { bundleHdfsAccess } from '../streaming/bundle.ts';
import { encodeManifest } from '../streaming/manifest.ts';
import {
  HDFS_ACCESS_NAME,
  planStreaming,
  PROGRAM_NAME,
  type HdfsSettings,
} from '../streaming/plan.ts';
import { buildProgram } from '../streaming/program.ts';
import { inputModeOf, type InputMode } from '../streaming/wire-format.ts';
import { diagnoseFailure } from './diagnose/diagnose.ts';
import { readHeaders } from './headers.ts';
import type { Properties } from './http/job-xml.ts';
import type { Launcher, RunningPass } from './launcher.ts';
import type { TaskMemory } from './memory.ts';
import { SHIPPED_NODE } from './node-archive.ts';
import { checkRecordsRead, jobCounters } from './output/counters.ts';
import { removeQuietly } from './output/directory.ts';
import { assertPartCount, type WrittenOutput } from './output/parts.ts';
import { prepareSideFiles } from './side-files.ts';
import type { CacheEntry, StreamingInput, StreamingJob } from './streaming-job.ts';

/** The origin of the cluster's files in a plan. */
export const CLUSTER = 'hdfs://';

const CONCURRENCY = 8;
const NO_COUNTERS_NOTE =
  'The history server returned no counters, so Lisping could not verify that every record was read';

export interface EngineOptions {
  readonly program: Program;
  readonly bundle: PortableBundle;
  readonly launcher: Launcher;
  readonly hdfs: Hdfs;
  readonly fileSystems: FileSystems;
  /** The absolute paths and patterns of each input of the program. */
  readonly patterns: ReadonlyMap<string, readonly string[]>;
  readonly recursive: boolean;
  /** The directory that the last passes write to. */
  readonly output: string;
  /** The output directory, if it is in S3. `output` then gets the pending upload of each file. */
  readonly s3Output: string | undefined;
  /** Hadoop writes `_SUCCESS` there. */
  readonly marksSuccess: boolean;
  /** A hidden directory for intermediate output, which need not exist. */
  readonly work: string;
  readonly compress: 'gzip' | undefined;
  readonly queue: string | null;
  readonly properties: Properties;
  readonly memory: TaskMemory;
  /** The archive with Node, if it is shipped. */
  readonly node: CacheEntry | null;
  readonly taskHdfs: HdfsSettings;
  readonly stop: AbortSignal;
  readonly onPass: (plan: PassPlan) => void;
  readonly onSubmitted: (application: string) => void;
  readonly onAccepted: (application: string) => void;
  readonly onTrackingUrl: (url: string) => void;
  readonly onNote: (text: string) => void;
}

export class HadoopEngine implements Engine {
  /** The applications that YARN has accepted, in the order of the passes. */
  readonly applications: string[] = [];
  /** What the passes that have succeeded have written to the output. */
  readonly outputs: WrittenOutput[] = [];
  /** The directory `work` may exist. */
  usesWork = false;
  /** YARN has accepted a pass that writes to the output. */
  hasAcceptedOutput = false;
  readonly taskMemoryBytes: number;
  /** The latest pass. */
  running: RunningPass | null = null;
  readonly #options: EngineOptions;

  constructor(options: EngineOptions) {
    this.#options = options;
    const { map, reduce } = options.memory.nodeHeapMb;
    this.taskMemoryBytes = dataBytesOf(Math.min(map, reduce) * 2 ** 20);
  }

  async runPass(plan: PassPlan, onProgress: OnProgress): Promise<PassResult> {
    const { program, launcher, hdfs, fileSystems, output, work, stop } = this.#options;
    const { onPass, onSubmitted, onAccepted, onTrackingUrl, onNote } = this.#options;
    const { index, step, directory, writesArchives } = plan;
    onPass(plan);
    const target =
      directory === null
        ? this.#reserveWorkPath(passName(step))
        : [output, directory].filter(Boolean).join('/');
    const start = await launcher.prepare(await this.#streamingJob(plan, target), {
      onSubmitted,
      onTrackingUrl,
      onAccepted: (application) => {
        this.applications.push(application);
        this.hasAcceptedOutput ||= directory !== null;
        onAccepted(application);
      },
      onProgress,
    });
    if (stop.aborted)
      throw new LispingError(
        'LISPING_E_INTERRUPTED',
        'Interrupted before the next pass was submitted',
      );
    this.running = start();
    const counters = await this.running.counters.catch((error: unknown) => this.#diagnose(error));
    const count = plan.reduces === 0 ? plan.splits.length : plan.reduces;
    if (directory !== null)
      this.outputs.push({
        directory,
        count: writesArchives ? null : count,
        emptyFile: emptyFileOf(plan, directory),
        format:
          plan.fileFormat.kind === 'text'
            ? plan.fileFormat
            : {
                kind: 'binary',
                countRecords: (file) => program.countRecords({ pass: index, file }),
              },
      });
    if (counters === null) onNote(NO_COUNTERS_NOTE);
    else checkRecordsRead(counters);
    const files =
      directory === null ? await findFiles(fileSystems, CLUSTER + escapeName(target)) : [];
    if (directory === null) assertPartCount(target, files.length, count);
    return {
      parts: files.map((file) => ({ file })),
      counters: jobCounters(counters ?? []),
      isPartial: counters === null,
      warnings: counters === null ? [createWarning('LISPING_W_NO_COUNTERS', NO_COUNTERS_NOTE)] : [],
      discard: () => removeQuietly(hdfs, `${work}/${passName(step)}`),
    };
  }

  /** Returns a path in `work`, and notes that the directory must be removed. */
  #reserveWorkPath(name: string): string {
    this.usesWork = true;
    return `${this.#options.work}/${name}`;
  }

  async #diagnose(error: unknown): Promise<never> {
    const application = this.applications.at(-1);
    const isOfJob = isLispingError(error) && error.code === 'LISPING_E_HADOOP_JOB';
    if (!isOfJob || application === undefined) throw error;
    const { historyServer, resourceManager } = this.#options.launcher;
    throw await diagnoseFailure({ application, historyServer, resourceManager, original: error });
  }

  async #streamingJob(plan: PassPlan, output: string): Promise<StreamingJob> {
    const { program, bundle, launcher, hdfs, fileSystems, memory, node, queue } = this.#options;
    const { index, name, reduces, parameters, environment, directory, writesArchives } = plan;
    const input = await this.#inputOf(plan);
    const { manifest, files } = input;
    const sideFiles = await prepareSideFiles(fileSystems, plan.sideFiles);
    const nodeWith = (heapMb: number): string[] => [
      node === null ? 'node' : SHIPPED_NODE,
      `--max-old-space-size=${heapMb}`,
    ];
    const s3Root = directory === null ? undefined : this.#options.s3Output;
    const s3Output = s3Root && [s3Root, directory].filter(Boolean).join('/');
    const inS3 = [s3Output ?? '', ...plan.files.map(({ location }) => location)].filter(isS3);
    // Hadoop names a part after its own number for the task.
    const writesFiles =
      writesArchives ||
      s3Output !== undefined ||
      (manifest !== null && reduces === 0 && !launcher.keepsTaskOrder);
    const usesHdfs = manifest !== null || writesFiles;
    const read = (path: string, length: number): AsyncIterable<Uint8Array> =>
      hdfs.open(path, { length });
    const streaming = planStreaming({
      outline: plan,
      reduces,
      pass: index,
      compress: directory === null ? undefined : this.#options.compress,
      input: manifest === null ? modeOf(plan) : 'manifest',
      headers: manifest === null ? await readHeaders(program, plan, files, read) : {},
      aliases: Object.fromEntries(
        (manifest === null ? plan.files : []).flatMap(({ path, basePath, input: number }, at) =>
          path === files[at]!.path && basePath === undefined && number === 0
            ? []
            : [[files[at]!.path, { path, ...(basePath && { basePath }), input: number }]],
        ),
      ),
      parameters,
      files: sideFiles.linkNames,
      environment,
      node: { map: nodeWith(memory.nodeHeapMb.map), reduce: nodeWith(memory.nodeHeapMb.reduce) },
      writesFiles,
      s3Output,
      ...(usesHdfs && { hdfs: this.#options.taskHdfs }),
    });
    const marksSuccess = directory === null || this.#options.marksSuccess;
    return {
      ...streaming,
      name,
      properties: {
        ...this.#options.properties,
        ...memory.properties,
        ...streaming.properties,
        ...(!marksSuccess && { 'mapreduce.fileoutputcommitter.marksuccessfuljobs': 'false' }),
      },
      files: [
        { name: PROGRAM_NAME, bytes: buildProgram(bundle.code, streaming.settings) },
        ...(usesHdfs ? [{ name: HDFS_ACCESS_NAME, bytes: await bundleHdfsAccess() }] : []),
        ...sideFiles.files,
      ],
      links: sideFiles.links,
      archives: node === null ? [] : [node],
      queue,
      s3Credentials: (await fileSystems.delegate(inS3)) ?? undefined,
      input,
      output,
    };
  }

  /** Lets Hadoop read the input if one of its modes serves all of it, and else writes a manifest. */
  async #inputOf(plan: PassPlan): Promise<StreamingInput> {
    const { launcher, hdfs, patterns } = this.#options;
    const { step, splits, splitBytes } = plan;
    const mode = modeOf(plan);
    const files = plan.files.map((file) => ({
      ...file,
      path: isS3(file.location) ? file.location : splitOrigin(file.location)[1],
    }));
    const paths = plan.inputs.flatMap(({ origin, isActive }, number) => {
      if (!isActive) return [];
      if (origin?.input !== undefined) return patterns.get(origin.input)!;
      const part = files.find(({ input }) => input === number);
      return origin === null || part === undefined ? [] : [escapeName(parentOf(part.path))];
    });
    const recursive =
      this.#options.recursive ||
      plan.inputs.some(({ origin, hasPartitions }) => hasPartitions && origin?.input !== undefined);
    const input = {
      files,
      splits,
      splitBytes,
      splittable: mode === 'numbered-lines',
      paths,
      recursive,
      manifest: null,
    };
    // A mapper tells its input by the path of its file.
    const fileOfPath = new Map(files.map((file) => [file.path, file]));
    const isAmbiguous = files.some(({ path, basePath, input: number }) => {
      const other = fileOfPath.get(path);
      return other?.input !== number || other.basePath !== basePath;
    });
    if (mode !== 'manifest' && !isAmbiguous && !files.some(({ path }) => isS3(path))) {
      // Hadoop needs a file to create the task of a `source`, and rejects an empty compressed one.
      const standIns: string[] = [];
      const readable = files.map((file, at) => {
        if (!isSource(file) && (file.size > 0 || compressionOf(file.path) === null)) return file;
        standIns.push(this.#reserveWorkPath(`empty-${step}-${at}`));
        return { ...file, path: standIns.at(-1)! };
      });
      const direct = { ...input, files: readable, paths: standIns.length === 0 ? paths : null };
      if (await launcher.computesSplits(direct)) {
        await inParallel(CONCURRENCY, standIns, (path) => hdfs.create(path, new Uint8Array(0)));
        return direct;
      }
    }
    const lines = splits.map(({ file, ...split }, task) => ({
      task,
      file: plan.files[file]!,
      split,
    }));
    const { bytes, offsets } = encodeManifest(lines);
    const { path } = await hdfs.create(this.#reserveWorkPath(`manifest-${step}`), bytes);
    return { ...input, manifest: { path, offsets } };
  }
}

function modeOf({ inputs, files }: PassPlan): InputMode {
  const hasCompressed = files.some(({ path }) => compressionOf(path) !== null);
  return inputModeOf({ inputs: inputs.filter(({ isActive }) => isActive) }, hasCompressed);
}
