/**
 * Traces the work that a crash or a corrupt disk destroys. The state machines emit no effect for
 * such a loss, so this reads the replica's real state at the moment of the fault.
 */
import type { AttemptId, Microseconds, NodeId } from '@lisping/core/protocol';
import type { Fault } from '../cluster/faults/fault.ts';
import { nodeName, nodeOfName, replicaIndex } from '../cluster/nodes.ts';
import type { ReplicaView, WorldView } from '../cluster/observer.ts';
import { attemptNamer } from './describe.ts';

/** The last `fault` event has destroyed a running attempt or a map's output on `node`. */
export interface LostEvent {
  readonly at: Microseconds;
  readonly node: string;
  readonly event: 'lost';
  readonly what: 'attempt' | 'output';
  /** The attempt that was running, or that has written the output. */
  readonly subject: string;
}

export class LossTracer {
  private readonly write: (event: LostEvent) => void;
  private readonly jobs: number;
  private world: WorldView | null = null;
  private lastFault: Fault | null = null;

  constructor(write: (event: LostEvent) => void, jobs: number) {
    this.write = write;
    this.jobs = jobs;
  }

  begin(world: WorldView): void {
    this.world = world;
  }

  /** Called just before a fault acts. */
  faultApplied(at: Microseconds, fault: Fault): void {
    this.lastFault = fault;
    const node = nodeOfName(fault.target, this.world?.replicas ?? 0);
    if (node === null) return;
    if (fault.kind === 'corruption') this.loseOutputs(at, node);
    if (fault.kind !== 'crash' && fault.kind !== 'crash-at-write') return;
    for (const attempt of this.replicaAt(node)?.workspaces ?? []) {
      this.lose(at, node, 'attempt', attempt);
    }
  }

  /** Called before the disk is wiped, which includes the outputs that the crash has just synced. */
  processStopped(at: Microseconds, node: NodeId): void {
    const fault = this.lastFault;
    const isWiped = fault?.kind === 'crash' && fault.disk === 'wiped';
    if (isWiped && fault.target === nodeName(node)) this.loseOutputs(at, node);
  }

  private loseOutputs(at: Microseconds, node: NodeId): void {
    for (const { attempt } of this.replicaAt(node)?.held ?? []) {
      this.lose(at, node, 'output', attempt);
    }
  }

  private lose(at: Microseconds, node: NodeId, what: LostEvent['what'], attempt: AttemptId): void {
    const subject = attemptNamer(this.jobs)(attempt);
    this.write({ at, node: nodeName(node), event: 'lost', what, subject });
  }

  private replicaAt(node: NodeId): ReplicaView | undefined {
    const index = replicaIndex(node);
    return index < 0 ? undefined : this.world?.replica(index);
  }
}
