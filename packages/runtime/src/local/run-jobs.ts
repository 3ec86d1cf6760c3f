// Runs a job, or each job (pass) of a pipeline in turn, and leaves the parts in the workspace.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { passName, planSplits, reducesOf, sumCounters, type Counters } from '@lisping/core';
import type { ResolvedFile } from '../input/input-port.ts';
import { prepareOutput } from '../output/output-directory.ts';
import type { OutputPlan } from '../output/output-plan.ts';
import { assertOutputExcludesInputs } from '../output/overwrite-guard.ts';
import type { Part } from '../output/part-file.ts';
import { withWriteErrors } from '../output/write-errors.ts';
import type { MapRequest, Pass } from '../task/messages.ts';
import type { RunInputs } from './run-inputs.ts';
import { runPass, type PassOptions, type PassResult } from './run-pass.ts';
import { validateInputs } from './validate-inputs.ts';

export interface RunJobs
  extends
    Pick<PassOptions, 'pool' | 'onProgress' | 'onNotice'>,
    Pick<Pass, 'plan' | 'parameters' | 'valueOrder' | 'capturesResults'> {
  /** The path of the job file, or null for job objects. */
  readonly jobFile: string | null;
  /** Files, directories, globs or comma-separated lists, as the user typed them. */
  readonly paths: readonly string[];
  readonly inputs: RunInputs;
  /** Null splits at block boundaries. */
  readonly splitBytes: number | null;
  /** Undefined uses each job's own number, or else 1. */
  readonly reduces: number | undefined;
  /** The budget for the buffers of all workers together. */
  readonly memoryBytes: number;
  readonly signal: AbortSignal;
}

/** The result of a successful run. */
export interface RunResult {
  /** The job's name. For a pipeline, the names joined by ` + `. */
  readonly job: string;
  /** The output directory, as it was passed in. */
  readonly output: string;
  /** The number of input files. */
  readonly inputFiles: number;
  readonly parts: readonly Part[];
  /** Counter totals over all tasks and passes. */
  readonly counters: Counters;
}

/** Runs the jobs and ends the workers. The caller commits or discards `run.plan`. */
export async function runJobs(run: RunJobs): Promise<Omit<RunResult, 'output'>> {
  const { pool, plan, inputs, jobFile } = run;
  const jobs = await pool.worker(0).outline();
  const reduces = jobs.map((job) => reducesOf(job, run.reduces, jobs.length > 1));
  validateInputs(jobs[0], run.paths, 'run');
  const resolved = await inputs.resolve(run.paths);
  assertOutputExcludesInputs(plan, [process.cwd(), jobFile ?? '', ...inputs.localPaths()]);
  run.signal.throwIfAborted();
  prepareOutput(plan);

  let files: readonly ResolvedFile[] = await inputs.store(resolved, plan, jobFile === null);
  const results: PassResult[] = [];
  for (const [index, job] of jobs.entries()) {
    const isLast = index === jobs.length - 1;
    const splits = job.source === null ? splitsOf(files, run.splitBytes, job.isSplittable) : [null];
    const pass: Pass = {
      index,
      maps: splits.length,
      reduces: reduces[index] ?? 1,
      parameters: run.parameters,
      valueOrder: run.valueOrder,
      memoryBytes: run.memoryBytes,
      segments: join(plan.workspace, 'segments'),
      plan: isLast ? plan : intermediate(plan, index),
      capturesResults: job.final !== null || (isLast && run.capturesResults),
    };
    const afterMaps = (): void => inputs.assertUnchanged();
    const result = await runPass({ ...run, job, pass, splits, afterMaps });
    results.push(result);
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
    parts: results.at(-1)?.parts ?? [],
    counters: sumCounters(results.flatMap((result) => result.counters)),
  };
}

function splitsOf(
  files: readonly ResolvedFile[],
  splitBytes: number | null,
  isSplittable: boolean,
): MapRequest['input'][] {
  const splits = planSplits(files, splitBytes, isSplittable);
  return splits.map((split) => ({ file: files[split.file]!, split }));
}

/** Plans the output of an intermediate pass, which stays in the workspace. */
function intermediate(plan: OutputPlan, index: number): OutputPlan {
  const parts = join(plan.workspace, passName(index));
  withWriteErrors(plan.displayPath, () => mkdirSync(parts));
  return { ...plan, parts };
}
