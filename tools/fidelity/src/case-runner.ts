// Runs one job and input three ways, and collects the parts and counters of each: on the local
// engine, in a simulated cluster with faults, and on Hadoop Streaming.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { evaluateJob } from '@lisping/runtime/bundle';
import { programOf, resolveSettings, withSettings } from '@lisping/runtime/driver';
import { localFile, localFileSystem } from '@lisping/storage/io';
import {
  compileJobs,
  compressionOf,
  passAt,
  planSplits,
  publicCounters,
  slicesOf,
  warningsIn,
  withInstructions,
  type AnyJob,
  type Counters,
  type PassOutline,
  type Warning,
} from '@lisping/core';
import {
  bundleForHadoop,
  encodeManifest,
  inputModeOf,
  jobCounters,
  planStreaming,
  PROGRAM_NAME,
  buildProgram,
} from '@lisping/hadoop-bridge';
import { run } from '@lisping/runtime/local';
import { readWhole } from '@lisping/sim/engine';
import { simulate } from '@lisping/sim';
import { StubChildren } from './stub-children.ts';
import { propertyFlags, type LocalHadoop } from './local-hadoop.ts';

/** One test case. */
export interface Case {
  /** The name of a file in `jobs`, without its extension. */
  readonly job: string;
  /** The input files' contents, by name. */
  readonly files: Readonly<Record<string, Uint8Array>>;
  readonly splitBytes: number;
  /** Ignored for a job without `reduce`. */
  readonly reduces: number;
  /** The size limit of a mapper's combine buffer. */
  readonly combineBytes?: number;
  /**
   * `real` starts Node with the bundle for each task, as on a cluster. The default is stub
   * children.
   */
  readonly children?: 'real';
}

/** The result of one host. */
export interface Outcome {
  /** SHA-256 of every file of the output, by name. */
  readonly files: Readonly<Record<string, string>>;
  readonly counters: Readonly<Record<string, number>>;
  /** The contents of those files, for error messages. */
  readonly parts: Readonly<Record<string, Buffer>>;
}

/** The results of all hosts. */
export interface Outcomes {
  readonly local: Outcome;
  /** Null if the case was not simulated. */
  readonly simulated: Outcome | null;
  readonly hadoop: Outcome;
}

interface ReadyJob {
  readonly job: AnyJob;
  readonly bundle: Uint8Array;
}

const JOBS = fileURLToPath(new URL('../jobs/', import.meta.url));
/**
 * The entry points as separate modules. This file imports `@lisping/*`, of which the bundle would
 * be a second copy.
 */
const RUNNING = {
  lisping: sourceUrl('index'),
  'lisping/job': sourceUrl('job'),
};
/** The parameters passed to every job. */
export const PARAMETERS = { greeting: 'grüß "dich"' };
/** The hosts must also agree on escapes, and on the replacement of invalid bytes. */
export const ALLOWED = ['LISPING_W_OUTPUT_ESCAPED', 'LISPING_W_ENCODING'] as const;
/** The parameters of the tasks that start without the driver. */
const TASK_PARAMETERS = withInstructions(PARAMETERS, { allowedWarnings: ALLOWED });

/** Runs cases. Each job is loaded and bundled only once. */
export class CaseRunner {
  readonly #hadoop: LocalHadoop;
  readonly #scratch: string;
  readonly #children: StubChildren;
  readonly #jobs = new Map<string, Promise<ReadyJob>>();

  constructor(hadoop: LocalHadoop, scratch: string) {
    this.#hadoop = hadoop;
    this.#scratch = scratch;
    this.#children = new StubChildren(hadoop.directory);
  }

  close(): void {
    this.#children.close();
  }

  async run(testCase: Case): Promise<Outcomes> {
    const directory = join(this.#scratch, 'case');
    rmSync(directory, { recursive: true, force: true });
    const input = join(directory, 'input');
    mkdirSync(input, { recursive: true });
    for (const [name, bytes] of Object.entries(testCase.files))
      writeFileSync(join(input, name), bytes);
    const ready = await this.#ready(testCase.job);
    const local = await runLocally(ready.job, testCase, input, join(directory, 'local'));
    const simulated = runSimulated(ready.job, testCase, input);
    const hadoop = await this.#runOnHadoop(ready, testCase, input, join(directory, 'hadoop'));
    return { local, simulated, hadoop };
  }

  #ready(name: string): Promise<ReadyJob> {
    const known = this.#jobs.get(name) ?? prepare(name);
    this.#jobs.set(name, known);
    return known;
  }

  async #runOnHadoop(
    { job, bundle }: ReadyJob,
    testCase: Case,
    input: string,
    output: string,
  ): Promise<Outcome> {
    const reduces = job.reduce === null ? 0 : testCase.reduces;
    const { combineBytes } = testCase;
    const program = programOf(compileJobs(job), localFileSystem);
    const outline = program.passes[0]!;
    const plan = planStreaming({
      outline,
      reduces,
      parameters: TASK_PARAMETERS,
      ...(combineBytes === undefined ? {} : { combineBytes }),
    });
    // A real child reads the files of a manifest from HDFS, which this Hadoop does not have.
    const isReal = testCase.children === 'real' && inputModeOf(outline) !== 'manifest';
    if (isReal) {
      const path = join(this.#hadoop.directory, PROGRAM_NAME);
      writeFileSync(path, buildProgram(bundle, plan.settings));
    } else {
      this.#children.setJob({ job, settings: plan.settings });
    }
    const { paths, blockBytes } = hadoopInput(outline, input, testCase.splitBytes);
    const answer = await this.#hadoop.run([
      ...propertyFlags({ ...plan.properties, 'fs.local.block.size': String(blockBytes) }),
      ...paths.flatMap((path) => ['-input', path]),
      '-output',
      output,
      '-mapper',
      isReal ? plan.mapper : this.#children.command('map'),
      '-reducer',
      plan.reducer === null ? 'NONE' : isReal ? plan.reducer : this.#children.command('reduce'),
    ]);
    if (answer.code !== 0)
      throw new Error(`Hadoop exited with code ${answer.code}:\n${this.#hadoop.log()}`);
    const counted = Object.entries(answer.counters).flatMap(([group, names]) =>
      Object.entries(names).map(([name, total]) => ({ group, name, total })),
    );
    return { ...partsIn(output), counters: comparable(jobCounters(counted)) };
  }
}

/** The size of each file of a manifest. Hadoop keeps the order of splits that have one size. */
const MANIFEST_BYTES = 4096;

/**
 * Returns the files that Hadoop reads, in order: a local directory has none, while HDFS sorts by
 * name.
 */
function hadoopInput(
  outline: PassOutline,
  input: string,
  splitBytes: number,
): { paths: string[]; blockBytes: number } {
  const write = (name: string, content: string): string => {
    const path = join(dirname(input), name);
    writeFileSync(path, content);
    return path;
  };
  switch (inputModeOf(outline)) {
    case 'numbered-lines':
      return { paths: filesIn(input), blockBytes: splitBytes };
    case 'source':
      return { paths: [write('empty', '')], blockBytes: splitBytes };
    case 'manifest': {
      const files = filesIn(input).map((path) => localFile(path, path));
      const isSplittable = outline.inputs[0]?.splitting === 'bytes';
      const splits = planSplits(
        files,
        splitBytes,
        (file) => isSplittable && compressionOf(files[file]?.path ?? '') === null,
      );
      const paths = splits.map((split, task) => {
        const { bytes } = encodeManifest([{ task, slices: slicesOf(split, files) }]);
        return write(`manifest-${task}`, ' '.repeat(MANIFEST_BYTES - bytes.length) + String(bytes));
      });
      return { paths, blockBytes: MANIFEST_BYTES };
    }
  }
}

/** The paths in a directory, sorted bytewise by name. */
export function filesIn(directory: string): string[] {
  const names = readdirSync(directory).map((name) => Buffer.from(name));
  return names.sort((a, b) => Buffer.compare(a, b)).map((name) => join(directory, name.toString()));
}

/** Runs a case on the engine of `lisping run`. */
export async function runLocally(
  job: AnyJob,
  testCase: Case,
  input: string,
  output: string,
): Promise<Outcome> {
  const { counters, warnings } = await run(
    job,
    withSettings({
      input: job.source === null ? filesIn(input) : [],
      output,
      splitBytes: testCase.splitBytes,
      parameters: PARAMETERS,
      allow: ALLOWED,
      ...(job.reduce === null ? {} : { reduces: testCase.reduces }),
    }),
  );
  return { ...partsIn(output), counters: withWarnings({ counters, warnings }) };
}

/** Replaces the counters that carry warnings, as a host does before it reports them. */
function comparable(totals: Counters): Counters {
  return withWarnings({ counters: publicCounters(totals), warnings: warningsIn(totals) });
}

/** Adds the count of each warning that tasks report, under its code. */
export function withWarnings({
  counters,
  warnings,
}: {
  counters: Counters;
  warnings: readonly Warning[];
}): Counters {
  const ofTasks = warnings.filter(({ code }) => !HOST_WARNINGS.test(code));
  return { ...counters, ...Object.fromEntries(ofTasks.map(({ code, count }) => [code, count])) };
}

const HOST_WARNINGS = /_W_(EMPTY_OUTPUT|LOCALE|UNUSED_OPTION)$/;

/** Small enough that crashes are likely to hit running tasks. */
const CLUSTER = { replicas: 4, slots: 2, failRate: 0.4, schedules: 1 } as const;

function runSimulated(job: AnyJob, testCase: Case, input: string): Outcome {
  const inputs = job.source === null ? filesIn(input) : [];
  const { verdict, checks, output, counters } = simulate({
    ...CLUSTER,
    job,
    jobName: testCase.job,
    inputs: inputs.map(readWhole),
    reduces: job.reduce === null ? 0 : testCase.reduces,
    splitBytes: testCase.splitBytes,
    seed: testCase.job,
    keepGoing: false,
    faults: null,
    parameters: TASK_PARAMETERS,
    memo: true,
  });
  if (verdict !== 'passed') {
    const broken = checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
    throw new Error(`Simulation verdict ${verdict}: ${broken.join('; ')}`);
  }
  const parts = output.parts.map(({ bytes }, i) => [partName(i), Buffer.from(bytes)] as const);
  return {
    ...named(Object.fromEntries([...parts, ['_SUCCESS', Buffer.alloc(0)]])),
    counters: comparable(counters),
  };
}

/** Loads a job from `jobs`. */
export async function loadCase(name: string): Promise<{ job: AnyJob; file: string }> {
  const file = join(JOBS, `${name}.ts`);
  const { compiled } = await evaluateJob(file, RUNNING, { ...resolveSettings(), host: null });
  return { job: passAt(compiled, 0), file };
}

async function prepare(name: string): Promise<ReadyJob> {
  const { job, file } = await loadCase(name);
  const { code } = await bundleForHadoop({ file, jobApi: RUNNING['lisping/job'] });
  return { job, bundle: code };
}

function sourceUrl(module: string): string {
  return new URL(`../../../packages/cli/src/${module}.ts`, import.meta.url).href;
}

/** Reads and hashes the files of an output directory. */
export function partsIn(output: string): Pick<Outcome, 'files' | 'parts'> {
  // Skips Hadoop's .crc files.
  const names = readdirSync(output).filter((name) => !name.startsWith('.'));
  const parts = Object.fromEntries(
    names.sort(byCode).map((name) => [name, readFileSync(join(output, name))]),
  );
  return named(parts);
}

function named(parts: Outcome['parts']): Pick<Outcome, 'files' | 'parts'> {
  const files = Object.fromEntries(
    Object.entries(parts).map(([name, bytes]) => [
      name,
      createHash('sha256').update(bytes).digest('hex'),
    ]),
  );
  return { files, parts };
}

const partName = (task: number): string => `part-${String(task).padStart(5, '0')}`;
const byCode = (a: string, b: string): number => (a < b ? -1 : 1);
