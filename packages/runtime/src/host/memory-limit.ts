// Finds how much memory this process may use, and derives the defaults that must fit in it. None of
// them changes the output of a program.
//
// For example, a container of 1 GiB on a machine with 64 cores gets 256 MiB of buffers and 2
// workers. One of 8 GiB gets 2 GiB and 8 workers.
import { availableParallelism, totalmem } from 'node:os';

const MIB = 2 ** 20;
/** The buffers of one task, if there is enough memory. */
const TASK_BUFFER_BYTES = 256 * MIB;
/** A run keeps this many workers even if their tasks then get smaller buffers. */
const WORKERS_MIN = 2;
const BUFFER_BYTES_DEFAULT = WORKERS_MIN * TASK_BUFFER_BYTES;
/** Every host broadcasts a join's table of up to this size, so a task must have room for one. */
const BUFFER_BYTES_MIN = 64 * MIB;
/** The share of the limit for buffers. The rest is for Node, the job's own data, and garbage. */
const BUFFER_SHARE = 1 / 4;
/** The allowance for a worker thread's code and heap, and its share of the main thread. */
const WORKER_BYTES = 192 * MIB;
/** More workers than this for each core only take memory, even while some wait for a server. */
const WORKERS_PER_CORE_MAX = 4;
/** The least memory that a worker thread takes once it has run a task. */
const WORKER_BYTES_MIN = 64 * MIB;

export interface MemoryLimit {
  readonly bytes: number;
  readonly setBy: 'machine' | 'container';
}

/** Returns the memory of the machine, or that of the process's container if that is less. */
export function memoryLimit(): MemoryLimit {
  const machine = totalmem();
  // Without a limit, Node reports 0, undefined or about 2 ** 64, depending on its version and the
  // system.
  const container = process.constrainedMemory() || Infinity;
  return container < machine
    ? { bytes: container, setBy: 'container' }
    : { bytes: machine, setBy: 'machine' };
}

/** Returns `wantedBytes` for the buffers of this process, or as much of it as fits. */
export function bufferBytesThatFit(wantedBytes: number = BUFFER_BYTES_DEFAULT): number {
  const share = Math.floor(memoryLimit().bytes * BUFFER_SHARE);
  return Math.min(wantedBytes, Math.max(share, BUFFER_BYTES_MIN));
}

/** Returns how many workers fit beside `reservedBytes`: at least one, and at most one per core. */
export function workersThatFit(
  reservedBytes: number = bufferBytesThatFit(),
  workerBytes: number = WORKER_BYTES,
): number {
  const fitting = Math.floor((memoryLimit().bytes - reservedBytes) / workerBytes);
  return Math.max(1, Math.min(fitting, availableParallelism()));
}

/** Lowers a value of `--workers` that is far above the cores or the memory. */
export function limitWorkers(given: number): number {
  const fitting = Math.max(1, Math.floor(memoryLimit().bytes / WORKER_BYTES_MIN));
  return Math.min(given, fitting, WORKERS_PER_CORE_MAX * availableParallelism());
}

/** The resources of a local run. */
export interface RunSize {
  readonly workers: number;
  /** The buffers of all workers together. */
  readonly bufferBytes: number;
}

/**
 * Completes `--workers` and `--max-memory`, which is in MiB. A further worker starts only if its
 * task gets full buffers, so a program that fits on two cores fits on any number.
 */
export function chooseRunSize(given: {
  readonly workers?: number | undefined;
  readonly maxMemory?: number | undefined;
}): RunSize {
  const limit = given.maxMemory === undefined ? undefined : given.maxMemory * MIB;
  const available = limit ?? bufferBytesThatFit(Infinity);
  const withFullBuffers = Math.max(WORKERS_MIN, Math.floor(available / TASK_BUFFER_BYTES));
  const workers = limitWorkers(
    given.workers ?? Math.min(withFullBuffers, workersThatFit(available)),
  );
  const wanted = Math.max(WORKERS_MIN, workers) * TASK_BUFFER_BYTES;
  return { workers, bufferBytes: limit ?? Math.min(wanted, available) };
}
