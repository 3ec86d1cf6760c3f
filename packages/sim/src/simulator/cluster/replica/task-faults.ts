/** The faults that are active on one replica, and the effect of a task fault on an attempt. */
import type { AttemptId, Microseconds, TaskError } from '@lisping/core/protocol';
import type { TaskFault } from '../faults/fault.ts';
import type { DiskSlowFault } from '../../faults/fault.ts';
import type { CrashPoint } from '../../faults/crash-point.ts';

export class ReplicaFaults {
  diskFull = false;
  slowDisks: Iterable<DiskSlowFault> = [];
  /** Whether segments fetched from other replicas are corrupted on arrival. */
  corruptsReads = false;
  /** Those of all replicas. */
  taskFaults: Iterable<TaskFault> = [];
  crashPoints: ReadonlySet<CrashPoint> = new Set();

  /** Returns the fault that affects an attempt starting now on this replica, if any. */
  taskFaultFor(replica: string, { kind, task }: AttemptId): TaskFault | null {
    for (const fault of this.taskFaults) {
      const isHere = fault.target === '*' || fault.target === replica;
      if (isHere && (fault.task === '*' || fault.task === `${kind}-${task}`)) return fault;
    }
    return null;
  }
}

/** A failing attempt ends halfway. A hanging one lasts until it times out or the fault ends. */
export function faultedDuration(
  fault: TaskFault,
  now: Microseconds,
  duration: Microseconds,
  timeout: Microseconds,
): Microseconds {
  if (fault.effect !== 'hangs') return Math.ceil(duration / 2);
  return Math.max(1, Math.min(timeout, fault.until - now));
}

/**
 * The hint of an injected error. It replaces the error code's default hint, which would blame the
 * user's code.
 */
const INJECTED_HINT =
  'An injected task fault outlasted every retry. End the fault sooner, or apply it to fewer replicas.';

/** The error that a task fault injects. Its text is journaled, so it feeds the trace hash. */
export function taskFaultError(fault: TaskFault, { kind, task }: AttemptId): TaskError {
  if (fault.effect === 'hangs') {
    return {
      code: 'LISPING_E_TASK_STUCK',
      message: `An injected fault made ${kind} task ${task} hang`,
      hint: INJECTED_HINT,
    };
  }
  return {
    code: 'LISPING_E_TASK_FAILED',
    message: `An injected fault made ${kind} task ${task} throw`,
    hint: INJECTED_HINT,
  };
}
