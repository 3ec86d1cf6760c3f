// The client of the primary's HTTP routes (primary/routes.ts), through which replicas and clients
// transfer files.
//
// A blob is an uploaded file, named by its SHA-256. A part is one task's output file. Its captured
// pairs are what the task has emitted, kept so that `run()` can return them as values.
import { buffer } from 'node:stream/consumers';
import { sha256Of } from '@lisping/runtime/bundle';
import { isLispingError } from '@lisping/core';
import type { TableVersions } from '@lisping/runtime/driver';
import type { Part } from '@lisping/storage/io';
import type { AttemptEvent } from '@lisping/runtime/local';
import { natural, type AttemptId, type NodeId, type StoreStatus } from '@lisping/core/protocol';
import * as v from 'valibot';
import { connectionError } from './errors.ts';
import type { HttpClient } from './http.ts';
import { clusterLogsSchema, type ClusterLogs, type LogsQuery } from './logs-api.ts';

/** The length and the SHA-256, in hexadecimal, of some bytes. */
export interface Digest {
  readonly bytes: number;
  readonly sha256: string;
}

/** Describes an attempt's upload: a part, followed by its captured pairs, if any. */
export interface Upload {
  readonly part: Omit<Part, 'name'>;
  readonly results: Digest | null;
}

/** A part of a finished job. */
export interface StoredPart extends Upload {
  readonly part: Part;
}

/** A file on the primary: a blob, a part of a finished job, or that part's captured pairs. */
export type StoredFile =
  | { readonly kind: 'blob'; readonly sha256: string }
  | {
      readonly kind: 'part' | 'results';
      readonly job: string;
      readonly name: string;
      /** The hash of the part. The primary refuses to serve another under its name. */
      readonly sha256: string;
    };

/** A part of the primary's log of a job's attempts. Times are milliseconds on its own clock. */
export interface AttemptPage {
  /** When the log was created. It changes if the primary has restarted or has dropped the log. */
  readonly created: number;
  readonly now: number;
  readonly events: readonly AttemptEvent[];
  readonly more: boolean;
}

/** The addresses of the replicas that have stopped responding. */
export interface FailedReplicas {
  /** The replicas that the primary declared lost within the requested period. */
  readonly lost: readonly string[];
  /** The replicas that are suspect now. */
  readonly suspect: readonly string[];
}

/** The header that carries an {@link Upload} as JSON. */
export const UPLOAD_HEADER = 'lisping-upload';

export const sha256Schema: v.GenericSchema<string> = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/));
export const partNameSchema: v.GenericSchema<string> = v.pipe(
  v.string(),
  v.regex(/^part-\d{5,10}$/),
);

export const tableVersionsSchema: v.GenericSchema<TableVersions> = v.record(v.string(), v.string());

const digest = { bytes: natural, sha256: sha256Schema };
const part = { bytes: natural, records: natural, sha256: sha256Schema };
const results = v.nullable(v.object(digest));
export const uploadSchema: v.GenericSchema<unknown, Upload> = v.object({
  part: v.object(part),
  results,
});
const storedPartsSchema = v.array(
  v.object({ part: v.object({ name: partNameSchema, ...part }), results }),
);
const statusSchema = v.picklist([
  'ok',
  'exists',
  'taken',
  'no-source',
  'no-parent',
  'full',
  'unknown',
]);

const failedReplicasSchema: v.GenericSchema<unknown, FailedReplicas> = v.object({
  lost: v.array(v.string()),
  suspect: v.array(v.string()),
});

const event = { at: v.number(), node: v.string() };
const attemptPageSchema: v.GenericSchema<unknown, AttemptPage> = v.object({
  created: v.number(),
  now: v.number(),
  more: v.boolean(),
  events: v.array(
    v.variant('kind', [
      v.object({ kind: v.literal('lost'), ...event }),
      v.object({
        kind: v.literal('started'),
        ...event,
        attempt: v.string(),
        id: v.object({ kind: v.picklist(['map', 'reduce']), task: natural, number: natural }),
        split: v.nullable(v.object({ file: natural, start: natural, length: natural })),
        isSpeculative: v.exactOptional(v.boolean()),
      }),
      v.object({
        kind: v.literal('ended'),
        ...event,
        attempt: v.string(),
        outcome: v.picklist(['committed', 'superseded', 'failed', 'killed', 'lost']),
        reason: v.exactOptional(v.string()),
        counters: v.exactOptional(v.record(v.string(), v.number())),
        output: v.exactOptional(v.union([natural, v.array(natural)])),
      }),
    ]),
  ),
});

/** Names an attempt within its job, in paths: `reduce-3.1.0`. */
export function attemptFileName({ kind, task, epoch, number }: AttemptId): string {
  return `${kind}-${task}.${epoch}.${number}`;
}

/**
 * Calls the primary. A method throws LISPING_E_CLUSTER_UNREACHABLE if it is worth retrying,
 * LISPING_E_INPUT_MISSING if the primary does not have a file, and LISPING_E_CLUSTER_CORRUPT if its
 * copy is corrupt. All methods are idempotent.
 */
export class PrimaryApi {
  readonly #http: HttpClient;
  readonly #endpoint: string;

  constructor(http: HttpClient, endpoint: string) {
    this.#http = http;
    this.#endpoint = endpoint;
  }

  /** Whether the primary has a blob. If so, its retention period starts again. */
  async hasBlob(sha256: string, signal?: AbortSignal): Promise<boolean> {
    const request = { method: 'HEAD', path: `/blobs/${sha256}`, signal };
    return (await this.#http.request(this.#endpoint, request)).resume().statusCode === 200;
  }

  /** @throws LISPING_E_INPUT_CHANGED if `body` has another hash, or LISPING_E_DISK_FULL. */
  async putBlob(
    sha256: string,
    body: Uint8Array | AsyncIterable<Uint8Array>,
    signal?: AbortSignal,
  ): Promise<void> {
    const request = { method: 'PUT', path: `/blobs/${sha256}`, body, signal };
    (await this.#http.request(this.#endpoint, request)).resume();
  }

  /** Reads a whole blob into memory, and verifies it. */
  async getBlob(sha256: string, signal?: AbortSignal): Promise<Buffer> {
    const data = await buffer(this.read({ kind: 'blob', sha256 }, { signal }));
    if (sha256Of(data) === sha256) return data;
    throw connectionError(this.#endpoint, `blob ${sha256} is corrupt`);
  }

  /**
   * Yields `length` bytes from `offset`, by default the whole file. A transfer that breaks after
   * making progress is resumed, so the consumer may pause for longer than the idle timeout.
   */
  async *read(
    file: StoredFile,
    options: { offset?: number; length?: number; signal?: AbortSignal | undefined } = {},
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const { length = Infinity, signal } = options;
    const folder = file.kind === 'part' ? 'parts' : 'results';
    const path =
      file.kind === 'blob'
        ? `/blobs/${file.sha256}`
        : `/jobs/${file.job}/${folder}/${file.name}/${file.sha256}`;
    let offset = options.offset ?? 0;
    const end = offset + length;
    while (offset < end) {
      const start = offset;
      const headers = { range: `bytes=${start}-${end === Infinity ? '' : end - 1}` };
      const request = { method: 'GET', path, headers, signal };
      const chunks: AsyncIterable<Buffer> = await this.#http.request(this.#endpoint, request);
      try {
        for await (const chunk of chunks) {
          offset += chunk.length;
          yield chunk;
        }
        return;
      } catch (error) {
        signal?.throwIfAborted();
        if (offset === start) throw connectionError(this.#endpoint, error);
      }
    }
  }

  /**
   * Performs the store operation `upload`. `body` is the part, followed by its captured pairs. A
   * failed request gives `unknown`.
   */
  async upload(
    attempt: AttemptId,
    upload: Upload,
    body: Uint8Array | AsyncIterable<Uint8Array>,
    signal?: AbortSignal,
  ): Promise<StoreStatus> {
    const path = `/jobs/${attempt.job}/attempts/${attemptFileName(attempt)}`;
    const headers = { [UPLOAD_HEADER]: JSON.stringify(upload) };
    const request = { method: 'PUT', path, headers, body, signal };
    try {
      return await this.#http.json(this.#endpoint, request, statusSchema);
    } catch (error) {
      if (isLispingError(error) || signal?.aborted === true) return 'unknown';
      throw error;
    }
  }

  /** Lists the parts of a job that has succeeded, in order. */
  listParts(job: string, signal?: AbortSignal): Promise<StoredPart[]> {
    const request = { method: 'GET', path: `/jobs/${job}/parts`, signal };
    return this.#http.json(this.#endpoint, request, storedPartsSchema);
  }

  /** Reads the log of a job's attempts from index `from`. The first request starts the log. */
  readAttempts(job: string, from: number, signal?: AbortSignal): Promise<AttemptPage> {
    const request = { method: 'GET', path: `/jobs/${job}/attempt-log/${from}`, signal };
    return this.#http.json(this.#endpoint, request, attemptPageSchema);
  }

  /** Lists the replicas that have failed within the last `milliseconds`. */
  listFailedReplicas(milliseconds: number, signal?: AbortSignal): Promise<FailedReplicas> {
    const request = { method: 'GET', path: `/failed-replicas/${Math.ceil(milliseconds)}`, signal };
    return this.#http.json(this.#endpoint, request, failedReplicasSchema);
  }

  /**
   * Asks the primary to connect to a replica. Resolves to a description of the failure, or null.
   */
  probe(node: NodeId, endpoint: string, signal?: AbortSignal): Promise<string | null> {
    const body = JSON.stringify({ node, endpoint });
    const request = { method: 'POST', path: '/probe', body, signal };
    return this.#http.json(this.#endpoint, request, v.nullable(v.string()));
  }

  /** Reads what tasks have printed, from every replica. */
  readLogs(query: LogsQuery, signal?: AbortSignal): Promise<ClusterLogs> {
    const request = { method: 'POST', path: '/logs', body: JSON.stringify(query), signal };
    return this.#http.json(this.#endpoint, request, clusterLogsSchema);
  }

  /** Stores the credentials for a job's remote input. */
  async putCredentials(job: string, credentials: string, signal?: AbortSignal): Promise<void> {
    const body = JSON.stringify(credentials);
    const request = { method: 'PUT', path: `/jobs/${job}/credentials`, body, signal };
    (await this.#http.request(this.#endpoint, request)).resume();
  }

  /** Returns null if the job has no credentials. */
  getCredentials(job: string, signal?: AbortSignal): Promise<string | null> {
    const request = { method: 'GET', path: `/jobs/${job}/credentials`, signal };
    return this.#http.json(this.#endpoint, request, v.nullable(v.string()));
  }

  /**
   * Stores the versions of the lake tables that a run reads. `run` is the text that all its job ids
   * contain.
   */
  async putTableVersions(
    run: string,
    versions: TableVersions,
    signal?: AbortSignal,
  ): Promise<void> {
    const request = {
      method: 'PUT',
      path: `/runs/${run}/table-versions`,
      body: JSON.stringify(versions),
      signal,
    };
    (await this.#http.request(this.#endpoint, request)).resume();
  }

  getTableVersions(run: string, signal?: AbortSignal): Promise<TableVersions> {
    const request = { method: 'GET', path: `/runs/${run}/table-versions`, signal };
    return this.#http.json(this.#endpoint, request, tableVersionsSchema);
  }

  /** Deletes a job's credentials, and its output once no running job reads it. */
  async deleteOutput(job: string, signal?: AbortSignal): Promise<void> {
    const request = { method: 'DELETE', path: `/jobs/${job}`, signal };
    (await this.#http.request(this.#endpoint, request)).resume();
  }
}
