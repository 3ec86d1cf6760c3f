/**
 * A model of the output file system, with HDFS semantics: directories are created exclusively, and
 * renames never overwrite. Latency and the network are added by `host.ts`.
 */
import { unreachable } from '@lisping/core';
import {
  attemptName,
  epoch,
  type AttemptId,
  type JobId,
  type PartIdentity,
  type StoreOperation,
  type StoreStatus,
} from '@lisping/core/protocol';
import type { OutputView, StoredPart, StoreView } from '../observer.ts';
import { sizeOfPart, type PartContent } from '../task-result.ts';

type Files = Map<string, StoredPart>;

interface Directory {
  readonly output: string;
  readonly job: JobId;
  readonly parts: Map<number, StoredPart>;
  readonly temporary: Map<JobId, Files>;
  success: boolean;
}

type Upload = StoreOperation & { readonly kind: 'upload' };
type Publish = StoreOperation & { readonly kind: 'publish' };

export class OutputStore implements StoreView {
  /** While true, uploads fail with `full`. */
  full = false;
  private readonly directories = new Map<string, Directory>();
  /** By output directory, a foreign job that writes part 0 as soon as the directory exists. */
  private readonly foreignWriters = new Map<string, JobId>();

  outputs(): readonly OutputView[] {
    return [...this.directories.values()];
  }

  find(output: string): OutputView | undefined {
    return this.directories.get(output);
  }

  /** The number of `_temporary/<job>` directories that exist. */
  temporaries(): number {
    let count = 0;
    for (const { temporary } of this.directories.values()) count += temporary.size;
    return count;
  }

  /** Applies one operation. `content` is the payload of an upload. */
  apply(operation: StoreOperation, content: PartContent | null): StoreStatus {
    switch (operation.kind) {
      case 'make-output':
        return this.makeOutput(operation.output, operation.job);
      case 'make-temporary':
        return this.makeTemporary(operation.output, operation.job);
      case 'upload':
        return content === null ? 'no-source' : this.upload(operation, content, true);
      case 'publish':
        return this.publish(operation);
      case 'make-success':
        return this.makeSuccess(operation.output, operation.job, operation.parts);
      case 'delete-temporary':
        this.directories.get(operation.output)?.temporary.delete(operation.job);
        return 'ok';
      case 'delete-output':
        if (this.directories.get(operation.output)?.job === operation.job) {
          this.directories.delete(operation.output);
        }
        return 'ok';
      default:
        return unreachable(operation);
    }
  }

  /** Leaves the truncated file of an interrupted upload. */
  abortUpload(operation: Upload, content: PartContent): void {
    const half = content.bytes.subarray(0, content.bytes.length >> 1);
    this.upload(operation, { ...content, bytes: half, checksum: -1 }, false);
  }

  /** Returns the output directories of these jobs that have no `_SUCCESS` yet. */
  unfinishedOutputs(jobs: readonly JobId[]): OutputView[] {
    return this.outputs().filter(({ job, success }) => !success && jobs.includes(job));
  }

  /** Deletes an output directory behind the primary's back. */
  delete(output: string): void {
    this.directories.delete(output);
  }

  /** Makes `job` write part 0 into this output directory once another job has created it. */
  addForeignWriter(output: string, job: JobId): void {
    this.foreignWriters.set(output, job);
  }

  private makeOutput(output: string, job: JobId): StoreStatus {
    const directory = this.directories.get(output);
    if (directory !== undefined) return directory.job === job ? 'ok' : 'exists';
    const foreignWriter = this.foreignWriters.get(output);
    this.directories.set(output, {
      output,
      job,
      parts: new Map(foreignWriter === undefined ? [] : [[0, foreignPart(foreignWriter)]]),
      temporary: new Map(),
      success: false,
    });
    return 'ok';
  }

  private makeTemporary(output: string, job: JobId): StoreStatus {
    const directory = this.directories.get(output);
    if (directory === undefined) return 'no-parent';
    if (directory.job !== job) return 'taken';
    if (!directory.temporary.has(job)) directory.temporary.set(job, new Map());
    return 'ok';
  }

  private upload({ output, attempt }: Upload, content: PartContent, whole: boolean): StoreStatus {
    const files = this.files(output, attempt);
    if (files === undefined) return 'no-parent';
    if (this.full) return 'full';
    const name = attemptName(attempt);
    const existing = files.get(name);
    // Retrying a completed upload changes nothing, even if the retry is interrupted.
    if (existing?.whole === true && sameContent(existing.content, content)) return 'ok';
    if (existing?.whole === true && !whole) return 'ok';
    files.set(name, { attempt, content, whole });
    return 'ok';
  }

  private publish({ output, attempt, part }: Publish): StoreStatus {
    const directory = this.directories.get(output);
    if (directory === undefined) return 'no-parent';
    const existing = directory.parts.get(attempt.task);
    if (existing !== undefined) return matches(existing, part) ? 'ok' : 'taken';
    const files = this.files(output, attempt);
    const name = attemptName(attempt);
    const source = files?.get(name);
    if (files === undefined || source === undefined) return 'no-source';
    files.delete(name);
    directory.parts.set(attempt.task, source);
    return 'ok';
  }

  private makeSuccess(output: string, job: JobId, parts: number): StoreStatus {
    const directory = this.directories.get(output);
    if (directory === undefined) return 'no-parent';
    if (directory.job !== job) return 'taken';
    if (directory.parts.size < parts) return 'no-source';
    directory.success = true;
    return 'ok';
  }

  private files(output: string, attempt: AttemptId): Files | undefined {
    return this.directories.get(output)?.temporary.get(attempt.job);
  }
}

/** A part written by a foreign job. Its checksum matches no real part. */
function foreignPart(job: JobId): StoredPart {
  const attempt: AttemptId = { job, kind: 'reduce', task: 0, epoch: epoch(0), number: 0 };
  return { attempt, content: { bytes: new Uint8Array(1), checksum: -1, records: 1 }, whole: true };
}

function matches(stored: StoredPart, part: PartIdentity): boolean {
  const { content } = stored;
  const isSame = sizeOfPart(content) === part.length && content.checksum === part.checksum;
  return stored.whole && isSame;
}

function sameContent(a: PartContent, b: PartContent): boolean {
  return a.checksum === b.checksum && sizeOfPart(a) === sizeOfPart(b);
}
