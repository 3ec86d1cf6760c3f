// Keeps Hadoop from timing out a task while `map` or `reduce` blocks the main thread.
//
// A worker thread writes status lines directly to file descriptor 2, because a worker's
// `process.stderr` goes through the main thread. If one record takes longer than `stuckAfterMs`,
// the heartbeat stops, and Hadoop's timeout kills the task.
//
// Running out of memory aborts the process, so the thread also logs the job's position beforehand.
import { SHARE_ENV, Worker } from 'node:worker_threads';
import {
  createRecordWriter,
  createSharedRecord,
  describeSharedRecord,
  type CurrentRecord,
  type SharedRecord,
} from '@lisping/runtime/host';
import { POSITION_PREFIX, REPORTER_PREFIX } from './reporter.ts';

/** The main thread's handle on the heartbeat thread. */
export interface Heartbeat {
  /** Call this for every record and every group. */
  readonly onProgress: () => void;
  readonly currentRecord: CurrentRecord;
  /** Sets the status text that the heartbeat repeats. */
  readonly status: (text: string) => void;
}

export interface HeartbeatOptions {
  readonly timeoutMs: number;
  readonly stuckAfterMs: number;
}

const EVERY_MS_MAX = 10_000;
const BEATS_PER_TIMEOUT = 3;

/** The `workerData` of the heartbeat thread. */
interface HeartbeatData {
  readonly progress: Int32Array;
  readonly record: SharedRecord;
  readonly reporterPrefix: string;
  readonly positionPrefix: string;
  readonly everyMs: number;
  readonly stuckAfterMs: number;
}

/** Starts a heartbeat that fires at least three times per Hadoop timeout. */
export function startHeartbeat({ timeoutMs, stuckAfterMs }: HeartbeatOptions): Heartbeat {
  const progress = new Int32Array(new SharedArrayBuffer(4));
  const everyMs = Math.min(EVERY_MS_MAX, (timeoutMs || Infinity) / BEATS_PER_TIMEOUT);
  const workerData: HeartbeatData = {
    progress,
    record: createSharedRecord(),
    reporterPrefix: REPORTER_PREFIX,
    positionPrefix: POSITION_PREFIX,
    everyMs,
    stuckAfterMs,
  };
  // Share the environment: copying Hadoop's 1,700 variables would take a tenth of a small task's
  // time.
  const worker = new Worker(`(${beat.toString()})(${describeSharedRecord.toString()})`, {
    eval: true,
    workerData,
    env: SHARE_ENV,
    resourceLimits: THREAD_LIMITS,
  });
  worker.unref();
  worker.on('error', () => {}); // the task can still finish without a heartbeat
  return {
    onProgress() {
      progress[0]!++;
    },
    currentRecord: createRecordWriter(workerData.record),
    status: (text) => worker.postMessage(text),
  };
}

/** The thread runs this function from its source text, so it must not refer to anything outside. */
function beat(describe: typeof describeSharedRecord): void {
  const { writeSync } = process.getBuiltinModule('node:fs');
  const thread = process.getBuiltinModule('node:worker_threads');
  const { progress, record, reporterPrefix, positionPrefix, everyMs, stuckAfterMs } =
    thread.workerData as HeartbeatData; // set by startHeartbeat
  let status = 'busy';
  let seen = -1;
  let seenAt = performance.now();
  let isStuck = false;
  thread.parentPort?.on('message', (text: string) => void (status = text));
  const writeLine = (line: string): void => {
    try {
      writeSync(2, `${line}\n`);
    } catch {
      // The pipe is full and non-blocking. The next heartbeat will try again.
    }
  };
  // A full heap stalls the job on one record, while the garbage collector tries to make room.
  const heapBytes = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit;
  let previous: string | null = null;
  let logged = '';
  setInterval(() => {
    const current = describe(record);
    const isStalled = current === previous && process.memoryUsage.rss() > heapBytes / 2;
    const position = (isStalled && current?.replace(/[\r\n]/g, ' ')) || '';
    if (position !== logged) writeLine(`\n${positionPrefix}${position}`);
    previous = current;
    logged = position;
  }, 25);
  setInterval(() => {
    const now = performance.now();
    if (progress[0] !== seen) {
      seen = progress[0] ?? 0;
      seenAt = now;
      isStuck = false;
    } else if (!isStuck && now - seenAt > stuckAfterMs) {
      isStuck = true;
      writeLine(
        `lisping: no progress for ${Math.round(stuckAfterMs / 1000)} s; stopping the heartbeat`,
      );
    }
    if (!isStuck) writeLine(`${reporterPrefix}status:${status}`);
  }, everyMs);
}

/**
 * The limits of a task's helper threads. Each would reserve 512 MiB for code, which YARN counts as
 * virtual memory.
 */
export const THREAD_LIMITS = { codeRangeSizeMb: 32 } as const;
