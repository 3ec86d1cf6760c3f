// The output store on the primary's disk. It implements the `StoreOperation`s of effects.ts.
//
//   JOB/_temporary/ATTEMPT    an upload
//   JOB/part-00000            a published upload
//   JOB/_SUCCESS
//
// An upload is one file, so that one rename publishes it: a header that describes it, the part, and
// the captured pairs. A job's directory is named after it, so it cannot belong to another job.
//
// Captured pairs are what a task has emitted, kept so that `run()` can return them as values.
import { createHash } from 'node:crypto';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  errorCode,
  isLispingError,
  parseJson,
  partName,
  unreachable,
  type LispingError,
} from '@lisping/core';
import type { PartIdentity, StoreOperation, StoreStatus } from '@lisping/core/protocol';
import { renameWithRetrySync, writeError } from '@lisping/storage/io';
import * as v from 'valibot';
import { identityOf } from '../part-identity.ts';
import { nullIfMissing, removeWithRetry, syncDirectory } from '../disk.ts';
import { throttledWarning, type Logger } from '../transport/log.ts';
import {
  attemptFileName,
  partNameSchema,
  uploadSchema,
  type StoredFile,
  type StoredPart,
  type Upload,
} from '../transport/primary-api.ts';
import { badRequest } from '../transport/server.ts';
import { contentBytesOf, type Extent } from './checksums.ts';
import { corruptError, receiveFile, renew } from './files.ts';

const TEMPORARY = '_temporary';
const SUCCESS = '_SUCCESS';
/** The header is an `Upload` as JSON, padded with spaces. */
const HEADER_BYTES = 512;

/**
 * Stores the output of jobs. Every change is durable when it is reported. Callers validate names.
 */
export class OutputStore {
  readonly directory: string;
  readonly #staging: string;
  readonly #log: Logger;
  readonly #warn: ReturnType<typeof throttledWarning>;

  constructor(directory: string, staging: string, log: Logger) {
    this.directory = directory;
    this.#staging = staging;
    this.#log = log;
    this.#warn = throttledWarning(log, 'store-failed');
  }

  /** Performs one of the primary's operations. */
  perform(operation: StoreOperation): Promise<StoreStatus> {
    return this.#perform(operation).catch((error: unknown) => this.#statusOf(error));
  }

  /** Performs the operation `upload`. Throws if `body` does not match `upload`. */
  async upload(
    job: string,
    attempt: string,
    upload: Upload,
    body: AsyncIterable<Uint8Array>,
  ): Promise<StoreStatus> {
    const temporary = join(this.directory, job, TEMPORARY);
    if (!existsSync(temporary)) return 'no-parent';
    try {
      await receiveFile(this.#staging, join(temporary, attempt), withHeader(upload, body));
      return 'ok';
    } catch (error) {
      const isPeersFault = ['LISPING_E_USAGE', 'ECONNRESET'].includes(errorCode(error));
      if (isPeersFault) throw error;
      return this.#statusOf(error);
    }
  }

  /** Lists a job's parts in order, and renews its retention. Null unless the job has succeeded. */
  list(job: string): StoredPart[] | null {
    if (!this.#renewIfSucceeded(job)) return null;
    const names = partNamesIn(join(this.directory, job));
    return names
      .sort((a, b) => a.localeCompare(b, 'en'))
      .map((name) => {
        const { part, results } = this.#header(join(this.directory, job, name));
        return { part: { name, ...part }, results };
      });
  }

  /** Finds a part or its captured pairs, and renews the job's retention. */
  locate({ kind, job, name, sha256 }: Exclude<StoredFile, { kind: 'blob' }>): Extent | null {
    const path = join(this.directory, job, name);
    if (!this.#renewIfSucceeded(job) || !existsSync(path)) return null;
    const header = this.#header(path);
    const { part, results } = header;
    if (part.sha256 !== sha256) throw this.#onCorrupt(path);
    const file = { path, contentBytes: lengthOf(header), onCorrupt: () => this.#onCorrupt(path) };
    if (kind === 'part') return { ...file, start: HEADER_BYTES, length: part.bytes };
    return results && { ...file, start: HEADER_BYTES + part.bytes, length: results.bytes };
  }

  /** Deletes a job's directory. `_SUCCESS` goes first, so that no crash leaves a partial output. */
  async delete(job: string): Promise<void> {
    const output = join(this.directory, job);
    if (existsSync(join(output, SUCCESS))) {
      rmSync(join(output, SUCCESS));
      await syncDirectory(output).catch(nullIfMissing);
    }
    await removeWithRetry(output);
    await syncDirectory(this.directory);
  }

  #header(path: string): Upload {
    const header = readHeader(path);
    if (header === null) throw this.#onCorrupt(path);
    return header;
  }

  /**
   * Logs a corrupt part, and returns its error. The file is kept, because the output would look
   * complete without it.
   */
  #onCorrupt(path: string): LispingError {
    this.#log.error({ event: 'file-corrupt', path }, "A job's output is corrupt. Check the disk");
    return corruptError(path);
  }

  #renewIfSucceeded(job: string): boolean {
    return existsSync(join(this.directory, job, SUCCESS)) && renew(join(this.directory, job));
  }

  async #perform(operation: StoreOperation): Promise<StoreStatus> {
    const output = join(this.directory, operation.output);
    // A repeated operation syncs again: the first one may have failed before it could.
    switch (operation.kind) {
      case 'make-output':
        mkdirSync(output, { recursive: true });
        await syncDirectory(this.directory);
        return 'ok';
      case 'make-temporary':
        if (!existsSync(join(output, TEMPORARY))) mkdirSync(join(output, TEMPORARY));
        break;
      case 'publish': {
        const { attempt, part } = operation;
        const source = join(output, TEMPORARY, attemptFileName(attempt));
        const target = join(output, partName(attempt.task));
        if (!existsSync(output)) return 'no-parent';
        // Nothing yields between these checks and the rename, so it never overwrites.
        if (!existsSync(target)) {
          if (!existsSync(source) || !holds(source, part)) return 'no-source';
          renameWithRetrySync(source, target);
        } else if (!holds(target, part)) return 'taken';
        break;
      }
      case 'make-success':
        if (partNamesIn(output).length < operation.parts) return 'no-source';
        await writeFile(join(output, SUCCESS), '', { flush: true });
        break;
      case 'delete-temporary':
        await removeWithRetry(join(output, TEMPORARY));
        await syncDirectory(output).catch(nullIfMissing);
        return 'ok';
      case 'delete-output':
        await this.delete(operation.output);
        return 'ok';
      case 'upload':
        return 'no-source'; // An upload has a body, so it arrives through `upload`.
      default:
        return unreachable(operation);
    }
    await syncDirectory(output);
    return 'ok';
  }

  #statusOf(cause: unknown): StoreStatus {
    if (errorCode(cause) === 'ENOENT') return 'no-parent';
    const error = writeError(this.directory, cause);
    this.#warn({}, isLispingError(error) ? error.message : String(error));
    return errorCode(error) === 'LISPING_E_DISK_FULL' ? 'full' : 'unknown';
  }
}

function partNamesIn(output: string): string[] {
  return readdirSync(output).filter((name) => v.is(partNameSchema, name));
}

function holds(path: string, { length, checksum }: PartIdentity): boolean {
  const header = readHeader(path);
  if (header === null) return false;
  const stored = identityOf(header.part);
  return stored.length === length && stored.checksum === checksum;
}

function lengthOf({ part, results }: Upload): number {
  return HEADER_BYTES + part.bytes + (results?.bytes ?? 0);
}

/** Returns null if the header is malformed, or does not match the length of the file. */
function readHeader(path: string): Upload | null {
  const header = Buffer.alloc(HEADER_BYTES);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, header);
  } finally {
    closeSync(fd);
  }
  const { success, output } = v.safeParse(uploadSchema, parseJson(header.toString()));
  return success && lengthOf(output) === contentBytesOf(path) ? output : null;
}

/** Yields the header and then `body`. Throws unless its lengths and hashes match the header. */
async function* withHeader(
  upload: Upload,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield Buffer.from(JSON.stringify(upload).padEnd(HEADER_BYTES));
  const { part, results } = upload;
  const partHash = createHash('sha256');
  const resultsHash = createHash('sha256');
  const length = part.bytes + (results?.bytes ?? 0);
  let received = 0;
  for await (const chunk of body) {
    const boundary = Math.max(0, part.bytes - received);
    partHash.update(chunk.subarray(0, boundary));
    resultsHash.update(chunk.subarray(boundary));
    received += chunk.length;
    if (received > length) break;
    yield chunk;
  }
  const isIntact =
    received === length &&
    partHash.digest('hex') === part.sha256 &&
    (results === null || resultsHash.digest('hex') === results.sha256);
  if (!isIntact) throw badRequest('the upload does not match its length or hash');
}
