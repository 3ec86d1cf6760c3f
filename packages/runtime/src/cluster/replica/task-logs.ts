// Keeps what attempts have printed, for `lisping logs`. The log of a running attempt is in memory.
// When it ends, it becomes a file of JSON, which is named by the attempt's key and is not synced.
// An empty file `JOB.evicted` records that logs of that job were deleted before their time.
import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode, formatCount, parseJson } from '@lisping/core';
import { natural, nodeIdSchema, type AttemptId, type NodeId } from '@lisping/core/protocol';
import * as v from 'valibot';
import { throttledWarning, type Logger } from '../transport/log.ts';
import {
  attemptLogSchema,
  logsQuerySchema,
  type AttemptLog,
  type LogsQuery,
  type ReplicaLogs,
} from '../transport/logs-api.ts';
import { badRequest, readJsonRequest, sendJson, type Route } from '../transport/server.ts';
import { attemptKey } from './workspace.ts';

/** A log keeps this much of the start of an attempt's output, and as much of its end. */
const EDGE_BYTES = 32 * 1024;
const ERROR_LINES = 10;
const TOTAL_BYTES_MAX = 64 * 2 ** 20;
/** A file takes at least one block. Counting that also bounds the number of files. */
const BLOCK_BYTES = 4096;
const AGE_MAX_MS = 24 * 3600 * 1000;
const SWEEP_INTERVAL_MS = 60_000;
const EVICTED = '.evicted';

/** The start and the end of what one attempt prints. */
export class Printed {
  #kept = Buffer.alloc(0);
  #length = 0;
  /** The number of bytes that have been printed, including those that were not kept. */
  total = 0;

  add(bytes: Buffer): void {
    if (this.#kept.length === 0) this.#kept = Buffer.alloc(3 * EDGE_BYTES);
    this.total += bytes.length;
    for (let done = 0; done < bytes.length;) {
      if (this.#length === this.#kept.length) {
        this.#kept.copyWithin(EDGE_BYTES, 2 * EDGE_BYTES);
        this.#length -= EDGE_BYTES;
      }
      const copied = bytes.copy(this.#kept, this.#length, done);
      this.#length += copied;
      done += copied;
    }
  }

  read(): Pick<AttemptLog, 'text' | 'omittedBytes'> {
    const kept = this.#kept.subarray(0, this.#length);
    if (this.total <= 2 * EDGE_BYTES) return { text: kept.toString(), omittedBytes: 0 };
    // Cut between lines, unless one line fills the space.
    const head = kept.subarray(0, kept.lastIndexOf('\n', EDGE_BYTES - 1) + 1 || EDGE_BYTES);
    const end = kept.subarray(-EDGE_BYTES);
    const tail = end.subarray(end.subarray(0, -1).indexOf('\n') + 1);
    const omittedBytes = this.total - head.length - tail.length;
    const marker = `[${formatCount(omittedBytes)} bytes omitted]`;
    return {
      text: `${head.toString().replace(/\n$/, '')}\n${marker}\n${tail.toString()}`,
      omittedBytes,
    };
  }

  lastLines(): string {
    return this.read().text.trimEnd().split('\n').slice(-ERROR_LINES).join('\n');
  }
}

export class TaskLogs {
  readonly #directory: string;
  readonly #bytesMax: number;
  readonly #warn: ReturnType<typeof throttledWarning>;
  readonly #running = new Map<string, () => AttemptLog>();
  /** The files by name, oldest first. Their `bytes` add up to `#bytes`. */
  readonly #files = new Map<string, { readonly bytes: number; readonly writtenAt: number }>();
  #bytes = 0;
  /** Changes to the directory run one after the other. */
  #changes = Promise.resolve();
  #sweeper: NodeJS.Timeout | undefined;

  constructor(directory: string, log: Logger, bytesMax: number = TOTAL_BYTES_MAX) {
    this.#directory = directory;
    this.#bytesMax = bytesMax;
    this.#warn = throttledWarning(log, 'task-log-failed');
  }

  /** Finds the logs on disk, and starts to delete expired ones. Call it first. */
  async recover(): Promise<void> {
    await mkdir(this.#directory, { recursive: true });
    const names = await readdir(this.#directory);
    const files = await Promise.all(
      names.map(async (name) => ({ name, stats: await stat(join(this.#directory, name)) })),
    );
    files.sort((a, b) => a.stats.mtimeMs - b.stats.mtimeMs);
    for (const { name, stats } of files) this.#add(name, stats.size, stats.mtimeMs);
    this.#change(() => this.#sweep());
    this.#sweeper = setInterval(() => this.#change(() => this.#sweep()), SWEEP_INTERVAL_MS).unref();
  }

  /** Serves an attempt's log from now on. Call the result when the attempt has ended. */
  begin(attempt: AttemptId, printed: Printed): (state: AttemptLog['state']) => void {
    const key = attemptKey(attempt);
    this.#running.set(key, () => ({ attempt, state: 'running', ...printed.read() }));
    return (state) => {
      this.#running.delete(key);
      if (printed.total === 0) return;
      const log: AttemptLog = { attempt, state, ...printed.read() };
      this.#change(() => this.#write(key, JSON.stringify(log)));
      this.#change(() => this.#sweep());
    };
  }

  /** Returns the first logs that fit in `bytesMax` of JSON. */
  async read({ jobs, task }: LogsQuery, bytesMax: number): Promise<ReplicaLogs> {
    const prefixes = jobs.map((job) => `${job}.${task === null ? '' : `${task}.`}`);
    const matches = (name: string): boolean =>
      !name.endsWith(EVICTED) && prefixes.some((prefix) => name.startsWith(prefix));
    const running = new Map(
      [...this.#running].filter(([key]) => matches(key)).map(([key, read]) => [key, read()]),
    );
    await this.#changes;
    const keys = new Set([...running.keys(), ...[...this.#files.keys()].filter(matches)]);
    const attempts: AttemptLog[] = [];
    let omittedAttempts = 0;
    let bytes = 0;
    for (const key of [...keys].sort(new Intl.Collator('en', { numeric: true }).compare)) {
      const log = running.get(key) ?? (await this.#readFile(key));
      if (log === null || log.text === '') continue;
      bytes += Buffer.byteLength(JSON.stringify(log));
      if (bytes <= bytesMax) attempts.push(log);
      else omittedAttempts++;
    }
    const hasEvicted = jobs.some((job) => this.#files.has(job + EVICTED));
    return { attempts, omittedAttempts, hasEvicted };
  }

  /** Resolves once the logs of all attempts that have ended are on disk. */
  async close(): Promise<void> {
    clearInterval(this.#sweeper);
    await this.#changes;
  }

  /** Returns null for a file that has just been deleted, or that a crash has truncated. */
  async #readFile(name: string): Promise<AttemptLog | null> {
    const json = await readFile(join(this.#directory, name), 'utf8').catch(() => '');
    const log = v.safeParse(attemptLogSchema, parseJson(json));
    return log.success ? log.output : null;
  }

  /**
   * Queues a change to the directory. A failure is only logged, since a task must not fail because
   * of its log.
   */
  #change(change: () => Promise<void>): void {
    this.#changes = this.#changes
      .then(change)
      .catch((error: unknown) =>
        this.#warn({ code: errorCode(error) }, "Cannot update the tasks' logs"),
      );
  }

  #add(name: string, size: number, writtenAt: number): void {
    const bytes = Math.max(1, Math.ceil(size / BLOCK_BYTES)) * BLOCK_BYTES;
    this.#files.set(name, { bytes, writtenAt });
    this.#bytes += bytes;
  }

  async #write(name: string, text: string): Promise<void> {
    if (this.#files.has(name)) return;
    this.#add(name, Buffer.byteLength(text), Date.now());
    await writeFile(join(this.#directory, name), text);
  }

  async #sweep(): Promise<void> {
    for (const [name, { bytes, writtenAt }] of this.#files) {
      const isExpired = Date.now() - writtenAt > AGE_MAX_MS;
      if (!isExpired && this.#bytes <= this.#bytesMax) return;
      this.#files.delete(name);
      this.#bytes -= bytes;
      await rm(join(this.#directory, name), { force: true });
      if (!isExpired && !name.endsWith(EVICTED))
        await this.#write(name.replace(/\..*/, EVICTED), '');
    }
  }
}

const requestSchema = v.object({ node: nodeIdSchema, query: logsQuerySchema, bytesMax: natural });

/** Serves the logs of the replica `self` to the primary. */
export function logsRoute(self: NodeId, logs: TaskLogs): Route {
  return {
    method: 'POST',
    path: /^\/task-logs$/,
    async handle(request, response) {
      const { node, query, bytesMax } = await readJsonRequest(requestSchema, request);
      if (node !== self) throw badRequest('this address belongs to another replica');
      sendJson(response, await logs.read(query, bytesMax));
    },
  };
}
