// An in-memory output store. It can be made full or slow, or can lose its responses.
import { unreachable } from '@lisping/core';
import {
  attemptName,
  type JobId,
  type Microseconds,
  type PartIdentity,
  type StoreOperation,
  type StoreStatus,
} from '../../../../src/protocol/index.ts';
import type { Contents } from './contents.ts';

interface Directory {
  readonly job: JobId;
  /** The uploads in each `_temporary/<job>` directory, by attempt name. */
  readonly temporary: Map<JobId, Map<string, PartIdentity>>;
  readonly parts: Map<number, PartIdentity>;
  success: boolean;
}

export class OutputStore {
  full = false;
  /** The next operation of each listed kind is applied, but its result is `unknown`. */
  readonly lostResponses: StoreOperation['kind'][] = [];
  /** Overrides the latency of the next operation of a kind. */
  readonly slow = new Map<StoreOperation['kind'], Microseconds>();
  private readonly directories = new Map<string, Directory>();

  perform(operation: StoreOperation): StoreStatus {
    const status = this.attempt(operation);
    const lost = this.lostResponses.indexOf(operation.kind);
    if (lost < 0) return status;
    this.lostResponses.splice(lost, 1);
    return 'unknown';
  }

  /** Deletes an output directory, or one of its parts, behind the primary's back. */
  delete(path: string): void {
    const [output = '', part] = path.split('/part-');
    if (part === undefined) this.directories.delete(output);
    else this.directories.get(output)?.parts.delete(Number(part));
  }

  private attempt(operation: StoreOperation): StoreStatus {
    const directory = this.directories.get(operation.output);
    switch (operation.kind) {
      case 'make-output':
        if (directory !== undefined) return directory.job === operation.job ? 'ok' : 'exists';
        this.directories.set(operation.output, {
          job: operation.job,
          temporary: new Map(),
          parts: new Map(),
          success: false,
        });
        return 'ok';
      case 'make-temporary':
        if (directory === undefined) return 'no-parent';
        if (!directory.temporary.has(operation.job)) {
          directory.temporary.set(operation.job, new Map());
        }
        return 'ok';
      case 'upload':
        return this.upload(directory, operation);
      case 'publish':
        return publish(directory, operation);
      case 'make-success':
        if (directory === undefined) return 'no-parent';
        if (directory.parts.size < operation.parts) return 'no-source';
        directory.success = true;
        return 'ok';
      case 'delete-temporary':
        directory?.temporary.delete(operation.job);
        return 'ok';
      case 'delete-output':
        if (directory?.job === operation.job) this.directories.delete(operation.output);
        return 'ok';
      default:
        return unreachable(operation);
    }
  }

  private upload(
    directory: Directory | undefined,
    { attempt, part }: Extract<StoreOperation, { kind: 'upload' }>,
  ): StoreStatus {
    const temporary = directory?.temporary.get(attempt.job);
    if (temporary === undefined) return 'no-parent';
    if (this.full) return 'full';
    temporary.set(attemptName(attempt), part);
    return 'ok';
  }

  /** Lists the store's contents, one line per file or directory. */
  print(contents: Contents): string[] {
    const lines: string[] = [];
    for (const [output, { job, temporary, parts, success }] of this.directories) {
      lines.push(`${output}/ (job ${job})`);
      for (const [index, part] of [...parts].toSorted(([a], [b]) => a - b)) {
        lines.push(`${output}/${partName(index)} = ${contents.text(part.checksum)}`);
      }
      if (success) lines.push(`${output}/_SUCCESS`);
      for (const [id, uploads] of temporary) {
        lines.push(`${output}/_temporary/${id}/`);
        for (const [name, part] of uploads) {
          const file = name.replace('/', '-').replace('.', '-');
          lines.push(`${output}/_temporary/${id}/${file} = ${contents.text(part.checksum)}`);
        }
      }
    }
    return lines.length === 0 ? ['(empty)'] : lines;
  }
}

function publish(
  directory: Directory | undefined,
  { attempt, part }: Extract<StoreOperation, { kind: 'publish' }>,
): StoreStatus {
  if (directory === undefined) return 'no-parent';
  const present = directory.parts.get(attempt.task);
  if (present !== undefined) {
    return present.checksum === part.checksum && present.length === part.length ? 'ok' : 'taken';
  }
  const temporary = directory.temporary.get(attempt.job);
  const source = temporary?.get(attemptName(attempt));
  if (source === undefined) return 'no-source';
  temporary?.delete(attemptName(attempt));
  directory.parts.set(attempt.task, source);
  return 'ok';
}

function partName(index: number): string {
  return `part-${String(index).padStart(5, '0')}`;
}
