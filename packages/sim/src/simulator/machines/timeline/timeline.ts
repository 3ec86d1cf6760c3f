/**
 * Describes a recorded run of a user's system as one entry per event: a node's input and the
 * effects that it produced. The entries explain a failure, and locate the first difference between
 * two runs.
 */
import { assert, formatSeconds } from '@lisping/core';
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import { baseFaultEndText, faultLocation, baseFaultText } from '../../faults/describe.ts';
import type { BaseFault, BaseFaultKind } from '../../faults/fault.ts';
import type { Fate } from '../../kernel/observer.ts';
import type { TimelineLine } from '../../kernel/timeline.ts';
import { formatError } from '../format-error.ts';
import type { MachineEffectResult } from '../machine.ts';
import { isPlainObject } from '../plain-data.ts';
import {
  kindOf,
  type Envelope,
  type InterruptedWrite,
  type UserEffect,
  type UserRequest,
  type Names,
} from '../protocol.ts';
import type { Violation } from '../run.ts';
import { excerpt, focusTime, lineOf, type Entry } from './excerpt.ts';
import { describeInterruptedWrite } from './interrupted-write.ts';
import { formatValue, ValueSeries } from './values.ts';

/**
 * The faults that keep a message in the network. A timeline with one of them ends with the messages
 * that are missing.
 */
const DELAYING_KINDS: readonly BaseFaultKind[] = ['hold', 'delay', 'reorder'];
/** The most missing messages that a timeline lists. */
const MAX_MISSING = 4;

const FATE_VERBS = { lost: 'drops', cut: 'blocks', duplicate: 'duplicates' } as const;

/** A message that has entered the network. */
interface Transit {
  readonly sentAt: Microseconds;
  /** Infinity while the message is in flight. */
  arrivedAt: Microseconds;
  readonly to: NodeId;
  /** The message and its sender. */
  readonly text: string;
}

/** Where a message or an operation came from. */
interface Origin {
  readonly entry: Entry;
  /** The message or the written values, as that entry shows them. */
  readonly content: string;
}

export class MachineTimeline {
  /** All entries, in order. */
  readonly entries: Entry[] = [];
  private readonly names: Names;
  private readonly values = new ValueSeries();
  private readonly origins = new Map<Envelope | UserEffect, Origin>();
  /** In the order of sending. */
  private readonly transits = new Map<Envelope, Transit>();
  /** What each node's disk would hold if all of its writes had survived. */
  private readonly written = new Map<string, Record<string, unknown>>();
  private hasFaults = false;
  private hasDelays = false;

  constructor(names: Names) {
    this.names = names;
  }

  /** Returns the lines that explain the violation. The last one states it. */
  format(violation: Violation): TimelineLine[] {
    const { name, detail } = violation;
    const at = focusTime(violation);
    const text = detail === '' ? name : `${name}: ${detail}`;
    return [
      ...excerpt(this.entries, violation),
      ...this.missingMessages(at),
      { at, node: 'check', text, isViolation: true, title: name },
    ];
  }

  /** Returns a line for every entry. */
  formatAll(): TimelineLine[] {
    return this.entries.map(lineOf);
  }

  /** Returns lines for the oldest and the newest messages that are in the network at this time. */
  private missingMessages(at: Microseconds): TimelineLine[] {
    if (!this.hasDelays) return [];
    const missing = [...this.transits.values()].filter(
      ({ sentAt, arrivedAt }) => sentAt < at && arrivedAt > at,
    );
    const alike = Map.groupBy(missing, ({ to, text }) => `${to} ${text}`);
    const distinct = [...alike.values()].flatMap((same) => same.slice(0, 1));
    const shown = new Set([
      ...distinct.slice(0, MAX_MISSING / 2),
      ...distinct.slice(-MAX_MISSING / 2),
    ]);
    return [...shown].map(({ sentAt, to, text }) => ({
      at,
      node: this.names.nameOf(to),
      text: `has not received ${text}, sent at ${formatSeconds(sentAt)}`,
      isViolation: false,
    }));
  }

  // ------------------------------------------------------------------ events

  faultApplied(now: Microseconds, fault: BaseFault): void {
    this.hasFaults = true;
    this.hasDelays ||= DELAYING_KINDS.includes(fault.kind);
    this.add(now, faultLocation(fault), baseFaultText(fault), 'fault');
  }

  faultEnded(now: Microseconds, fault: BaseFault): void {
    const text = baseFaultEndText(fault);
    if (text !== null) this.add(now, faultLocation(fault), text, 'fault');
  }

  healed(now: Microseconds): void {
    if (this.hasFaults) this.add(now, 'world', 'all faults healed', 'fault');
  }

  started(now: Microseconds, node: NodeId, effects: readonly UserEffect[]): void {
    this.addEvent(now, node, { text: 'starts', category: 'idle' }, effects);
  }

  /** The disk shows which of the writes before the crash have survived. */
  restarted(
    now: Microseconds,
    node: NodeId,
    disk: ReadonlyMap<string, unknown>,
    effects: readonly UserEffect[],
  ): void {
    const name = this.names.nameOf(node);
    const stored = Object.fromEntries(disk);
    const content =
      disk.size === 0 ? 'an empty disk' : `the disk ${formatValue(stored, this.written.get(name))}`;
    this.written.set(name, stored);
    this.addEvent(now, node, { text: `restarts with ${content}`, category: 'fault' }, effects);
  }

  sent(now: Microseconds, from: NodeId, to: NodeId, envelope: Envelope, fate: Fate): void {
    const text = this.describeMessage(envelope, from);
    if (fate === 'in-flight')
      this.transits.set(envelope, { sentAt: now, arrivedAt: Infinity, to, text });
    else
      this.addNetworkEvent(
        now,
        `${FATE_VERBS[fate]} ${text} to ${this.names.nameOf(to)}`,
        envelope,
      );
  }

  undelivered(now: Microseconds, node: NodeId, from: NodeId, envelope: Envelope): void {
    const text = this.describeMessage(envelope, from);
    this.noteArrival(now, envelope);
    this.addNetworkEvent(now, `drops ${text}: ${this.names.nameOf(node)} is down`, envelope);
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    envelope: Envelope,
    effects: readonly UserEffect[],
  ): void {
    const text = `receives ${this.describeMessage(envelope, from)}`;
    this.noteArrival(now, envelope);
    this.addEvent(
      now,
      node,
      { text, category: 'traffic', cause: this.originOf(envelope).entry },
      effects,
    );
  }

  timerFired(now: Microseconds, node: NodeId, timer: number, effects: readonly UserEffect[]): void {
    const text = `timer ${this.names.timerName(timer)}`;
    this.addEvent(now, node, { text, category: 'idle' }, effects);
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: UserRequest,
    result: MachineEffectResult,
    effects: readonly UserEffect[],
  ): void {
    const { entry, content } = this.originOf(request);
    const text =
      result.kind === 'disk-full' ? 'write fails (disk full)' : resultText(request, content);
    const category = request.kind === 'write' ? 'write' : 'idle';
    this.addEvent(now, node, { text, category, cause: entry }, effects);
  }

  writeInterrupted(now: Microseconds, node: NodeId, interrupted: InterruptedWrite): void {
    const { entry, content } = this.originOf(interrupted.write);
    const text = describeInterruptedWrite(interrupted, content);
    this.addEvent(now, node, { text, category: 'fault', cause: entry }, []);
  }

  machineThrew(now: Microseconds, node: NodeId, error: unknown): void {
    this.add(now, this.names.nameOf(node), `throws ${formatError(error)}`, 'record');
  }

  // ------------------------------------------------------------------ entries

  private add(at: Microseconds, node: string, text: string, category: Entry['category']): void {
    this.entries.push({ at, node, text, exactText: text, category });
  }

  private addNetworkEvent(at: Microseconds, text: string, envelope: Envelope): void {
    const cause = this.originOf(envelope).entry;
    this.entries.push({ at, node: 'network', text, exactText: text, category: 'traffic', cause });
  }

  /**
   * Adds the entry for one call of a handler. `input` describes the event as if it had no effects.
   */
  private addEvent(
    at: Microseconds,
    node: NodeId,
    input: Pick<Entry, 'text' | 'category' | 'cause'>,
    effects: readonly UserEffect[],
  ): void {
    const name = this.names.nameOf(node);
    const described = effects.map((effect) => ({ effect, content: this.contentOf(name, effect) }));
    const shown = described.filter(({ effect }) => CATEGORIES[effect.kind] !== 'idle');
    const entry = {
      at,
      node: name,
      text: withEffects(input.text, shown),
      exactText: withEffects(input.text, described),
      category: mostNotable([input.category, ...effects.map(({ kind }) => CATEGORIES[kind])]),
      cause: input.cause,
    };
    this.entries.push(entry);
    for (const { effect, content } of described) {
      this.origins.set(effect.kind === 'send' ? effect.message : effect, { entry, content });
      if (effect.kind === 'write')
        this.written.set(name, { ...this.written.get(name), ...effect.values });
    }
  }

  /**
   * Returns the text that follows an effect's verb. A long value is compared with the node's last
   * one of the same sort.
   */
  private contentOf(node: string, effect: UserEffect): string {
    const format = (value: unknown, ...sort: readonly unknown[]): string =>
      this.values.format([node, effect.kind, ...sort].join(), value);
    switch (effect.kind) {
      case 'send':
        return format(effect.message.message, effect.name, kindOf(effect.message.message));
      case 'write':
        return format(effect.values, Object.keys(effect.values));
      case 'output':
        return format(effect.value, isPlainObject(effect.value) && effect.value['kind']);
      case 'call':
        return format(effect.input, kindOf(effect.input)) + idSuffix(effect);
      case 'return':
        return format(effect.output) + idSuffix(effect);
      case 'read':
        return effect.key;
      case 'work':
        return `${effect.duration / 1_000_000} s`;
      case 'set-timer':
        return `${effect.name} to ${effect.after} µs`;
      case 'cancel-timer':
        return this.names.timerName(effect.timer);
    }
  }

  private originOf(subject: Envelope | UserRequest): Origin {
    const origin = this.origins.get(subject);
    assert(origin !== undefined, 'every message and operation is an effect of an earlier event');
    return origin;
  }

  private describeMessage(envelope: Envelope, from: NodeId): string {
    return `${this.originOf(envelope).content} from ${this.names.nameOf(from)}`;
  }

  private noteArrival(now: Microseconds, envelope: Envelope): void {
    const transit = this.transits.get(envelope);
    if (transit !== undefined) transit.arrivedAt = Math.min(transit.arrivedAt, now);
  }
}

const CATEGORIES: Readonly<Record<UserEffect['kind'], Entry['category']>> = {
  output: 'record',
  call: 'record',
  return: 'record',
  write: 'write',
  send: 'traffic',
  read: 'traffic',
  work: 'traffic',
  'set-timer': 'idle',
  'cancel-timer': 'idle',
};

function mostNotable(categories: readonly Entry['category'][]): Entry['category'] {
  const ranking = ['fault', 'record', 'write', 'traffic'] as const;
  return ranking.find((category) => categories.includes(category)) ?? 'idle';
}

const VERBS: Readonly<Record<UserEffect['kind'], string>> = {
  output: 'outputs',
  call: 'calls',
  return: 'returns',
  write: 'writes',
  send: 'sends',
  read: 'reads',
  work: 'works for',
  'set-timer': 'sets timer',
  'cancel-timer': 'cancels timer',
};

/** Joins an input and its effects, as in `timer tick → sends ping to b and c, reads term`. */
function withEffects(
  input: string,
  effects: readonly { readonly effect: UserEffect; readonly content: string }[],
): string {
  let text = input;
  let lastMessage: string | null = null;
  for (const [index, { effect, content }] of effects.entries()) {
    const phrase = `${index === 0 ? ' →' : ','} ${VERBS[effect.kind]} ${content}`;
    if (effect.kind !== 'send') text += phrase;
    else if (content === lastMessage) text += ` and ${effect.name}`;
    else text += `${phrase} to ${effect.name}`;
    lastMessage = effect.kind === 'send' ? content : null;
  }
  return text;
}

function idSuffix({ id }: { readonly id?: number | string }): string {
  return id === undefined ? '' : ` (call ${id})`;
}

function resultText({ kind }: UserRequest, content: string): string {
  switch (kind) {
    case 'write':
      return `persisted ${content}`;
    case 'read':
      return `finished reading ${content}`;
    case 'work':
      return 'finished working';
  }
}
