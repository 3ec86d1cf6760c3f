// Evaluates a job file in a worker thread for the commands that plan its passes: `submit`,
// `explain` and `doctor`. The worker is that of a local run, so the job sees its tasks'
// environment, and `submit` can run small passes in it.
import { compileJobModule, type JobModule, type RunningCopy } from '@lisping/runtime/bundle';
import {
  createSourceLocator,
  makeJobDirectory,
  withJobDirectory,
  type SourceLocator,
} from '@lisping/runtime/bundle/evaluate';
import { assert, type ProgramOutline, type Warning } from '@lisping/core';
import { LocalCopies, type Engine, type Program, type RunSettings } from '@lisping/runtime/driver';
import { FileSystems, removeQuietly, type FileRef, type FileSystem } from '@lisping/storage/io';
import { clientEngine, type ClientEngineOptions } from './client-engine.ts';
import type { OnTaskEvent, WorkerRequest } from '../task/messages.ts';
import { Pool, type TaskWorker } from '../worker/pool.ts';
import { TaskThread } from '../worker/task-thread.ts';

export interface JobEvaluatorOptions {
  readonly settings: RunSettings;
  /** Receives what the job file prints. */
  readonly jobOutput: NodeJS.WritableStream;
}

/** A job file that an evaluator has evaluated. */
export interface EvaluatedJob extends Pick<JobModule, 'file' | 'warnings'> {
  readonly outline: ProgramOutline;
  readonly locator: SourceLocator;
  /** What the evaluation has shown that would stop a run on a cluster. */
  readonly stops: readonly Warning[];
  /** Returns the program, which reads remote files from `files` until the evaluator is closed. */
  readonly connect: (files: FileSystem) => Program;
  /** Returns an engine that runs tasks in the evaluator's worker. Call `connect` first. */
  readonly localEngine: (options: ClientEngineOptions) => Engine;
  /**
   * Calls the `final` of a pass with the pairs that its tasks have captured in remote files. Call
   * `connect` first.
   */
  readonly callFinal: (index: number, results: readonly FileRef[]) => Promise<void>;
}

/** Owns the worker thread of one job file. Always close it. */
export class JobEvaluator {
  #worker: TaskWorker | undefined;
  /** Holds the files of the tasks, if any have run. */
  #workspace: string | undefined;
  #pending = 0;
  #previous: Promise<unknown> = Promise.resolve();

  /** Call it once. Throws the errors of `compileJobModule` and `JobFactory.instantiate`. */
  evaluate(
    path: string,
    running: RunningCopy,
    options: JobEvaluatorOptions,
  ): Promise<EvaluatedJob> {
    const { settings, jobOutput } = options;
    let connected: FileSystem | undefined;
    const files = new FileSystems(async () => {
      assert(connected !== undefined, 'only a connected program reads files');
      return connected;
    });
    return withJobDirectory(async (directory) => {
      const compiling = compileJobModule(path, running, directory());
      const worker = new TaskThread({
        module: compiling,
        files,
        jobOutput,
        settings,
        isClusterClient: true,
      });
      this.#worker = worker;
      const queued = this.#queue(worker);
      const [module, outline] = await Promise.all([
        compiling,
        queued.call({ kind: 'outline' }),
      ]).catch(async (error: unknown) => {
        await worker.stop();
        this.#worker = undefined;
        throw error;
      });
      const { allow, files: sideFiles } = settings;
      return {
        stops: await queued.call({ kind: 'evaluation-stops', allow, files: sideFiles }),
        file: module.file,
        warnings: module.warnings,
        outline,
        locator: createSourceLocator(module, module.url),
        connect(remote) {
          connected = remote;
          return programIn(queued, outline);
        },
        localEngine: (engineOptions) =>
          clientEngine({
            ...engineOptions,
            jobFile: module.file,
            pool: new Pool(1, () => queued),
            fileSystems: files,
            workspace: () => (this.#workspace ??= makeJobDirectory()),
          }),
        callFinal: async (index, remote) => {
          const copies = new LocalCopies(files, () => (this.#workspace ??= makeJobDirectory()));
          const results: string[] = [];
          for (const file of remote) results.push((await copies.copy(file)).location);
          await queued.call({ kind: 'final', index, results });
        },
      };
    });
  }

  /** Ends the worker, even inside a loop. A request in progress then never settles. */
  async close(): Promise<void> {
    // An idle worker first flushes what the job has printed. Its tasks report asynchronous work.
    if (this.#pending === 0) await this.#worker?.finish().catch(() => undefined);
    await this.#worker?.stop();
    this.#worker = undefined;
    if (this.#workspace !== undefined) removeQuietly(this.#workspace);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Wraps a worker, which takes one request at a time, so that concurrent calls wait for their
   * turn.
   */
  #queue(worker: TaskWorker): TaskWorker {
    return {
      finish: () => worker.finish(),
      stop: () => worker.stop(),
      currentRecord: () => worker.currentRecord(),
      call: <R extends WorkerRequest>(request: R, onEvent?: OnTaskEvent) => {
        this.#pending++;
        const response = this.#previous
          .then(() => worker.call(request, onEvent))
          .finally(() => this.#pending--);
        this.#previous = response;
        return response;
      },
    };
  }
}

/** Describes a program that `worker` has evaluated. */
export function programIn(worker: Pick<TaskWorker, 'call'>, outline: ProgramOutline): Program {
  return {
    ...outline,
    filterPartitions: (argument) => worker.call({ kind: 'filterPartitions', argument }),
    findMissingPartitions: (argument) => worker.call({ kind: 'findMissingPartitions', argument }),
    createEmptyFile: (argument) => worker.call({ kind: 'createEmptyFile', argument }),
    planSplits: (argument) => worker.call({ kind: 'planSplits', argument }),
    readHeaders: (argument) => worker.call({ kind: 'readHeaders', argument }),
    findInvalidFiles: (argument) => worker.call({ kind: 'findInvalidFiles', argument }),
    findSimilarFields: (argument) => worker.call({ kind: 'findSimilarFields', argument }),
    countRecords: (argument) => worker.call({ kind: 'countRecords', argument }),
  };
}
