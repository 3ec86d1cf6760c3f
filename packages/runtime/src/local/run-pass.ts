// Runs one job on a pool of workers: all map tasks, then all reduce tasks, then `final`.
import { mkdirSync, rmSync } from 'node:fs';
import type { Counters } from '@lisping/core';
import type { Part } from '../output/part-file.ts';
import { withWriteErrors } from '../output/write-errors.ts';
import type { JobOutline, MapRequest, Pass, TaskRequest, TaskResult } from '../task/messages.ts';
import type { Pool } from '../worker/pool.ts';

/** The progress of the current phase of a job. */
export interface RunProgress {
  /** The job's name. In a pipeline, that of the job that is running. */
  readonly job: string;
  readonly phase: 'map' | 'reduce';
  readonly tasks: { readonly done: number; readonly total: number };
  /** The input that the map tasks have read, or the map output that the reduce tasks have read. */
  readonly bytes: { readonly done: number; readonly total: number };
}

export interface PassOptions {
  readonly pool: Pool;
  readonly job: JobOutline;
  /** Its `memoryBytes` is divided among the tasks that run at the same time. */
  readonly pass: Pass;
  /** One per map task. Null stands for the job's `source`. */
  readonly splits: readonly MapRequest['input'][];
  readonly onProgress: (progress: RunProgress) => void;
  readonly onNotice: (message: string) => void;
  /** Checks the input once the maps have ended. A changed input explains a failed map best. */
  readonly afterMaps: () => void;
}

export interface PassResult {
  readonly parts: readonly Part[];
  /** The counters of each task. */
  readonly counters: readonly Counters[];
}

/** Runs every task. Throws the error of the first task that fails for good. */
export async function runPass(options: PassOptions): Promise<PassResult> {
  const { pool, job, pass, splits } = options;
  withWriteErrors(pass.plan.displayPath, () => mkdirSync(pass.segments));
  const mapped = await runPhase(options, 'map', {
    requests: splits.map((input, task) => ({ kind: 'map', task, input })),
    bytes: splits.reduce((sum, input) => sum + (input?.split.length ?? 0), 0),
  }).finally(options.afterMaps);
  const reduced = await runPhase(options, 'reduce', {
    requests: Array.from({ length: pass.reduces }, (_, task) => ({ kind: 'reduce', task })),
    bytes: mapped.reduce((sum, result) => sum + (result.kind === 'mapped' ? result.bytes : 0), 0),
  });
  rmSync(pass.segments, { recursive: true });
  const results = [...mapped, ...reduced];
  const parts = results.flatMap((result) => (result.kind === 'part' ? [result.file] : []));
  if (job.final !== null) {
    await pool.worker(0).run(pass, { kind: 'final', tasks: parts.length }, () => undefined);
  }
  return { parts, counters: results.map(({ counters }) => counters) };
}

const PROGRESS_EVERY_MS = 50;

async function runPhase(
  { pool, job, pass, onProgress, onNotice }: PassOptions,
  phase: RunProgress['phase'],
  { requests, bytes }: { readonly requests: readonly TaskRequest[]; readonly bytes: number },
): Promise<TaskResult[]> {
  if (requests.length === 0) return [];
  let tasksDone = 0;
  let bytesDone = 0;
  let reportedAt = 0;
  const report = (): void => {
    reportedAt = performance.now();
    const done = tasksDone === requests.length ? bytes : Math.min(bytesDone, bytes);
    const tasks = { done: tasksDone, total: requests.length };
    onProgress({ job: job.name, phase, tasks, bytes: { done, total: bytes } });
  };
  report();
  const memoryBytes = Math.floor(pass.memoryBytes / Math.min(pool.size, requests.length));
  return await pool.runAll(requests.length, async (worker, task) => {
    let read = 0;
    const result = await worker.run({ ...pass, memoryBytes }, requests[task]!, (event) => {
      if (event.kind === 'notice') return onNotice(event.message);
      bytesDone += event.bytes - read;
      read = event.bytes;
      if (performance.now() - reportedAt >= PROGRESS_EVERY_MS) report();
    });
    tasksDone++;
    report();
    return result;
  });
}
