// Stages the parts of a run's output, a few at a time, while later tasks run. Readers see no staged
// file before the job's commit, and its abort removes them all.
import { hash } from 'node:crypto';
import { compareStrings, LispingError } from '@lisping/core';
import type { Part } from '@lisping/storage/io';
import type { TaskPart } from '../engine.ts';
import type { PassOutput } from './pass-output.ts';
import { commitPart, CONCURRENCY, type CommitOptions } from './commit.ts';
import { asOutputFile, listEmptyFiles } from './empty-file.ts';

/**
 * Call `start` for any parts that are ready early, and then `finish`. Call `stop` before the job is
 * aborted.
 */
export class PartStager {
  readonly #options: CommitOptions & { readonly signal: AbortSignal };
  /** Aborted by `stop`, or with the first error. */
  readonly #stopped = new AbortController();
  /** One promise for each part that is being staged. None rejects. */
  readonly #running = new Set<Promise<void>>();
  /** The files of each part that has been started. The list is empty until all are staged. */
  readonly #files = new Map<TaskPart, Part[]>();

  constructor(options: CommitOptions) {
    const signals = [options.signal ?? [], this.#stopped.signal].flat();
    this.#options = { ...options, signal: AbortSignal.any(signals) };
  }

  /**
   * Resolves once the staging of a part has begun. A caller that waits for this cannot fill the
   * disk with parts if the storage is slow. A part cannot be withdrawn.
   *
   * @throws The error of an earlier part.
   */
  async start(
    output: Pick<PassOutput, 'directory' | 'writesArchives'>,
    part: TaskPart,
    task: number,
  ): Promise<void> {
    while (this.#running.size >= CONCURRENCY) await Promise.race(this.#running);
    // Throws, once the other parts have stopped.
    if (this.#options.signal.aborted) await this.flush();
    if (this.#files.has(part)) return;
    this.#files.set(part, []);
    const running = commitPart(output, part, task, this.#options)
      .then((files) => {
        this.#files.set(part, files);
        return this.#options.temporaryParts?.delete(part.file);
      })
      .catch((error: unknown) => this.#stopped.abort(error))
      .finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** Waits for the parts that have been started, and throws the first error. */
  async flush(): Promise<void> {
    await Promise.all(this.#running);
    this.#options.signal.throwIfAborted();
  }

  /** Stages the remaining parts of `outputs`, and describes all their files, sorted by path. */
  async finish(outputs: readonly PassOutput[]): Promise<Part[]> {
    const files: Part[][] = [];
    try {
      for (const output of outputs) files.push(await this.#finishOutput(output));
    } catch (error) {
      this.#options.signal.throwIfAborted(); // an interrupt makes an upload give up its retries
      throw error;
    }
    return files.flat().sort((a, b) => compareStrings(a.name, b.name));
  }

  /**
   * Interrupts the staging, and waits until nothing writes to the staging area. It never throws.
   */
  async stop(): Promise<void> {
    this.#stopped.abort(new LispingError('LISPING_E_INTERRUPTED', 'The run has ended'));
    await Promise.all(this.#running);
  }

  async #finishOutput(output: PassOutput): Promise<Part[]> {
    for (const [task, part] of output.parts.entries()) await this.start(output, part, task);
    await this.flush();
    const files = output.parts.flatMap((part) => this.#files.get(part) ?? []);
    const { committer } = this.#options;
    const names = files.map(({ name }) => name);
    const empty = listEmptyFiles(output, names, committer.namingOf(output.directory));
    await committer.commitTask(empty.map(asOutputFile));
    const described = empty.map(({ name, bytes }) => {
      return { name, bytes: bytes.length, records: 0, sha256: hash('sha256', bytes) };
    });
    return [...files, ...described];
  }
}

/** Stages the files of every task, and returns their descriptions, sorted by path. */
export function commitOutputs(
  outputs: readonly PassOutput[],
  options: CommitOptions,
): Promise<Part[]> {
  return new PartStager(options).finish(outputs);
}
