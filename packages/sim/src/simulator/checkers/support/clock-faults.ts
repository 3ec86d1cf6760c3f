/** Finds the clock faults of a schedule. A node with a faulty clock may miss its timeouts. */
import type { NodeId } from '@lisping/core/protocol';
import { nodeName, PRIMARY, SUCCESSOR } from '../../cluster/nodes.ts';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { CheckContext } from '../checker.ts';

export function hasClockFault({ faults }: CheckContext, node: NodeId): boolean {
  const name = nodeName(node);
  return faults.some(({ kind, target }) => kind === 'clock' && target === name);
}

/**
 * Whether a fault moves a primary's clock ahead, which excuses a leftover directory. The primary
 * repeats a job's cleanup after the longest delay of a store operation. It cannot measure a jump of
 * its clock exactly, so each one makes the cleanup up to two ticks early, and a delayed request can
 * still create an empty directory.
 */
export function hasPrimaryClockJumpedAhead(faults: readonly Fault[]): boolean {
  return faults.some(
    (fault) =>
      fault.kind === 'clock' &&
      fault.offset > 0 &&
      (fault.target === nodeName(PRIMARY) || fault.target === nodeName(SUCCESSOR)),
  );
}
