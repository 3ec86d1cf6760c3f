/**
 * Records the events of a run, from which a timeline can be built later. Formatting an event costs
 * many times as much as simulating it, and the text of a run that passes is never read.
 *
 * Messages, effects and faults are immutable, so the recording keeps them as they are. It copies
 * only the arrays of effects, which are reused, and the disk of a node that restarts.
 */
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import type { BaseFault } from '../../faults/fault.ts';
import type { Fate } from '../../kernel/observer.ts';
import type { View } from '../checks.ts';
import type { MachineEffectResult } from '../machine.ts';
import type {
  Envelope,
  InterruptedWrite,
  Names,
  UserEffect,
  UserObserver,
  UserRequest,
} from '../protocol.ts';
import { MachineTimeline } from './timeline.ts';

export class Recording implements UserObserver {
  /** Each function adds one event to a timeline. */
  private readonly events: ((timeline: MachineTimeline) => void)[] = [];
  private readonly names: Names;
  private readonly view: View;

  constructor(names: Names, view: View) {
    this.names = names;
    this.view = view;
  }

  toTimeline(): MachineTimeline {
    const timeline = new MachineTimeline(this.names);
    for (const addTo of this.events) addTo(timeline);
    return timeline;
  }

  faultApplied(now: Microseconds, fault: BaseFault): void {
    this.events.push((timeline) => timeline.faultApplied(now, fault));
  }

  faultEnded(now: Microseconds, fault: BaseFault): void {
    this.events.push((timeline) => timeline.faultEnded(now, fault));
  }

  healed(now: Microseconds): void {
    this.events.push((timeline) => timeline.healed(now));
  }

  processStarted(
    now: Microseconds,
    node: NodeId,
    incarnation: number,
    effects: readonly UserEffect[],
  ): void {
    const copy = effects.slice();
    if (incarnation === 1) {
      this.events.push((timeline) => timeline.started(now, node, copy));
      return;
    }
    const disk = new Map(this.view.disk(this.names.nameOf(node)));
    this.events.push((timeline) => timeline.restarted(now, node, disk, copy));
  }

  sent(now: Microseconds, from: NodeId, to: NodeId, envelope: Envelope, fate: Fate): void {
    this.events.push((timeline) => timeline.sent(now, from, to, envelope, fate));
  }

  undelivered(now: Microseconds, node: NodeId, from: NodeId, envelope: Envelope): void {
    this.events.push((timeline) => timeline.undelivered(now, node, from, envelope));
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    envelope: Envelope,
    effects: readonly UserEffect[],
  ): void {
    const copy = effects.slice();
    this.events.push((timeline) => timeline.delivered(now, node, from, envelope, copy));
  }

  timerFired(now: Microseconds, node: NodeId, timer: number, effects: readonly UserEffect[]): void {
    const copy = effects.slice();
    this.events.push((timeline) => timeline.timerFired(now, node, timer, copy));
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: UserRequest,
    result: MachineEffectResult,
    effects: readonly UserEffect[],
  ): void {
    const copy = effects.slice();
    this.events.push((timeline) => timeline.completed(now, node, request, result, copy));
  }

  writeInterrupted(now: Microseconds, node: NodeId, interrupted: InterruptedWrite): void {
    this.events.push((timeline) => timeline.writeInterrupted(now, node, interrupted));
  }

  machineThrew(now: Microseconds, node: NodeId, error: unknown): void {
    this.events.push((timeline) => timeline.machineThrew(now, node, error));
  }
}
