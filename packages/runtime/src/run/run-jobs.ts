// Runs a job, or each job (pass) of a pipeline in turn, and leaves the parts in the workspace.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  passName,
  reducesOf,
  jobWarnings,
  sumCounters,
  type Counters,
  type ErrorReport,
  type Warning,
} from '@lisping/core';
import type { ResolvedFile } from '../input/input-port.ts';
import { prepareOutput } from '../output/output-directory.ts';
import type { OutputPlan } from '../output/output-plan.ts';
import { assertOutputExcludesInputs } from '../output/overwrite-guard.ts';
import type { Part } from '../output/part-file.ts';
import { withWriteErrors } from '../output/write-errors.ts';
import type { Pool } from '../worker/pool.ts';
import type { Engine, EngineContext, PassRequest, PassResult } from './engine.ts';
import { validateInputs } from './validate-inputs.ts';

interface RunJobs
  extends
    Pick<EngineContext, 'jobFile' | 'inputs' | 'signal' | 'observer'>,
    Pick<PassRequest, 'parameters' | 'splitBytes' | 'capturesResults'> {
  readonly plan: OutputPlan;
  /** Loads the job file and calls `final`, whichever engine runs the tasks. */
  readonly pool: Pool;
  /** Called once the job and its input have been checked. */
  readonly startEngine: () => Promise<Engine>;
  /** Files, directories, globs or comma-separated lists, as the user typed them. */
  readonly paths: readonly string[];
  /** The path or URL of each side file, by name. */
  readonly sideFiles: Readonly<Record<string, string>>;
  readonly recursive: boolean;
  /** Undefined uses each job's own number, or else 1. */
  readonly reduces: number | undefined;
}

/** The result of a successful run. */
export interface RunResult {
  /** The job's name. For a pipeline, the names joined by ` + `. */
  readonly job: string;
  /** The output directory, as it was passed in. */
  readonly output: string;
  /** The number of input files. */
  readonly inputFiles: number;
  /** The number of input records. For a pipeline, those of its first pass. */
  readonly inputRecords: number;
  /** The files of the output, in order. */
  readonly parts: readonly Part[];
  /** Counter totals over all tasks and passes. */
  readonly counters: Counters;
  /** Problems that may have made the output wrong, one per code. */
  readonly warnings: readonly Warning[];
  /** The id of the job on the cluster, for a run with `on`. */
  readonly jobId?: string;
  /** The path of the report, if the option `report` is set and the file was written. */
  readonly report?: string | undefined;
  /** Why the report could not be written. */
  readonly reportError?: ErrorReport | undefined;
}

/** Runs the jobs and ends the workers. The caller commits or discards `run.plan`. */
export async function runJobs(run: RunJobs): Promise<Omit<RunResult, 'output'>> {
  const { pool, plan, inputs, jobFile } = run;
  const jobs = await pool.worker(0).outline();
  const reduces = jobs.map((job) => reducesOf(job, run.reduces, jobs.length > 1));
  validateInputs(jobs[0], run.paths, 'run');
  const resolved = await inputs.resolve(run.paths, { recursive: run.recursive });
  const resolvedSideFiles = await inputs.resolveSideFiles(run.sideFiles);
  assertOutputExcludesInputs(plan, [process.cwd(), jobFile ?? '', ...inputs.localPaths()]);
  const engine = await run.startEngine();
  run.signal.throwIfAborted();
  prepareOutput(plan);

  let files: readonly ResolvedFile[] = await inputs.store(resolved, plan, jobFile === null);
  const sideFiles = await inputs.storeSideFiles(resolvedSideFiles, plan);
  const results: PassResult[] = [];
  for (const [index, job] of jobs.entries()) {
    const isLast = index === jobs.length - 1;
    const pass: PassRequest = {
      job,
      index,
      passes: jobs.length,
      files,
      sideFiles,
      splitBytes: run.splitBytes,
      reduces: reduces[index] ?? 1,
      parameters: run.parameters,
      plan: isLast ? plan : intermediate(plan, index),
      capturesResults: job.final !== null || (isLast && run.capturesResults),
    };
    run.observer?.onPass({ job: job.name, passes: jobs.length, files });
    const result = await engine(pass);
    results.push(result);
    if (job.final !== null) await runFinal(pool, pass, result.parts.length);
    // Stable paths such as `pass-0/part-00000` hide the random name of the workspace.
    files = result.parts.map(({ name, bytes }) => ({
      path: `${passName(index)}/${name}`,
      size: bytes,
      storedAt: join(pass.plan.parts, name),
    }));
  }
  await Promise.all(pool.started.map((worker) => worker.finish()));
  inputs.assertUnchanged();
  return {
    job: jobs.map((job) => job.name).join(' + '),
    inputFiles: resolved.length,
    inputRecords: results[0]?.counters['lisping.map_input_records'] ?? 0,
    parts: results.at(-1)?.parts ?? [],
    ...jobWarnings(sumCounters(results.map((result) => result.counters)), {
      parameters: run.parameters,
      files: run.sideFiles,
      isEmpty: results.at(-1)?.parts.every((part) => part.records === 0) ?? true,
    }),
  };
}

function runFinal(pool: Pool, request: PassRequest, tasks: number): Promise<unknown> {
  const { index, reduces, parameters, plan, capturesResults } = request;
  const unused = { maps: 0, files: {}, valueOrder: undefined, memoryBytes: 0, segments: '' };
  const pass = { index, reduces, parameters, plan, capturesResults, ...unused };
  return pool.worker(0).run(pass, { kind: 'final', tasks }, () => undefined);
}

/** Plans the output of an intermediate pass, which stays in the workspace. */
function intermediate(plan: OutputPlan, index: number): OutputPlan {
  const parts = join(plan.workspace, passName(index));
  withWriteErrors(plan.displayPath, () => mkdirSync(parts));
  return { ...plan, parts };
}
