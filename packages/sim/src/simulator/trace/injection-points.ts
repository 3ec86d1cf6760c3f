/**
 * Records the injection points of a trial run: its journal writes, its store operations, the
 * starts of its tasks, and all messages except the periodic ones.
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
import type { Schedule } from '../cluster/cluster.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import type { InjectionPoint, TrialRun } from '../cluster/faults/injection-point.ts';
import { nodeName } from '../cluster/nodes.ts';
import type { Interest, Observer } from '../cluster/protocol.ts';

export class ScheduleTrialRun implements TrialRun {
  private readonly schedule: Schedule;
  private readonly recorder = new Recorder();
  /** The number of points that `runTo` has passed. */
  private passed = 0;

  /** @param schedule Has not begun. No other schedule may use its memory while the trial lasts. */
  constructor(schedule: Schedule) {
    this.schedule = schedule;
    schedule.begin([this.recorder]);
  }

  get now(): Microseconds {
    return this.schedule.now;
  }

  runTo(matches: (point: InjectionPoint) => boolean): InjectionPoint | undefined {
    const { schedule } = this;
    for (;;) {
      const point = this.recorder.points[this.passed];
      if (point !== undefined) {
        this.passed++;
        if (matches(point)) return point;
      } else if (schedule.allJobsCompleted || !schedule.step()) {
        return undefined;
      }
    }
  }

  finish(): readonly InjectionPoint[] {
    this.schedule.runToEnd();
    return this.recorder.points;
  }

  add(fault: Fault): void {
    this.schedule.addFault(fault);
  }

  end(fault: Fault, at: Microseconds): void {
    this.schedule.endFault(fault, at);
  }
}

class Recorder implements Observer {
  /** The other messages are periodic, and too frequent to be worth targeting. */
  readonly interest: Interest = {
    messages: [
      'submit',
      'cancel',
      'job-status',
      'get-cluster-status',
      'cluster-status',
      'register',
      'register-response',
      'assign',
      'report',
      'report-ack',
      'fetch-failure',
    ],
    effects: ['journal-write', 'store', 'run-map', 'run-reduce'],
  };
  readonly points: InjectionPoint[] = [];
  /** The replica that reported each attempt. */
  private readonly reporters = new Map<string, string>();

  sent(at: Microseconds, from: NodeId, to: NodeId, message: Message): void {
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
    } else if (effect.kind === 'run-map' || effect.kind === 'run-reduce') {
      const task = taskOf(effect.attempt);
      this.points.push({ at, source: 'task', kind: 'start', node: name, peer: null, task });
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
