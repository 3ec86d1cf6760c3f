/**
 * Maps users' state machines onto the kernel's `Protocol`: node and timer names become integers,
 * and messages are keyed by a digest of their content.
 */
import { assert } from '@lisping/core';
import { mixKey } from '@lisping/runtime/host/instruments';
import type { CancelTimer, EffectId, Microseconds, NodeId, SetTimer } from '@lisping/core/protocol';
import type { KeyReader, Protocol } from '../kernel/machine.ts';
import type { WorldObserver } from '../kernel/observer.ts';
import type { MachineEffectResult, MachineEffect } from './machine.ts';
import { deepCopy, digestOf } from './plain-data.ts';
import type { BaseFault } from '../faults/fault.ts';
import { suggest } from '../faults/target.ts';

/** A message in flight, with its digest. */
export interface Envelope {
  readonly message: unknown;
  readonly digest: number;
}

/** A send as the kernel executes it. `name` is the recipient's name, for the timeline. */
interface SendEffect {
  readonly kind: 'send';
  readonly to: NodeId;
  readonly name: string;
  readonly message: Envelope;
}
interface SetTimerEffect extends SetTimer {
  readonly name: string;
}
type RequestEffect = Extract<MachineEffect, { readonly effect: number }>;
/** The effects that complete with a result. */
export type UserRequest = RequestEffect extends infer Each
  ? Each extends RequestEffect
    ? Omit<Each, 'effect'> & { readonly effect: EffectId }
    : never
  : never;

/** The effects that record something for the checks. */
export type RecordEffect = Extract<MachineEffect, { readonly kind: 'output' | 'call' | 'return' }>;

export type UserEffect = SendEffect | SetTimerEffect | CancelTimer | UserRequest | RecordEffect;

export type Write = Extract<UserRequest, { readonly kind: 'write' }>;

/** A write that was in progress when its node crashed. */
export interface InterruptedWrite {
  readonly write: Write;
  /** The number of its properties that have reached the disk, counting from the first. */
  readonly persisted: number;
}

/** An observer of a user's system, which has one hook in addition to the kernel's. */
export interface UserObserver extends WorldObserver<UserProtocol> {
  /** Follows the `faultApplied` of a crash, once for each write in progress, oldest first. */
  writeInterrupted?(now: Microseconds, node: NodeId, interrupted: InterruptedWrite): void;
}

export interface UserProtocol extends Protocol {
  readonly message: Envelope;
  readonly effect: UserEffect;
  readonly request: UserRequest;
  readonly result: MachineEffectResult;
  readonly payload: null;
  readonly fault: BaseFault;
  readonly hooks: UserObserver;
}

/** Keys a message by its whole content, so removing one leaves the draws of others unchanged. */
export class UserKeys implements KeyReader<UserProtocol> {
  low = 0;
  high = 0;
  content = 0;
  kind: string | null = null;
  readonly code = 0;
  readonly repeats = true;

  read(from: NodeId, to: NodeId, { message, digest }: Envelope): void {
    this.kind = kindOf(message);
    this.content = digest;
    this.low = mixKey(mixKey(mixKey(0x3f84d5b5, from), to), digest);
    this.high = Math.imul(digest ^ 0x2545f491, 0x85ebca6b) ^ (from << 16) ^ to;
  }

  digestOf(result: MachineEffectResult): number {
    return digestOf(result);
  }
}

/**
 * Returns the kind of a message, by which a fault can select it. That is its `kind` or `type`, or
 * else its first string, as in `{ op: 'vote' }`, `['vote', 3]` or `'vote'`.
 */
export function kindOf(message: unknown): string | null {
  if (typeof message === 'string') return message;
  if (typeof message !== 'object' || message === null) return null;
  if ('kind' in message && typeof message.kind === 'string') return message.kind;
  if ('type' in message && typeof message.type === 'string') return message.type;
  if (message instanceof Uint8Array) return null;
  return Object.values(message).find((field) => typeof field === 'string') ?? null;
}

/** Translates between names and ids, for the nodes and timers of one run. */
export class Names {
  readonly nodes: readonly string[];
  private readonly ids: ReadonlyMap<string, number>;
  private readonly timers: string[] = [];

  constructor(nodes: readonly string[]) {
    this.nodes = nodes;
    this.ids = new Map(nodes.map((name, node) => [name, node]));
  }

  nodeOf(name: string): NodeId | null {
    // The cast adds the brand to the node's index.
    return (this.ids.get(name) ?? null) as NodeId | null;
  }

  nameOf(node: NodeId): string {
    const name = this.nodes[node];
    assert(name !== undefined, 'every node has a name');
    return name;
  }

  timerOf(name: string): number {
    const index = this.timers.indexOf(name);
    return index >= 0 ? index : this.timers.push(name) - 1;
  }

  timerName(timer: number): string {
    return this.timers[timer] ?? '';
  }

  /** The error message for a name that is not a node. */
  unknownNode(name: string): string {
    return `Unknown node ${JSON.stringify(name)}. ${suggest(String(name), this.nodes, 'nodes')}`;
  }

  /** Validates and copies a user's effect, and converts it to the kernel's form. */
  translate(effect: MachineEffect): UserEffect {
    switch (effect.kind) {
      case 'send': {
        const to = this.nodeOf(effect.to);
        if (to === null) throw new Error(this.unknownNode(effect.to));
        const digest = digestOf(effect.message);
        const message = { message: deepCopy(effect.message), digest };
        return { kind: 'send', to, name: effect.to, message };
      }
      case 'set-timer': {
        const after = requireDuration(effect.after);
        return { kind: 'set-timer', timer: this.timerOf(effect.timer), after, name: effect.timer };
      }
      case 'cancel-timer':
        return { kind: 'cancel-timer', timer: this.timerOf(effect.timer) };
      case 'output':
        return { kind: 'output', value: deepCopy(effect.value) };
      case 'call':
        return { ...effect, input: deepCopy(effect.input) };
      case 'return':
        return { ...effect, output: deepCopy(requireResponse(effect.output)) };
      case 'write':
        return {
          kind: 'write',
          values: deepCopy(effect.values),
          effect: requireEffectId(effect.effect),
        };
      case 'read':
        return { ...effect, effect: requireEffectId(effect.effect) };
      case 'work':
        return {
          ...effect,
          duration: requireDuration(effect.duration),
          effect: requireEffectId(effect.effect),
        };
      default:
        // An untyped machine can push anything.
        throw new Error(
          `Unknown effect ${JSON.stringify(effect satisfies never)}. Valid kinds: send, set-timer, cancel-timer, write, read, work, output, call, return`,
        );
    }
  }
}

function requireEffectId(effect: number): EffectId {
  if (typeof effect !== 'number')
    throw new Error(
      'A write, read or work effect needs a numeric "effect" id, which is passed back to completed()',
    );
  return effect as EffectId; // the kernel only passes the id back
}

/**
 * In a history, undefined stands for no response, which every model accepts. A lost write would
 * then go unnoticed.
 */
function requireResponse(output: unknown): unknown {
  if (output !== undefined) return output;
  throw new Error(
    'The "output" of a return effect is undefined. Use null for a response without a value',
  );
}

function requireDuration(time: Microseconds): Microseconds {
  if (Number.isSafeInteger(time) && time >= 0) return time;
  throw new Error(`A duration must be a nonnegative integer of microseconds, got ${time}`);
}
