/**
 * Records the injection points of a schedule: its journal writes, its store operations and all
 * messages except the periodic ones.
 *
 * The fault generator times faults by these events, for example to crash the primary during a
 * particular write.
 */
import {
  attemptName,
  type AttemptId,
  type Effect,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import type { InjectionPoint } from '../cluster/faults/injection-point.ts';
import { nodeName } from '../cluster/nodes.ts';
import type { Observer } from '../cluster/protocol.ts';

/** Periodic messages, which are too frequent to be worth targeting. */
const PERIODIC: ReadonlySet<Message['kind']> = new Set([
  'heartbeat',
  'heartbeat-response',
  'location-request',
  'location-response',
  'get-job-status',
  'epoch-notice',
]);

/** Runs the schedule and returns its injection points in time order. */
export function recordInjectionPoints(schedule: {
  run(observers: readonly Observer[]): unknown;
}): readonly InjectionPoint[] {
  const recorder = new Recorder();
  schedule.run([recorder]);
  return recorder.points;
}

class Recorder implements Observer {
  readonly points: InjectionPoint[] = [];
  /** The replica that reported each attempt. */
  private readonly reporters = new Map<string, string>();

  sent(at: Microseconds, from: NodeId, to: NodeId, message: Message): void {
    if (PERIODIC.has(message.kind)) return;
    const attempt = 'attempt' in message ? message.attempt : null;
    const name = nodeName(from);
    if (message.kind === 'report') this.reporters.set(keyOf(message.attempt), name);
    const peer = nodeName(to);
    this.points.push({
      at,
      source: 'message',
      kind: message.kind,
      node: name,
      peer,
      task: taskOf(attempt),
    });
  }

  asked(at: Microseconds, node: NodeId, effect: Effect): void {
    const name = nodeName(node);
    if (effect.kind === 'journal-write') {
      for (const entry of effect.entries) this.points.push(this.written(at, name, entry));
    } else if (effect.kind === 'store') {
      const { operation } = effect;
      const attempt = 'attempt' in operation ? operation.attempt : null;
      const task = taskOf(attempt);
      this.points.push({
        at,
        source: 'store',
        kind: operation.kind,
        node: name,
        peer: 'store',
        task,
      });
    }
  }

  private written(at: Microseconds, name: string, entry: JournalEntry): InjectionPoint {
    const attempt = 'attempt' in entry ? entry.attempt : null;
    const reporter = attempt === null ? null : (this.reporters.get(keyOf(attempt)) ?? null);
    const peer = 'replica' in entry ? nodeName(entry.replica) : reporter;
    return { at, source: 'journal', kind: entry.kind, node: name, peer, task: taskOf(attempt) };
  }
}

function keyOf(attempt: AttemptId): string {
  return `${attempt.job} ${attemptName(attempt)}`;
}

function taskOf(attempt: AttemptId | null): string | null {
  return attempt === null ? null : `${attempt.kind}-${attempt.task}`;
}
