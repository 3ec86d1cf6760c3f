// A minimal host for the real state machines: a clock, an event queue and constant delays. Nothing
// is random, and the only faults are those that a transcript injects.
import { assert } from '@lisping/core';
import { createClient, type Client } from '../../../../src/protocol/client/client.ts';
import {
  incarnation,
  type Effect,
  type EffectId,
  type EffectResult,
  type Microseconds,
  type NodeId,
  type Timing,
} from '../../../../src/protocol/index.ts';
import { createPrimary, type Primary } from '../../../../src/protocol/primary/primary.ts';
import { createReplica } from '../../../../src/protocol/replica/replica.ts';
import { Contents } from './contents.ts';
import { Disks } from './disk.ts';
import { Journal } from './journal.ts';
import { createProcess, type Process, type ScheduledEvent } from './process.ts';
import { CLIENT, PRIMARY, SUCCESSOR, formatTime, nodeName } from './names.ts';
import { Network } from './network.ts';
import { OutputStore } from './store.ts';
import { Tasks } from './tasks.ts';

/** The simulated time after which `run until` fails. */
const RUN_UNTIL_TIMEOUT: Microseconds = 300_000_000;

/** A logged event: a message, or (if `to` is null) an action of one node. */
export interface Line {
  readonly at: Microseconds;
  readonly from: NodeId;
  readonly to: NodeId | null;
  readonly what: string;
}

/** Performs an effect. See effects.ts. */
export type Perform = (world: World, process: Process, effect: Effect) => void;

export class World {
  now: Microseconds = 0;
  /** Whether routine events such as heartbeats are logged. */
  verbose = false;
  /** The configuration that the next node starts with. */
  timing: Timing;
  /** All logged events, including skipped ones. */
  readonly lines: Line[] = [];
  /** The number of lines that have been printed or skipped. */
  printed = 0;
  readonly contents = new Contents();
  readonly journal = new Journal();
  readonly store = new OutputStore();
  readonly network = new Network();
  readonly disks = new Disks();
  readonly tasks = new Tasks();
  /** The number of maps of each submitted job. */
  readonly mapCounts = new Map<string, number>();
  /** The last logged status of each job. */
  readonly lastLoggedStatus = new Map<string, string>();
  /** The highest epoch that the client has received. */
  clientEpoch = 0;
  primary: Primary | null = null;
  client: Client | null = null;
  private readonly processes = new Map<NodeId, Process>();
  private readonly incarnations = new Map<NodeId, number>();
  private readonly slots = new Map<NodeId, number>();
  private queue: ScheduledEvent[] = [];
  private order = 0;
  private readonly perform: Perform;

  constructor(timing: Timing, perform: Perform) {
    this.timing = timing;
    this.perform = perform;
  }

  // ------------------------------------------------------------------ logging

  log(from: NodeId, to: NodeId | null, what: string): void {
    this.lines.push({ at: this.now, from, to, what });
  }

  /** Logs a routine event, only in verbose mode. */
  logVerbose(from: NodeId, to: NodeId | null, what: string): void {
    if (this.verbose) this.log(from, to, what);
  }

  // ------------------------------------------------------------------ processes

  startPrimary(node: NodeId): void {
    const machine = createPrimary({ self: node, timing: this.timing });
    this.primary = machine;
    this.startProcess(node, machine, () => machine.epoch);
  }

  startClient(): void {
    const machine = createClient({
      self: CLIENT,
      primaries: [PRIMARY, SUCCESSOR],
      timing: this.timing,
    });
    this.client = machine;
    this.startProcess(CLIENT, machine, () => this.clientEpoch);
  }

  /** Starts the next incarnation of a replica, with the map outputs on its disk. */
  startReplica(node: NodeId, slots = this.slots.get(node) ?? 1, machineOf = node): void {
    this.slots.set(node, slots);
    const machine = createReplica({
      self: node,
      endpoint: nodeName(machineOf),
      incarnation: incarnation((this.incarnations.get(node) ?? 0) + 1),
      slots,
      primaries: [PRIMARY, SUCCESSOR],
      timing: this.timing,
      outputs: this.disks.outputs(node),
    });
    this.startProcess(node, machine, () => machine.epoch);
  }

  private startProcess(node: NodeId, machine: Process['machine'], epochOf: Process['epoch']): void {
    assert(this.processes.get(node)?.dead !== false, `${nodeName(node)} is already running`);
    const number = (this.incarnations.get(node) ?? 0) + 1;
    this.incarnations.set(node, number);
    const process = createProcess({ node, incarnation: number, machine, epoch: epochOf });
    this.processes.set(node, process);
    this.call(process, () => machine.start(this.now));
  }

  process(node: NodeId): Process {
    const process = this.processes.get(node);
    assert(process !== undefined, `${nodeName(node)} was never started`);
    return process;
  }

  findProcess(node: NodeId): Process | undefined {
    return this.processes.get(node);
  }

  crash(node: NodeId): void {
    const process = this.process(node);
    process.dead = true;
    process.waiting = [];
    this.log(node, null, 'crashes');
  }

  pause(process: Process): void {
    process.paused = true;
    this.log(process.node, null, 'is paused');
  }

  /** Resumes a paused process, and delivers the events that it missed in their original order. */
  resume(process: Process): void {
    assert(process.paused, `${nodeName(process.node)} is not paused`);
    process.paused = false;
    process.breakpoint = null;
    this.log(process.node, null, 'resumes');
    for (const event of process.waiting.splice(0)) this.schedule(process, 0, event.action);
  }

  /** Calls into a state machine, and then performs the effects that it emitted. */
  call(process: Process, action: () => void): void {
    action();
    const { effects } = process.machine;
    for (const effect of effects.splice(0)) this.perform(this, process, effect);
  }

  complete(process: Process, after: Microseconds, effect: EffectId, result: EffectResult): void {
    this.schedule(process, after, () =>
      this.call(process, () => process.machine.completed(this.now, effect, result)),
    );
  }

  // ------------------------------------------------------------------ time

  /** Schedules an action. If it belongs to a process, it is dropped when that process crashes. */
  schedule(process: Process | null, after: Microseconds, action: () => void): void {
    this.queue.push({ at: this.now + after, order: this.order++, process, action });
  }

  /** Runs the next event. Returns false if none is due by `limit`. */
  private step(limit: Microseconds): boolean {
    let next: ScheduledEvent | undefined;
    for (const event of this.queue) {
      if (
        next === undefined ||
        event.at < next.at ||
        (event.at === next.at && event.order < next.order)
      )
        next = event;
    }
    if (next === undefined || next.at > limit) return false;
    this.queue = this.queue.filter((event) => event !== next);
    this.now = Math.max(this.now, next.at);
    if (next.process?.dead) return true;
    if (next.process?.paused) next.process.waiting.push(next);
    else next.action();
    return true;
  }

  run(duration: Microseconds): void {
    const limit = this.now + duration;
    while (this.step(limit));
    this.now = limit;
  }

  /** Runs until a line that contains the text is logged. */
  runUntil(text: string): void {
    let seen = this.lines.length;
    const limit = this.now + RUN_UNTIL_TIMEOUT;
    for (;;) {
      for (; seen < this.lines.length; seen++) {
        const line = this.lines[seen];
        if (line !== undefined && contains(line, text)) return;
      }
      assert(this.step(limit), `timed out waiting for a line containing "${text}"`);
    }
  }
}

/** Matches text against a line, ignoring the padding between columns. */
export function contains(line: Line, text: string): boolean {
  return formatLine(line).replaceAll(/ +/g, ' ').includes(text);
}

export function formatLine({ at, from, to, what }: Line): string {
  const way = to === null ? nodeName(from) : `${nodeName(from)} -> ${nodeName(to)}`;
  return `${formatTime(at)}  ${way.padEnd(23)}  ${what}`;
}
