/**
 * Decides whether a task's journaled failures fail its job. The primary applies this rule after
 * each new failure, and again during recovery in case its predecessor crashed before acting on it.
 */
import type { NodeId } from '../ids.ts';
import type { ProcessLost } from '../journal-entries.ts';
import type { TaskError } from '../plan.ts';
import { isLinkBroken } from './broken-links.ts';
import type { PrimaryState, ReplicaRecord, Task } from './state.ts';

/** A record is blamed once it has crashed the task process on this many different replicas. */
const CRASHED_REPLICAS_PER_RECORD = 3;

/** Returns the error that fails the task's job, or null if the task may be retried. */
export function fatalFailure(state: PrimaryState, task: Task): TaskError | null {
  // A stop is caused by the program or its input, so every attempt would repeat it.
  if (task.error?.code === 'LISPING_E_STOPPED') return task.error;
  const failures = task.failures.length;
  if (failures >= state.timing.attemptsPerTask) {
    return (
      task.error && { ...task.error, exhausted: { kind: task.kind, task: task.index, failures } }
    );
  }
  for (const { record } of task.processesLost) {
    const crashes = task.processesLost.filter((lost) => lost.record === record);
    const nodes = replicasOf(crashes);
    if (
      nodes.size < CRASHED_REPLICAS_PER_RECORD &&
      !crashedOnEveryReplica(state, task, crashes.length, nodes)
    ) {
      continue;
    }
    return {
      code: 'LISPING_E_TASK_DIED',
      message:
        `The process running ${task.kind} task ${task.index} crashed in the same record ` +
        `on ${nodes.size} ${nodes.size === 1 ? 'replica' : 'replicas'}`,
      record: { kind: 'record', input: '', offset: record, text: '' },
    };
  }
  return null;
}

/** Returns the distinct replicas on which these crashes happened. */
export function replicasOf(crashes: readonly ProcessLost[]): ReadonlySet<NodeId> {
  return new Set(crashes.map((lost) => lost.replica));
}

/**
 * The rule for small clusters: the retry limit is reached, and every member that can run the task
 * has seen the crash.
 */
function crashedOnEveryReplica(
  state: PrimaryState,
  task: Task,
  crashes: number,
  nodes: ReadonlySet<NodeId>,
): boolean {
  if (crashes < state.timing.attemptsPerTask) return false;
  const members = [...state.replicas.values()].filter(({ status }) => status === 'member');
  // Right after recovery there are no members yet, which says nothing about the cluster's size.
  if (members.length === 0) return false;
  return members.every((member) => nodes.has(member.id) || cannotFetchInput(state, member, task));
}

/**
 * Returns true if the task is a reduce, and the replica fails to fetch. The task would never get to
 * its record there, so it would keep crashing on the other replicas.
 */
function cannotFetchInput(state: PrimaryState, replica: ReplicaRecord, { kind }: Task): boolean {
  const now = state.lastEventAt;
  return (
    kind === 'reduce' &&
    state.replicas.values().some((source) => isLinkBroken(state, now, replica, source))
  );
}
