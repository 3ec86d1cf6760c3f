/** Learns from a run where faults can start: at its messages, writes, work and timers. */
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import type { Fate, WorldObserver } from '../../kernel/observer.ts';
import type { Names, UserEffect, UserProtocol } from '../protocol.ts';

/** An event at which a fault can start. */
export interface Trigger {
  readonly kind: 'message' | 'write' | 'work' | 'timer';
  readonly at: Microseconds;
  /** The node that sends, writes, works or gets the timer. */
  readonly node: string;
  /** The recipient of a message. Otherwise it is `node`. */
  readonly peer: string;
  /** The message or the written values. Otherwise it is null. */
  readonly content: unknown;
}

export class TriggerLog implements WorldObserver<UserProtocol> {
  /** In the order of time. */
  readonly triggers: Trigger[] = [];
  /** The durations of the timers that were set. */
  readonly timers: Set<Microseconds> = new Set();
  /**
   * The time of the last effect other than a message or a timer. Later events are likely to be mere
   * heartbeats.
   */
  busyUntil: Microseconds = 0;
  private readonly names: Names;
  private readonly until: Microseconds;

  /** Events after `until` are no triggers. */
  constructor(names: Names, until: Microseconds) {
    this.names = names;
    this.until = until;
  }

  sent(
    now: Microseconds,
    from: NodeId,
    to: NodeId,
    { message }: UserProtocol['message'],
    fate: Fate,
  ): void {
    if (fate === 'in-flight' && from !== to) this.add('message', now, from, to, message);
  }

  asked(now: Microseconds, node: NodeId, effect: UserEffect): void {
    this.busyUntil = now;
    if (effect.kind === 'write') this.add('write', now, node, node, effect.values);
    if (effect.kind === 'work') this.add('work', now, node, node, null);
  }

  timerFired(
    now: Microseconds,
    node: NodeId,
    _timer: number,
    effects: readonly UserEffect[],
  ): void {
    if (effects.length > 0) this.add('timer', now, node, node, null);
    this.noteTimers(effects);
  }

  processStarted(
    _now: Microseconds,
    _node: NodeId,
    _incarnation: number,
    effects: readonly UserEffect[],
  ): void {
    this.noteTimers(effects);
  }

  delivered(
    _now: Microseconds,
    _node: NodeId,
    _from: NodeId,
    _message: unknown,
    effects: readonly UserEffect[],
  ): void {
    this.noteTimers(effects);
  }

  completed(
    _now: Microseconds,
    _node: NodeId,
    _request: unknown,
    _result: unknown,
    effects: readonly UserEffect[],
  ): void {
    this.noteTimers(effects);
  }

  private noteTimers(effects: readonly UserEffect[]): void {
    for (const effect of effects) if (effect.kind === 'set-timer') this.timers.add(effect.after);
  }

  private add(
    kind: Trigger['kind'],
    at: Microseconds,
    from: NodeId,
    to: NodeId,
    content: unknown,
  ): void {
    if (at > this.until) return;
    const node = this.names.nameOf(from);
    const peer = this.names.nameOf(to);
    this.triggers.push({ kind, at, node, peer, content });
  }
}
