// Chooses the default slots and heap limit of a replica, so that its tasks fit the machine or the
// container.
import { availableParallelism } from 'node:os';
import { memoryLimit, workersThatFit } from '@lisping/runtime/host';
import { MAX_SLOTS, TASK_MEMORY_BYTES } from '@lisping/core/protocol/limits';
import { REPLICA_DEFAULTS } from '../flags/cluster.ts';

const MIB = 2 ** 20;
/** The allowance for the daemon's own process. */
const DAEMON_BYTES = 256 * MIB;

interface ReplicaSize {
  readonly slots: number;
  readonly taskMemoryMiB: number;
}

/** Returns the size of each of the `replicas` that share this process's cores and memory. */
export function chooseReplicaSize(
  replicas: number,
  taskMemoryMiB: number = heapMiBThatFits(replicas),
): ReplicaSize {
  const tasks = workersThatFit(DAEMON_BYTES, taskMemoryMiB * MIB + TASK_MEMORY_BYTES);
  // Tasks can share a core, but not memory.
  const round = tasks < availableParallelism() ? Math.floor : Math.ceil;
  return { slots: Math.min(Math.max(1, round(tasks / replicas)), MAX_SLOTS), taskMemoryMiB };
}

/**
 * Returns a heap limit with which each replica can run one task. It is never less than a task's
 * budget for data.
 */
function heapMiBThatFits(replicas: number): number {
  const free = (memoryLimit().bytes - DAEMON_BYTES) / replicas - TASK_MEMORY_BYTES;
  const heapMiB = Math.floor(Math.max(free, TASK_MEMORY_BYTES) / MIB);
  return Math.min(heapMiB, REPLICA_DEFAULTS.taskMemoryMiB);
}
