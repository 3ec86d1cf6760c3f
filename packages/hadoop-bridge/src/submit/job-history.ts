// Reads a job's history file: how the job has ended, its counters, and its failed attempts. The
// application master writes this file to the job's staging directory, and closes it before it tells
// YARN that the job has ended. So no history server is needed, and every cluster gives the same
// answers.
//
// The file has two lines of header, and then one event in JSON per line, about 7 KB for each task.
// The event that ends the job is the last. Each attempt of the master writes its own file,
// `JOB_ATTEMPT.jhist`, into which it copies what it recovers. A killed master leaves a cut file.
// Sources: JobHistoryEventHandler.java, EventWriter.java and Events.avpr of Hadoop 2.10 to 3.5.
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { compareStrings } from '@lisping/core';
import { exists, type FileStatus, type Hdfs } from '@lisping/storage/hdfs';
import { nullOnErrorCode } from '@lisping/storage/io';
import * as v from 'valibot';
import type { ContainerRef } from '../yarn/container-log.ts';
import type { Status } from '../yarn/mapreduce-job.ts';
import type { ClusterConfig } from './cluster-config.ts';
import type { Properties } from './http/job-xml.ts';
import type { HadoopCounter } from './output/counters.ts';

/** Returns the properties that make the master leave a history file where the client expects it. */
export function historyProperties({ staging }: ClusterConfig): Properties {
  return {
    'yarn.app.mapreduce.am.staging-dir': staging,
    // The master keeps a staging directory whose name matches, so the client must delete it.
    'mapreduce.task.files.preserve.filepattern': 'job_.*',
    // Hadoop 3 defaults to Avro's binary encoding, which Hadoop 2.7 cannot write.
    'mapreduce.jobhistory.jhist.format': 'json',
  };
}

/** How a job has ended, in the ResourceManager's terms. */
export interface Ending extends Status {
  /** Null if the job has not succeeded, or if its master has recorded no counters. */
  readonly counters: readonly HadoopCounter[] | null;
}

/** A task that has never succeeded. */
export interface FailedTask {
  readonly kind: 'map' | 'reduce';
  /** Zero-based. */
  readonly number: number;
  /** The task's failed attempts, in the order in which they ended. There is at least one. */
  readonly attempts: readonly FailedAttempt[];
}

interface FailedAttempt extends ContainerRef {
  /** The exception, or the reason that YARN has killed the container. */
  readonly diagnostics: string;
}

/** The last event takes about 12 KB, and more if the job has many counters. */
const TAIL_BYTES = 256 * 1024;
const COUNTERS_ATTEMPTS = 5;
const RETRY_MS = 1000;

/** The history of the job whose staging directory is `directory`. */
export class JobHistory {
  readonly directory: string;
  readonly #hdfs: Hdfs;

  constructor(hdfs: Hdfs, directory: string) {
    this.directory = directory;
    this.#hdfs = hdfs;
  }

  /** Returns null if the job has not ended, or if its master did not live to record that. */
  async readEnding(): Promise<Ending | null> {
    const event = await this.#readLastEvent();
    if (v.is(JOB_FINISHED, event)) {
      const counters = event.totalCounters.groups.flatMap(({ name: group, counts }) =>
        counts.map(({ name, value }) => ({ group, name, total: value })),
      );
      // A pass whose filters skip all partitions has no task, and so nothing to count.
      const hasTasks = event.finishedMaps + event.finishedReduces > 0;
      const known = counters.length === 0 && hasTasks ? null : counters;
      return { state: 'FINISHED', finalStatus: 'SUCCEEDED', diagnostics: '', counters: known };
    }
    if (!v.is(JOB_ENDED, event)) return null;
    const diagnostics = event.diagnostics?.string ?? '';
    return { state: 'FINISHED', finalStatus: event.jobStatus, diagnostics, counters: null };
  }

  /**
   * Returns the counters of a job that has succeeded, or null if it has left none. Retries first,
   * since an observer NameNode may not know the closed file yet.
   */
  async readCounters(): Promise<readonly HadoopCounter[] | null> {
    for (let attempt = 1; ; attempt++) {
      const counters = (await this.readEnding())?.counters ?? null;
      if (counters !== null || attempt === COUNTERS_ATTEMPTS) return counters;
      await sleep(RETRY_MS);
    }
  }

  /**
   * Returns the tasks that have a failed attempt and no successful one. Those that have failed the
   * job come first, since the others were only killed before their next attempt could succeed.
   */
  async readFailedTasks(): Promise<FailedTask[]> {
    const file = await this.#findFile();
    if (file === undefined) return [];
    const containers = new Map<string, ContainerRef>(); // by attempt
    const failures = new Map<string, FailedAttempt[]>(); // by task
    const fatal = new Set<string>();
    const input = Readable.from(this.#hdfs.open(file.path));
    for await (const line of createInterface({ input })) {
      const event = parseEvent(line);
      if (v.is(ATTEMPT_STARTED, event)) {
        const node = `${event.trackerName}:${event.httpPort}`;
        containers.set(event.attemptId, { node, container: event.containerId });
      } else if (v.is(ATTEMPT_FAILED, event)) {
        const container = containers.get(event.attemptId) ?? { node: '', container: '' };
        failures.getOrInsert(event.taskid, []).push({ ...container, diagnostics: event.error });
      } else if (v.is(TASK_ENDED, event)) {
        if (event.status === 'SUCCEEDED') failures.delete(event.taskid);
        if (event.status === 'FAILED') fatal.add(event.taskid);
      }
    }
    return [...failures]
      .sort(([a], [b]) => Number(fatal.has(b)) - Number(fatal.has(a)) || compareStrings(a, b))
      .map(([id, attempts]) => ({
        kind: id.includes('_r_') ? 'reduce' : 'map',
        number: Number(id.slice(id.lastIndexOf('_') + 1)),
        attempts,
      }));
  }

  /** Finds the file of the master's last attempt. */
  async #findFile(): Promise<FileStatus | undefined> {
    if (!(await exists(this.#hdfs, this.directory))) return undefined;
    const attemptOf = ({ path }: FileStatus): number =>
      Number(/_(\d+)\.jhist$/.exec(path)?.[1] ?? 0);
    const files = (await this.#hdfs.list(this.directory)).filter((file) => attemptOf(file) > 0);
    return files.sort((a, b) => attemptOf(a) - attemptOf(b)).at(-1);
  }

  /** Returns undefined if there is no file, or if the master is still writing it. */
  async #readLastEvent(): Promise<unknown> {
    const file = await this.#findFile();
    if (file === undefined) return undefined;
    const line = await nullOnErrorCode(this.#readLastLine(file), 'LISPING_E_INPUT_CHANGED');
    return line === null ? undefined : parseEvent(line);
  }

  async #readLastLine({ path, length }: FileStatus): Promise<string> {
    for (let bytes = TAIL_BYTES; ; bytes *= 4) {
      const offset = Math.max(0, length - bytes);
      const text = (await buffer(this.#hdfs.open(path, { offset }))).toString().trimEnd();
      const start = text.lastIndexOf('\n') + 1;
      if (start > 0 || offset === 0) return text.slice(start);
    }
  }
}

/**
 * Returns the fields of the event on a line, or undefined for a line that is cut or has no event.
 * Avro wraps the fields in an object whose only key is the name of their record.
 */
function parseEvent(line: string): unknown {
  const parsed = v.safeParse(LINE, line);
  return parsed.success ? Object.values(parsed.output.event)[0] : undefined;
}

const LINE = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ event: v.record(v.string(), v.unknown()) }),
);

const COUNTER = v.object({ name: v.string(), value: v.number() });
const JOB_FINISHED = v.object({
  finishedMaps: v.number(),
  finishedReduces: v.number(),
  totalCounters: v.object({
    groups: v.array(v.object({ name: v.string(), counts: v.array(COUNTER) })),
  }),
});
/**
 * The state is SUCCEEDED if a second master has only found that the first one had committed. ERROR
 * is no end: a master that loses its ResourceManager records it, and YARN may start another.
 */
const JOB_ENDED = v.object({
  jobStatus: v.picklist(['SUCCEEDED', 'FAILED', 'KILLED']),
  diagnostics: v.nullish(v.object({ string: v.string() })),
});
const ATTEMPT_STARTED = v.object({
  attemptId: v.string(),
  trackerName: v.string(),
  httpPort: v.number(),
  containerId: v.string(),
});
const ATTEMPT_FAILED = v.object({
  taskid: v.string(),
  attemptId: v.string(),
  status: v.literal('FAILED'),
  error: v.string(),
});
const TASK_ENDED = v.object({
  taskid: v.string(),
  attemptId: v.optional(v.never()),
  status: v.string(),
});
