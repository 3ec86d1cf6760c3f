/** Instantiates the kernel's generic types for the MapReduce protocol. */
import type {
  Effect,
  EffectId,
  EffectResult,
  Message,
  MessageKind,
  StoreStatus,
} from '@lisping/core/protocol';
import type { QueuedEvent } from '../kernel/event-queue.ts';
import type { Protocol } from '../kernel/machine.ts';
import type { WorldObserver } from '../kernel/observer.ts';
import { Operation } from '../kernel/operation.ts';
import type { Process } from '../kernel/process.ts';
import type { World } from '../kernel/world.ts';
import type { Fault, TaskFault } from './faults/fault.ts';
import type { PartContent } from './task-result.ts';
import type { ClusterHooks } from './observer.ts';
import type { AttemptDir } from './replica/attempt-dir.ts';
import type { StoredMapOutput } from './replica/disk.ts';

/** An effect that completes with a result. */
export type Request = Extract<Effect, { readonly effect: EffectId }>;

/** The body of a response: the fetched map outputs (null if missing), or the store's status. */
export type Payload = readonly (StoredMapOutput | null)[] | StoreStatus;

export interface MapReduce extends Protocol {
  readonly message: Message;
  readonly effect: Effect;
  readonly request: Request;
  readonly result: EffectResult;
  readonly payload: Payload;
  readonly fault: Fault;
  readonly operation: ClusterOperation;
  readonly hooks: ClusterHooks;
  readonly interest: Interest;
}

/** An operation with the extra state that the cluster's hosts need. */
export class ClusterOperation extends Operation<MapReduce> {
  /** The directory of the attempt that issued it. Deleting the directory closes the operation. */
  workspace: AttemptDir<ClusterOperation> | null = null;
  /** For a task execution, the fault that makes its user code fail. */
  taskFault: TaskFault | null = null;
  /** For a task execution, the fraction that was done at `progressAt`. */
  progress = 0;
  progressAt: number = this.issued;
  /** For an upload, the part being uploaded. */
  content: PartContent | null = null;
}

export type ClusterWorld = World<MapReduce>;
export type ClusterProcess = Process<MapReduce>;
export type ClusterEvent = QueuedEvent<MapReduce>;

/** Observes a simulated cluster. Every hook is optional. */
export interface Observer extends WorldObserver<MapReduce>, ClusterHooks {}

/**
 * Limits the events that an observer receives through `sent`, `delivered`, `timerFired`, `asked`
 * and `completed`. Most events are heartbeats and fetches, and passing each to every observer took
 * a quarter of the run time.
 */
export interface Interest {
  /** Only the events of primaries, or only those of replicas. */
  readonly of?: 'primaries' | 'replicas';
  /** The message kinds for `sent` and `delivered`. */
  readonly messages?: readonly MessageKind[];
  /** If false, skips heartbeat responses that are plain acknowledgments. */
  readonly bareAnswers?: false;
  /** The effect kinds for `asked` and `completed`. */
  readonly effects?: readonly Effect['kind'][];
}
