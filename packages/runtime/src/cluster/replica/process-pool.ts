// Starts task processes, and keeps each for a short while for the next attempt of its job. A
// process has one directory, which is deleted after it has exited:
//
//   host.mjs, job.mjs   the job's bundle
//   side-file-N         the side files
//   fetched             the segments of the running reduce
//   record              the current record, if the process traces records
//   scratch/            the working directory, which is all that the process can write
//
// A replica runs code next to the cluster's secret and the data of other jobs. Node's permission
// model applies only to a whole process, so attempts cannot run on threads. Starting a process
// takes far longer than a small task, so a job may reuse one.
//
// The replica must not follow a link that a live process can make. So it opens nothing in
// `scratch/`, and exchanges input and output with the process through pipes.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { removeWithRetry } from '../disk.ts';
import { Sandbox } from './sandbox.ts';
import { TaskProcess } from './task-process.ts';

/**
 * How long an idle process is kept. The next attempt normally arrives within a round trip, or else
 * a heartbeat.
 */
const IDLE_TIMEOUT_MS = 5000;

interface ProcessRequest {
  /** Identifies the job, its code and its side files. */
  readonly job: string;
  /**
   * Whether the process writes each record to a file first, so that a crash can name the record.
   * Such a process is always new, and runs only one attempt.
   */
  readonly isTraced: boolean;
  /** Writes the job's files to the directory of a process that is about to start. */
  readonly install: (directory: string) => Promise<void>;
}

export class ProcessPool {
  readonly #directory: string;
  readonly #sandbox: Sandbox;
  readonly #cleanUp: (deletion: Promise<void>) => void;
  /** The job of each process that is busy or idle. */
  readonly #jobs = new Map<TaskProcess, string>();
  /** The idle processes, oldest first. There are none while `#jobs` exceeds `#capacity`. */
  readonly #idle = new Map<TaskProcess, NodeJS.Timeout>();
  #capacity: number;
  #started = 0;

  /**
   * For each process that is stopped, `cleanUp` receives a promise of its exit and the deletion of
   * its directory.
   */
  constructor(
    directory: string,
    { slots, taskMemoryMiB }: { readonly slots: number; readonly taskMemoryMiB: number },
    cleanUp: (deletion: Promise<void>) => void,
  ) {
    this.#directory = directory;
    this.#sandbox = new Sandbox(taskMemoryMiB);
    this.#capacity = slots;
    this.#cleanUp = cleanUp;
  }

  /** Returns an idle process of the job, or else a new one. The caller must release it. */
  async take({ job, isTraced, install }: ProcessRequest): Promise<TaskProcess> {
    for (const [process, timer] of this.#idle) {
      if (isTraced || this.#jobs.get(process) !== job || !process.isReusable) continue;
      clearTimeout(timer);
      this.#idle.delete(process);
      return process;
    }
    const directory = join(this.#directory, `process-${this.#started++}`);
    const scratch = join(directory, 'scratch');
    try {
      await mkdir(scratch, { recursive: true });
      await install(directory);
      const process = new TaskProcess(this.#sandbox, directory, scratch, isTraced);
      this.#jobs.set(process, job);
      this.#trim();
      return process;
    } catch (error) {
      this.#cleanUp(removeWithRetry(directory));
      throw error;
    }
  }

  release(process: TaskProcess, hasSucceeded: boolean): void {
    if (!hasSucceeded || !process.isReusable || process.isTraced) return this.#stop(process);
    this.#idle.set(
      process,
      setTimeout(() => this.#stop(process), IDLE_TIMEOUT_MS),
    );
    this.#trim();
  }

  /** Ends the idle processes, and from now on every process that is released. */
  drain(): void {
    this.#capacity = 0;
    this.#trim();
  }

  /** Call after the last process has exited. */
  close(): void {
    this.#sandbox.close();
  }

  #trim(): void {
    for (const process of this.#idle.keys())
      if (this.#jobs.size > this.#capacity) this.#stop(process);
  }

  #stop(process: TaskProcess): void {
    clearTimeout(this.#idle.get(process));
    this.#idle.delete(process);
    this.#jobs.delete(process);
    this.#cleanUp(process.stop().then(() => removeWithRetry(process.directory)));
  }
}
