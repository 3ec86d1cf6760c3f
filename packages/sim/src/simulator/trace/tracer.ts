/**
 * Turns a run into a stream of plain, JSON-serializable events, for `--trace` and the HTML report.
 * The tracer runs only on request, and the trace hash does not depend on it.
 */
import type {
  Effect,
  Message,
  Microseconds,
  NodeId,
  ScoreboardEntry,
} from '@lisping/core/protocol';
import { nodeName, PRIMARY, SUCCESSOR } from '../cluster/nodes.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import type { Fate } from '../kernel/observer.ts';
import type { Observer } from '../cluster/protocol.ts';
import type { WorldView } from '../cluster/observer.ts';
import {
  attemptNamer,
  traceEntry,
  describeResult,
  effectSubject,
  messageDetail,
  messageSubject,
  operationSubject,
  traceAttempt,
  type AttemptNamer,
  type TracedAttempt,
  type TracedEntry,
} from './describe.ts';
import { LossTracer, type LostEvent } from './losses.ts';

/**
 * One event of a schedule. `at` is the simulated time in microseconds. `node` is a node name such
 * as `replica-3`, or `world` for faults and for the phases of the run. `subject` names the attempt,
 * job, epoch or sequence number that the event concerns.
 */
export type TraceEvent = { readonly at: Microseconds; readonly node: string } & (
  | { readonly event: 'started'; readonly incarnation: number }
  | { readonly event: 'stopped'; readonly reason: 'crashed' | 'exited' }
  | { readonly event: 'paused' | 'resumed' }
  /** `node` sent a message. `fate` says what the network does with it. */
  | {
      readonly event: 'sent';
      readonly to: string;
      readonly message: string;
      readonly subject: string;
      /** A summary of the payload. May be empty. */
      readonly detail: string;
      readonly fate: Fate;
      /** For the report of an aborted attempt, such as `lease-expired`. */
      readonly abortReason?: string;
      /** For the first `location-request` of a reduce, which it sends as it gets a slot. */
      readonly starts?: { readonly job: string; readonly partition: number };
    }
  /** A message reached `node`. It is `undelivered` if no process was running there. */
  | {
      readonly event: 'delivered' | 'undelivered';
      readonly from: string;
      readonly message: string;
      readonly subject: string;
      readonly detail: string;
      /** For an `assign`: the attempt that `subject` names. */
      readonly id?: TracedAttempt;
      /** For an `epoch-notice`. */
      readonly epoch?: number;
    }
  | { readonly event: 'timer'; readonly timer: number }
  /** An asynchronous effect started. For a fetch, `peer` is the source replica. */
  | {
      readonly event: 'began';
      readonly effect: string;
      readonly subject: string;
      readonly peer?: string;
    }
  /** An asynchronous effect completed. */
  | {
      readonly event: 'completed';
      readonly effect: string;
      readonly subject: string;
      readonly result: string;
      readonly peer?: string;
    }
  /** A running attempt was stopped (`abandon`), or a map output was deleted (`discard`). */
  | { readonly event: 'dropped'; readonly effect: 'abandon' | 'discard'; readonly subject: string }
  | LostEvent
  /** An attempt's user code finished. */
  | {
      readonly event: 'executed';
      readonly attempt: string;
      readonly id: TracedAttempt;
      readonly failed: boolean;
    }
  /** The output store applied an operation that `node` had requested. */
  | {
      readonly event: 'store';
      readonly operation: string;
      readonly subject: string;
      readonly answer: string;
    }
  /** A primary created the marker of a new epoch. */
  | { readonly event: 'epoch'; readonly epoch: number }
  /** Journal entries became durable. */
  | { readonly event: 'journal'; readonly epoch: number; readonly entries: readonly TracedEntry[] }
  /** The primary's scoreboard entry for a replica changed. */
  | {
      readonly event: 'scoreboard';
      readonly replica: string;
      readonly state: ScoreboardEntry['state'];
      /** The number of attempts that the scoreboard lists as running on the replica. */
      readonly running: number;
      /** The number of map outputs that the scoreboard lists as stored on the replica. */
      readonly held: number;
    }
  | { readonly event: 'job-completed'; readonly job: string; readonly status: string }
  /** A state machine threw an exception, which is a bug in the protocol. */
  | { readonly event: 'threw'; readonly error: string }
  | { readonly event: 'fault' | 'repaired'; readonly fault: Fault }
  /** Fault injection ended. All jobs must finish within `bound` microseconds. */
  | { readonly event: 'healed'; readonly bound: Microseconds }
  | { readonly event: 'end'; readonly verdict: string }
);

type Write = (event: TraceEvent) => void;

const WORLD = 'world';

/** Returns an observer that calls `write` for every event. `jobs` is the number of jobs. */
export function tracer(write: Write, jobs: number): Observer {
  const scoreboards = new ScoreboardTracer(write);
  const losses = new LossTracer(write, jobs);
  const nameOf = attemptNamer(jobs);
  const afterEvent = (at: Microseconds, node: NodeId, effects: readonly Effect[]): void => {
    for (const effect of effects) traceEffect(write, at, node, effect, nameOf);
    scoreboards.sample(at, node);
  };
  return {
    ...simpleHooks(write, jobs),
    begin: (world) => {
      scoreboards.begin(world);
      losses.begin(world);
    },
    faultApplied: (at, fault) => {
      write({ at, node: WORLD, event: 'fault', fault });
      losses.faultApplied(at, fault);
    },
    processStopped: (at, node, reason) => {
      write({ at, node: nodeName(node), event: 'stopped', reason });
      losses.processStopped(at, node);
    },
    processStarted: (at, node, incarnation, effects) => {
      write({ at, node: nodeName(node), event: 'started', incarnation });
      scoreboards.reset(node);
      afterEvent(at, node, effects);
    },
    delivered: (at, node, from, message, effects) => {
      write(arrival('delivered', at, node, from, message, jobs));
      afterEvent(at, node, effects);
    },
    timerFired: (at, node, timer, effects) => {
      write({ at, node: nodeName(node), event: 'timer', timer });
      afterEvent(at, node, effects);
    },
    completed: (at, node, request, result, effects) => {
      write({
        at,
        node: nodeName(node),
        event: 'completed',
        effect: request.kind,
        subject: effectSubject(request, nameOf),
        result: describeResult(result),
        ...peerOf(request),
      });
      afterEvent(at, node, effects);
    },
  };
}

/** The hooks for events that do not return effects from a state machine. */
function simpleHooks(write: Write, jobs: number): Observer {
  const nameOf = attemptNamer(jobs);
  return {
    processPaused: (at, node) => write({ at, node: nodeName(node), event: 'paused' }),
    processResumed: (at, node) => write({ at, node: nodeName(node), event: 'resumed' }),
    sent: (at, from, to, message, fate) =>
      write({
        at,
        node: nodeName(from),
        event: 'sent',
        to: nodeName(to),
        message: message.kind,
        subject: messageSubject(message, nameOf),
        detail: messageDetail(message),
        fate,
        ...(message.kind === 'report' &&
          message.outcome.kind === 'aborted' && { abortReason: message.outcome.reason }),
        ...(message.kind === 'location-request' &&
          message.cursor === 0 && { starts: { job: message.job, partition: message.partition } }),
      }),
    undelivered: (at, node, from, message) =>
      write(arrival('undelivered', at, node, from, message, jobs)),
    executed: (at, node, { attempt, error }) =>
      write({
        at,
        node: nodeName(node),
        event: 'executed',
        attempt: nameOf(attempt),
        id: traceAttempt(attempt, jobs),
        failed: error !== null,
      }),
    storeApplied: (at, issuer, operation, answer) =>
      write({
        at,
        node: nodeName(issuer),
        event: 'store',
        operation: operation.kind,
        subject: operationSubject(operation, nameOf),
        answer,
      }),
    journalCreated: (at, node, epoch) => write({ at, node: nodeName(node), event: 'epoch', epoch }),
    journalDurable: (at, node, epoch, _first, entries) =>
      write({
        at,
        node: nodeName(node),
        event: 'journal',
        epoch,
        entries: entries.map((entry) => traceEntry(entry, nameOf)),
      }),
    jobCompleted: (at, node, { job, status }) =>
      write({ at, node: nodeName(node), event: 'job-completed', job, status }),
    machineThrew: (at, node, error) =>
      write({ at, node: nodeName(node), event: 'threw', error: String(error) }),
    faultEnded: (at, fault) => write({ at, node: WORLD, event: 'repaired', fault }),
    healed: (at, bound) => write({ at, node: WORLD, event: 'healed', bound }),
    end: (at, verdict) => write({ at, node: WORLD, event: 'end', verdict }),
  };
}

function traceEffect(
  write: Write,
  at: Microseconds,
  node: NodeId,
  effect: Effect,
  nameOf: AttemptNamer,
): void {
  switch (effect.kind) {
    case 'run-map':
    case 'fetch':
    case 'run-reduce':
    case 'store':
    case 'plan':
    case 'journal-list':
    case 'journal-create':
    case 'journal-read':
    case 'journal-checkpoint':
    case 'journal-write':
      return write({
        at,
        node: nodeName(node),
        event: 'began',
        effect: effect.kind,
        subject: effectSubject(effect, nameOf),
        ...peerOf(effect),
      });
    case 'abandon':
    case 'discard':
      return write({
        at,
        node: nodeName(node),
        event: 'dropped',
        effect: effect.kind,
        subject: effectSubject(effect, nameOf),
      });
    case 'send':
    case 'journal-delete':
    case 'set-timer':
    case 'cancel-timer':
    case 'step-down':
    case 'job-completed':
    case 'status-received':
      return; // These have hooks of their own.
  }
}

function peerOf(effect: Effect): { readonly peer?: string } {
  return effect.kind === 'fetch' ? { peer: nodeName(effect.from) } : {};
}

function arrival(
  event: 'delivered' | 'undelivered',
  at: Microseconds,
  node: NodeId,
  from: NodeId,
  message: Message,
  jobs: number,
): TraceEvent {
  return {
    at,
    node: nodeName(node),
    event,
    from: nodeName(from),
    message: message.kind,
    subject: messageSubject(message, attemptNamer(jobs)),
    detail: messageDetail(message),
    ...(message.kind === 'assign' && { id: traceAttempt(message.attempt, jobs) }),
    ...(message.kind === 'epoch-notice' && { epoch: message.epoch }),
  };
}

/** With more replicas than this, the scoreboard is sampled once per tick, not after every event. */
const MAX_UNSAMPLED_REPLICAS = 500;

/** Emits an event whenever an entry on a primary's scoreboard changes. */
class ScoreboardTracer {
  private readonly write: Write;
  private world: WorldView | null = null;
  private readonly known = new Map<NodeId, Map<NodeId, ScoreboardEntry>>();
  private sampledAt: Microseconds = 0;

  constructor(write: Write) {
    this.write = write;
  }

  begin(world: WorldView): void {
    this.world = world;
  }

  /** A restarted primary begins with an empty scoreboard. */
  reset(node: NodeId): void {
    this.known.delete(node);
  }

  sample(at: Microseconds, node: NodeId): void {
    const { world } = this;
    if (world === null || (node !== PRIMARY && node !== SUCCESSOR)) return;
    const isLarge = world.replicas > MAX_UNSAMPLED_REPLICAS;
    if (isLarge && at - this.sampledAt < world.timing.tickInterval) return;
    this.sampledAt = at;
    const known = this.known.getOrInsertComputed(node, () => new Map());
    for (const entry of world.scoreboard(node)) {
      const { id: replica, state, running, mapOutputs: held } = entry;
      const old = known.get(replica);
      if (old?.state === state && old.running === running && old.mapOutputs === held) continue;
      known.set(replica, entry);
      const name = nodeName(replica);
      this.write({
        at,
        node: nodeName(node),
        event: 'scoreboard',
        replica: name,
        state,
        running,
        held,
      });
    }
  }
}
