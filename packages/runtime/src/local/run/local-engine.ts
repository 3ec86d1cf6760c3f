// The local engine. It runs a pass on a pool of workers: all map tasks, then all reduce tasks.
import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describePass, slicesOf, splitLength, sumCounters } from '@lisping/core';
import {
  assertFewEnoughSegments,
  DISCARDED,
  isDiscardable,
  isSource,
  pathsOf,
  PROGRESS_INTERVAL_MS,
  TABLE_SHARE,
  type Engine,
  type OnProgress,
  type PartStager,
  type PassPlan,
  type PassResult,
  type TaskPart,
} from '@lisping/runtime/driver';
import {
  assertUnchanged,
  localFile,
  storeOf,
  withWriteErrors,
  type Part,
  type UnhashedPart,
} from '@lisping/storage/io';
import type { AttemptRequest, TaskResult, TaskSettings } from '../task/messages.ts';
import { SegmentStore } from '../task/segment-store.ts';
import type { Pool, TaskWorker } from '../worker/pool.ts';
import { capturesResults, passDirectory, type EngineContext } from './context.ts';
import { observeTask } from './observer.ts';

export interface LocalOptions extends EngineContext {
  readonly pool: Pool;
  /** The budget for the buffers of all workers together. */
  readonly memoryBytes: number;
  /** If present, it gets each part of the run's output when its task ends. */
  readonly stager?: PartStager;
}

/** The most segments of a pass. The calling thread holds the length of each, in 8 bytes. */
const SEGMENTS_MAX = 100_000_000;

interface PhaseOptions extends LocalOptions {
  readonly plan: PassPlan;
  readonly settings: TaskSettings;
  readonly onProgress: OnProgress;
  /** Receives the part of a task. The worker's next task waits for the call. */
  readonly onPart: (part: Part | UnhashedPart, task: number) => Promise<void>;
}

export function localEngine(options: LocalOptions): Engine {
  return {
    parallelism: options.pool.size,
    taskMemoryBytes: options.memoryBytes / options.pool.size,
    runsTentativePasses: true,
    async runPass(plan, onProgress, mayBlameCut) {
      try {
        return await runPass(options, plan, onProgress);
      } catch (error) {
        // A tentative pass divides a CSV file at offsets that may lie within quoted fields. If one
        // of its tasks fails, the driver scans the file, and may repeat the pass. Both need new
        // workers, since a failed one is unusable.
        if (!isDiscardable(plan, error)) throw error;
        await options.pool.restart();
        if (!(await mayBlameCut?.(error))) throw error;
        await rm(passDirectory(options, plan.step), { recursive: true });
        return DISCARDED;
      }
    },
  };
}

async function runPass(
  options: LocalOptions,
  plan: PassPlan,
  onProgress: OnProgress,
): Promise<PassResult> {
  const { fileSystems, memoryBytes, displayPath } = options;
  const { index, files, splits, reduces, parameters, sideFiles } = plan;
  assertFewEnoughSegments(plan, SEGMENTS_MAX);
  const directory = passDirectory(options, plan.step);
  withWriteErrors(displayPath, () => mkdirSync(directory));
  const settings: TaskSettings = {
    index,
    maps: splits.length,
    reduces,
    parameters,
    files: pathsOf(sideFiles),
    memoryBytes,
    directory,
    displayPath,
    capturesResults: capturesResults(options, plan),
  };
  const parts: TaskPart[] = [];
  const onPart = (summary: Part | UnhashedPart, task: number): Promise<void> => {
    const file = localFile(join(directory, summary.name), summary.name);
    const part = 'sha256' in summary ? { file, summary } : { file };
    parts[task] = part;
    return stageIfFinal(options, plan, part, task);
  };
  const phase = { ...options, plan, settings, onProgress, onPart };
  let mapped: TaskResult[];
  try {
    mapped = await runPhase(phase, 'map', {
      requests: splits.map((split, task) => ({
        kind: 'map',
        task,
        slices: slicesOf(split, files),
      })),
      bytes: splits.reduce((sum, split) => sum + splitLength(split), 0),
    });
  } finally {
    // A changed input explains a failed map best.
    await assertUnchanged(
      fileSystems,
      files.filter((file) => !isSource(file) && !storeOf(file.location)?.checksVersionFirst),
    );
  }
  const reduced = await runPhase(phase, 'reduce', {
    requests: Array.from({ length: reduces }, (_, task) => ({ kind: 'reduce', task })),
    bytes: mapped.reduce((sum, result) => sum + bytesOfSegments(result), 0),
  });
  await assertUnchanged(fileSystems, Object.values(sideFiles));
  if (reduces > 0) new SegmentStore(settings).delete(splits.length);
  const results = [...mapped, ...reduced];
  return {
    parts,
    counters: sumCounters(results.map(({ counters }) => counters)),
    ...(plan.limit !== undefined && { isPartial: true }),
    discard: () => rm(directory, { recursive: true }),
  };
}

function bytesOfSegments(result: TaskResult): number {
  return result.kind === 'mapped' ? result.lengths.reduce((sum, length) => sum + length, 0) : 0;
}

/**
 * Starts to stage a part if it is certain to belong to the output. A tentative pass may still be
 * discarded, and a preview commits nothing.
 */
async function stageIfFinal(
  { stager, jobFile }: LocalOptions,
  { destination, writesArchives, isTentative, limit }: PassPlan,
  part: TaskPart,
  task: number,
): Promise<void> {
  if (destination.kind !== 'output' || isTentative === true || limit !== undefined) return;
  await stager?.start({ directory: destination.directory, writesArchives }, part, task);
  // The next task of a job object blocks this thread, so an unfinished upload could time out.
  if (jobFile === null) await stager?.flush();
}

/**
 * Returns how many tasks can run at once, given that each builds its own copy of the pass's
 * broadcast tables. That may be fewer than there are workers, but is at least one.
 */
function tasksThatFit({ tableBytes = 0 }: PassPlan, memoryBytes: number): number {
  return Math.max(1, Math.floor((memoryBytes * TABLE_SHARE) / tableBytes));
}

async function runPhase(
  { pool, plan, settings, onProgress, onPart, onRetry, observer }: PhaseOptions,
  phase: 'map' | 'reduce',
  { requests, bytes }: { readonly requests: readonly AttemptRequest[]; readonly bytes: number },
): Promise<TaskResult[]> {
  if (requests.length === 0) return [];
  let tasksDone = 0;
  let bytesDone = 0;
  let reportedAt = 0;
  const report = (): void => {
    reportedAt = performance.now();
    const done = tasksDone === requests.length ? bytes : Math.min(bytesDone, bytes);
    const tasks = { done: tasksDone, total: requests.length };
    onProgress({ phase, tasks, bytes: { done, total: bytes } });
  };
  report();
  const fitting = phase === 'map' ? tasksThatFit(plan, settings.memoryBytes) : Infinity;
  const slots = Math.min(pool.size, requests.length, fitting);
  const memoryBytes = Math.floor(settings.memoryBytes / slots);
  const runTask = async (worker: TaskWorker, task: number, limit?: number): Promise<TaskResult> => {
    let read = 0;
    const request = requests[task]!;
    const attempts =
      observer && observeTask(observer, pool.started.indexOf(worker), request, plan.splits[task]);
    const running = worker.call(
      { kind: 'task', settings: { ...settings, memoryBytes, limit }, request },
      (event) => {
        if (event.kind === 'retry') {
          const { attempt, message } = event;
          attempts?.retried(message);
          return onRetry(
            `Retrying ${phase} task ${task}${plan.pass ? ` of pass ${describePass(plan.pass)}` : ''} after attempt ${attempt} failed: ${message}`,
          );
        }
        bytesDone += event.bytes - read;
        read = event.bytes;
        if (performance.now() - reportedAt >= PROGRESS_INTERVAL_MS) report();
      },
    );
    if (attempts !== undefined) running.then(attempts.succeeded, attempts.failed);
    const result = await running;
    tasksDone++;
    report();
    if (result.kind === 'part') await onPart(result.part, task);
    return result;
  };
  const writesParts = phase === 'reduce' || plan.reduces === 0;
  if (plan.limit === undefined || !writesParts)
    return await pool.runAll(requests.length, runTask, slots);

  // Each task runs only if those before it have given too few records.
  const results: TaskResult[] = [];
  for (let missing = plan.limit; missing > 0 && results.length < requests.length;) {
    const result = await runTask(pool.worker(0), results.length, missing);
    results.push(result);
    if (result.kind === 'part') missing -= result.part.records;
  }
  return results;
}
