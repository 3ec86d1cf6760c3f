/**
 * Records a run of a user's system as one line per event: a node's input and the effects that it
 * produced. The lines explain a failure, and locate the first difference between two runs.
 */
import type { Microseconds, NodeId } from '@lisping/protocol';
import {
  baseFaultEndText,
  faultLocation,
  baseFaultText,
  formatSeconds,
} from '../faults/describe.ts';
import type { BaseFault, BaseFaultKind } from '../faults/fault.ts';
import type { Fate, WorldObserver } from '../kernel/observer.ts';
import { omittedLines, type TimelineLine } from '../kernel/timeline.ts';
import type { View, Violation } from './run.ts';
import type { UserProtocol, UserEffect, UserRequest, Names } from './protocol.ts';
import type { MachineEffectResult } from './machine.ts';
import { formatError } from './format-error.ts';

interface Entry extends TimelineLine {
  /** The text including timer effects, which readers do not need. Used to compare two runs. */
  readonly exactText: string;
  /** Lines about faults take priority when the timeline is shortened. */
  readonly isFault: boolean;
  /** True for a first start, a timer, a read or work that has no effect other than on timers. A timeline omits it. */
  readonly isIdle: boolean;
}

/** The approximate length to which a timeline is shortened. */
const MAX_LINES = 40;

/** The faults that keep a message in the network. A timeline with one of them ends with the messages that are missing. */
const DELAYING_KINDS: readonly BaseFaultKind[] = ['hold', 'delay', 'reorder'];
/** The most missing messages that a timeline lists. */
const MAX_MISSING = 3;

/** A message that was sent, and has not arrived. */
interface InFlight {
  readonly sentAt: Microseconds;
  readonly to: NodeId;
  /** The message and its sender. */
  readonly text: string;
}

export class MachineTimeline implements WorldObserver<UserProtocol> {
  private readonly entries: Entry[] = [];
  private readonly names: Names;
  private readonly view: View;
  /** In the order of sending. */
  private readonly inFlight: InFlight[] = [];
  private hasFaults = false;
  private hasDelays = false;

  constructor(names: Names, view: View) {
    this.names = names;
    this.view = view;
  }

  /** All entries, before shortening. */
  get lines(): readonly Entry[] {
    return this.entries;
  }

  private add(at: Microseconds, node: string, text: string, isFault = false): void {
    this.entries.push({
      at,
      node,
      text,
      exactText: text,
      isViolation: false,
      isFault,
      isIdle: false,
    });
  }

  private addEvent(
    at: Microseconds,
    node: NodeId,
    cause: string,
    effects: readonly UserEffect[],
    { isAlwaysShown = false } = {},
  ): void {
    const shownEffects = effects.map(effectText).filter((text) => text !== '');
    const name = this.names.nameOf(node);
    this.entries.push({
      at,
      node: name,
      text: withEffects(cause, shownEffects),
      exactText: withEffects(
        cause,
        effects.map((effect) => this.exactEffectText(effect)),
      ),
      isViolation: false,
      isFault: false,
      isIdle: shownEffects.length === 0 && !isAlwaysShown,
    });
  }

  private exactEffectText(effect: UserEffect): string {
    if (effect.kind === 'set-timer') return `sets timer ${effect.name} to ${effect.after} µs`;
    if (effect.kind !== 'cancel-timer') return effectText(effect);
    return `cancels timer ${this.names.timerName(effect.timer)}`;
  }

  faultApplied(now: Microseconds, fault: BaseFault): void {
    this.hasFaults = true;
    this.hasDelays ||= DELAYING_KINDS.includes(fault.kind);
    this.add(now, faultLocation(fault), baseFaultText(fault), true);
  }

  faultEnded(now: Microseconds, fault: BaseFault): void {
    const text = baseFaultEndText(fault);
    if (text !== null) this.add(now, faultLocation(fault), text, true);
  }

  healed(now: Microseconds): void {
    if (this.hasFaults) this.add(now, 'world', 'all faults healed', true);
  }

  processStarted(
    now: Microseconds,
    node: NodeId,
    incarnation: number,
    effects: readonly UserEffect[],
  ): void {
    if (incarnation === 1) return this.addEvent(now, node, 'starts', effects);
    // The disk shows which of the writes before the crash have survived.
    const disk = this.view.disk(this.names.nameOf(node));
    const content =
      disk.size === 0 ? 'an empty disk' : `the disk ${formatValue(Object.fromEntries(disk))}`;
    this.addEvent(now, node, `restarts with ${content}`, effects, { isAlwaysShown: true });
  }

  sent(now: Microseconds, from: NodeId, to: NodeId, envelope: Envelope, fate: Fate): void {
    const text = this.describeMessage(envelope, from);
    if (fate === 'in-flight') this.inFlight.push({ sentAt: now, to, text });
    else this.add(now, 'network', `${FATE_VERBS[fate]} ${text} to ${this.names.nameOf(to)}`);
  }

  undelivered(now: Microseconds, node: NodeId, from: NodeId, envelope: Envelope): void {
    const text = this.describeMessage(envelope, from);
    this.noteArrival(node, text);
    this.add(now, 'network', `drops ${text}: ${this.names.nameOf(node)} is down`);
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    envelope: Envelope,
    effects: readonly UserEffect[],
  ): void {
    const text = this.describeMessage(envelope, from);
    this.noteArrival(node, text);
    this.addEvent(now, node, `receives ${text}`, effects, { isAlwaysShown: true });
  }

  private describeMessage({ message }: Envelope, from: NodeId): string {
    return `${formatValue(message)} from ${this.names.nameOf(from)}`;
  }

  private noteArrival(node: NodeId, text: string): void {
    const index = this.inFlight.findIndex((each) => each.to === node && each.text === text);
    if (index >= 0) this.inFlight.splice(index, 1);
  }

  timerFired(now: Microseconds, node: NodeId, timer: number, effects: readonly UserEffect[]): void {
    const cause = `timer ${this.names.timerName(timer)}`;
    this.addEvent(now, node, cause, effects);
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: UserRequest,
    result: MachineEffectResult,
    effects: readonly UserEffect[],
  ): void {
    this.addEvent(now, node, resultText(request, result), effects, {
      isAlwaysShown: request.kind === 'write',
    });
  }

  machineThrew(now: Microseconds, node: NodeId, error: unknown): void {
    this.add(now, this.names.nameOf(node), `throws ${formatError(error)}`);
  }

  /** A copy with only the entries up to and including time `at`. */
  upTo(at: Microseconds): MachineTimeline {
    const prefix = new MachineTimeline(this.names, this.view);
    for (const entry of this.entries) if (entry.at <= at) prefix.entries.push(entry);
    return prefix;
  }

  /** The shortened timeline, ending with the violation. */
  format({ name, detail, at }: Violation): TimelineLine[] {
    const text = detail === '' ? name : `${name}: ${detail}`;
    const lines = shorten(collapseRepeats(this.entries.filter(({ isIdle }) => !isIdle)));
    const violation = { at, node: 'check', text, isViolation: true, title: name };
    return [...lines, ...this.missingMessages(at), violation];
  }

  /** Returns a line for each of the oldest messages that are still in the network. */
  private missingMessages(at: Microseconds): TimelineLine[] {
    if (!this.hasDelays) return [];
    return this.inFlight.slice(0, MAX_MISSING).map(({ sentAt, to, text }) => ({
      at,
      node: this.names.nameOf(to),
      text: `has not received ${text}, sent at ${formatSeconds(sentAt)}`,
      isViolation: false,
    }));
  }
}

/** Keeps the entries closest after a fault and closest to the end, and counts the rest. */
function shorten(entries: readonly Entry[]): TimelineLine[] {
  let sinceFault = entries.length;
  const distances = entries.map(({ isFault }, index) => {
    sinceFault = isFault ? 0 : sinceFault + 1;
    return Math.min(sinceFault, entries.length - index);
  });
  const farthest = distances.toSorted((a, b) => a - b)[MAX_LINES - 1] ?? entries.length;
  const lines: TimelineLine[] = [];
  let skipped: Entry[] = [];
  for (const [index, entry] of entries.entries()) {
    if ((distances[index] ?? 0) > farthest) {
      skipped.push(entry);
      continue;
    }
    // Replacing a single entry by an "omitted" line would save nothing.
    if (skipped.length > 1) lines.push(omittedLines(entry.at, skipped.length));
    else lines.push(...skipped.map(lineOf));
    lines.push(lineOf(entry));
    skipped = [];
  }
  return lines;
}

/** Collapses consecutive identical entries into one. */
function collapseRepeats(entries: readonly Entry[]): Entry[] {
  const joined: (Entry & { times: number })[] = [];
  for (const entry of entries) {
    const last = joined.at(-1);
    if (last?.node === entry.node && last.text === entry.text) last.times++;
    else joined.push({ ...entry, times: 1 });
  }
  return joined.map(({ times, ...entry }) =>
    times === 1 ? entry : { ...entry, text: `${entry.text} (${times} times)` },
  );
}

function lineOf({ at, node, text }: Entry): TimelineLine {
  return { at, node, text, isViolation: false };
}

function withEffects(cause: string, effects: readonly string[]): string {
  return effects.length === 0 ? cause : `${cause} → ${effects.join(', ')}`;
}

type Envelope = UserProtocol['message'];

const FATE_VERBS = { lost: 'drops', cut: 'blocks', duplicate: 'duplicates' } as const;

function resultText(request: UserRequest, result: MachineEffectResult): string {
  if (result.kind === 'disk-full') return 'write fails (disk full)';
  switch (request.kind) {
    case 'write':
      return `persisted ${formatValue(request.values)}`;
    case 'read':
      return `finished reading ${request.key}`;
    case 'work':
      return 'finished working';
  }
}

function effectText(effect: UserEffect): string {
  switch (effect.kind) {
    case 'send':
      return `sends ${formatValue(effect.message.message)} to ${effect.name}`;
    case 'write':
      return `writes ${formatValue(effect.values)}`;
    case 'read':
      return `reads ${effect.key}`;
    case 'work':
      return `works for ${effect.duration / 1_000_000} s`;
    case 'output':
      return `outputs ${formatValue(effect.value)}`;
    case 'set-timer':
    case 'cancel-timer':
      return '';
  }
}

const MAX_VALUE_LENGTH = 80;

/** Formats and truncates a value. An object with a `kind` is printed as `granted {token: 2}`. */
function formatValue(value: unknown): string {
  const text = formatInFull(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH - 1)}…` : text;
}

function formatInFull(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (value instanceof Map) return `Map ${formatInFull([...value])}`;
  if (value instanceof Set) return `Set ${formatInFull([...value])}`;
  if (Array.isArray(value)) return `[${value.map(formatInFull).join(', ')}]`;
  const { kind, ...rest } = value as { readonly kind?: unknown }; // `kind` may be absent
  const named = typeof kind === 'string';
  const fields = Object.entries(named ? rest : value).map(
    ([name, field]) => `${name}: ${formatInFull(field)}`,
  );
  if (named) return fields.length === 0 ? kind : `${kind} {${fields.join(', ')}}`;
  return `{${fields.join(', ')}}`;
}
