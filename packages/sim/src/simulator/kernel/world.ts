/**
 * A discrete-event simulator. A world has one event queue, one clock, a network and one process per
 * node. The loop pops the earliest event, delivers it to the target's state machine or host, and
 * turns the resulting effects into new events. A run depends only on the seed and the faults.
 *
 * An effect is an action that a state machine requests. For example, a `send` at 5 ms on a link
 * with a latency of 1 ms becomes a `message` event at 6 ms. The world itself executes sends and
 * timers. Other effects, such as disk writes, go to the node's host, the object that simulates its
 * I/O.
 */
import { assert } from '@lisping/core';
import { mixKey } from '@lisping/runtime/host/instruments';
import type { CancelTimer, Microseconds, NodeId, Send, SetTimer } from '@lisping/core/protocol';
import { ANY_NODE, type Network } from './network.ts';
import { Occurrences } from './occurrences.ts';
import type { Fate, StopReason } from './observer.ts';
import type { OperationOf } from './operation.ts';
import type { Process } from './process.ts';
import type { KeyReader, MessageCodec, Protocol, StateMachine } from './machine.ts';
import { EVENT, EventQueue, type QueuedEvent } from './event-queue.ts';
import { Transfers } from './transfers.ts';
import { TraceHash } from './trace-hash.ts';
import { Dispatcher } from './dispatch.ts';

/** Drives a run from outside: starts processes, injects faults and decides when to stop. */
export interface Controller<P extends Protocol> {
  /** Handles a `start`, `fault`, `repair`, `heal`, `poll` or `workload` event. */
  handleControlEvent(now: Microseconds, event: QueuedEvent<P>): void;
}

/** Buffers that consecutive worlds reuse. Only one world may use them at a time. */
export class WorldMemory<P extends Protocol> {
  readonly queue: EventQueue<P>;
  readonly occurrences: Occurrences = new Occurrences();
  readonly keys: KeyReader<P>;

  constructor(keys: KeyReader<P>, queue: EventQueue<P> = new EventQueue<P>()) {
    this.keys = keys;
    this.queue = queue;
  }
}

export class World<P extends Protocol> {
  now: Microseconds = 0;
  /** Events delivered so far. */
  events = 0;
  /** Remote operations that were sent and have not been served yet. */
  requestsInFlight = 0;
  /** Set to end the run after the current event. */
  stopped = false;
  /** The exception that ended the run, if any. */
  thrown: unknown = null;
  /** The node whose event is being handled. */
  private currentNode = 0;
  readonly hash: TraceHash = new TraceHash();
  readonly processes: Process<P>[] = [];
  readonly queue: EventQueue<P>;
  readonly network: Network<P>;
  dispatcher: Dispatcher<P> = new Dispatcher<P>([]);
  controller: Controller<P> | null = null;
  /** Without a codec, a receiver gets the very object that was sent. */
  codec: MessageCodec<P> | null = null;

  private readonly transfers = new Transfers<OperationOf<P>>();
  private readonly keys: KeyReader<P>;
  private readonly occurrences: Occurrences;

  constructor(memory: WorldMemory<P>, network: Network<P>) {
    this.queue = memory.queue;
    this.occurrences = memory.occurrences;
    this.keys = memory.keys;
    this.queue.clear();
    this.occurrences.clear();
    this.network = network;
  }

  /**
   * Handles events until the queue is empty, {@link stopped} is set, or {@link events} reaches
   * `limit`. If a state machine throws, the run stops and the observers are notified.
   */
  run(limit: number): void {
    try {
      this.handleAll(limit);
    } catch (error) {
      this.stopped = true;
      this.thrown = error;
      // Events store node ids as plain integers; the casts in this file restore the brand.
      const node = this.currentNode as NodeId;
      for (const observer of this.dispatcher.subscribers('machineThrew')) {
        observer.machineThrew(this.now, node, error);
      }
    }
  }

  private handleAll(limit: number): void {
    const { queue } = this;
    while (!this.stopped && this.events < limit) {
      const event = queue.take();
      if (event === null) return;
      if (!event.cancelled) {
        this.now = queue.now;
        this.currentNode = event.node;
        this.handle(event);
        if (event.parked) continue;
      }
      queue.release(event);
    }
  }

  process(node: number): Process<P> {
    const process = this.processes[node];
    // The message is a constant because this runs several times per event.
    assert(process !== undefined, 'the node exists');
    return process;
  }

  // ------------------------------------------------------------------ events

  private handle(event: QueuedEvent<P>): void {
    switch (event.type) {
      case EVENT.message:
        return this.onMessage(event);
      case EVENT.timer:
        return this.onTimer(event);
      case EVENT.completion:
        return this.onCompletion(event);
      case EVENT.timeout:
      case EVENT.response:
        return this.onResponseOrTimeout(event);
      case EVENT.request:
        return this.onRequest(event);
      default:
        return this.onControlEvent(event);
    }
  }

  private onMessage(event: QueuedEvent<P>): void {
    const process = this.process(event.node);
    const { message } = event;
    assert(message !== null, 'a message event carries a message');
    const from = event.from as NodeId;
    const { machine } = process;
    if (machine === null) {
      for (const observer of this.dispatcher.subscribers('undelivered')) {
        observer.undelivered(this.now, process.node, from, message);
      }
      return;
    }
    if (process.paused) return park(process, event);
    this.record(event, event.content);
    machine.receive(process.clock(this.now), from, message);
    const { observers } = this.dispatcher;
    const { indices, methods } = this.dispatcher.forDelivered(process.role, event.messageCode);
    for (let i = 0; i < methods.length; i++) {
      methods[i]!.call(
        observers[indices[i]!]!,
        this.now,
        process.node,
        from,
        message,
        machine.effects,
      );
    }
    this.drain(process, machine);
  }

  private onTimer(event: QueuedEvent<P>): void {
    const process = this.process(event.node);
    const { machine } = process;
    if (machine === null || process.incarnation !== event.incarnation) return;
    if (process.paused) return park(process, event);
    this.record(event, 0);
    process.timers[event.timer] = null;
    process.host.beforeTimer?.(this.now, process);
    machine.timer(process.clock(this.now), event.timer);
    const { observers } = this.dispatcher;
    const { indices, methods } = this.dispatcher.forTimerFired(process.role);
    for (let i = 0; i < methods.length; i++) {
      methods[i]!.call(
        observers[indices[i]!]!,
        this.now,
        process.node,
        event.timer,
        machine.effects,
      );
    }
    this.drain(process, machine);
  }

  /** Completes a local operation. Disk I/O completes even if the process is paused or dead. */
  private onCompletion(event: QueuedEvent<P>): void {
    const { operation } = event;
    assert(operation !== null, 'a completion has an operation');
    const process = this.process(operation.issuer.node);
    const alive = process.up && process.incarnation === operation.incarnation;
    if (!operation.onDisk && (!alive || !operation.open)) return;
    if (this.now < operation.due) return; // rescheduled; a later event completes it
    if (!operation.onDisk && process.paused) return park(process, event);
    if (!operation.applied) {
      operation.applied = true;
      process.host.finish(this.now, operation);
    }
    // Finishing the operation may have triggered a crash point.
    if (!process.up || process.incarnation !== operation.incarnation) return;
    if (!operation.open || operation.dropResult) return;
    if (process.paused) return park(process, event);
    this.complete(event, operation);
  }

  private onResponseOrTimeout(event: QueuedEvent<P>): void {
    const { operation } = event;
    assert(operation !== null, 'a response or timeout has an operation');
    const process = this.process(operation.issuer.node);
    if (!operation.open || !process.up || process.incarnation !== operation.incarnation) return;
    if (event.type === EVENT.timeout && operation.transferTime > 0)
      return this.extendTimeout(operation);
    if (event.type === EVENT.response && operation.interrupted) return;
    if (process.paused) return park(process, event);
    if (event.type === EVENT.timeout) process.host.timedOut(operation);
    else process.host.answered(operation, event.payload);
    this.complete(event, operation);
  }

  private onRequest(event: QueuedEvent<P>): void {
    const { operation } = event;
    assert(operation !== null, 'a request has an operation');
    const process = this.process(event.node);
    if (process.up && process.paused) return park(process, event);
    this.requestsInFlight--;
    if (!process.up) return;
    this.record(event, 0);
    process.host.serve(this.now, process, operation);
  }

  private onControlEvent(event: QueuedEvent<P>): void {
    if (event.type !== EVENT.poll) this.record(event, 0);
    this.controller?.handleControlEvent(this.now, event);
  }

  private complete(event: QueuedEvent<P>, operation: OperationOf<P>): void {
    const { result } = operation;
    const process = this.process(operation.issuer.node);
    const { machine } = process;
    assert(machine !== null && result !== null, 'the issuer is up and the operation has a result');
    operation.open = false;
    this.record(event, this.keys.digestOf(result));
    machine.completed(process.clock(this.now), operation.request.effect, result);
    const { request } = operation;
    const { observers } = this.dispatcher;
    const { indices, methods } = this.dispatcher.forCompleted(process.role, request.kind);
    for (let i = 0; i < methods.length; i++) {
      methods[i]!.call(
        observers[indices[i]!]!,
        this.now,
        process.node,
        request,
        result,
        machine.effects,
      );
    }
    this.drain(process, machine);
  }

  /**
   * Counts a handled event, and adds it to the trace hash. `content` is a digest of what it
   * delivers.
   */
  private record(event: QueuedEvent<P>, content: number): void {
    this.events++;
    const { hash } = this;
    hash.add(this.now | 0);
    hash.add((event.type << 24) ^ event.node);
    hash.add(event.key);
    hash.add(content);
  }

  // ------------------------------------------------------------------ effects

  /** Executes the state machine's pending effects in order and empties its buffer. */
  drain(process: Process<P>, machine: StateMachine<P>): void {
    const { effects } = machine;
    for (let i = 0; i < effects.length; i++) {
      const effect = effects[i];
      assert(effect !== undefined, 'the effect buffer has no holes');
      this.perform(process, effect);
      if (!process.up) break; // the effect stopped the process
    }
    // Setting the length to 0 would free the backing store, and the next event would reallocate it.
    while (effects.length > 0) effects.pop();
  }

  private perform(process: Process<P>, effect: P['effect']): void {
    // Every protocol must give these three kinds the kernel's shape, which justifies the casts.
    switch (effect.kind) {
      case 'send': {
        const { to, message } = effect as SendEffect<P>;
        return this.send(process, to, message);
      }
      case 'set-timer': {
        const { timer, after } = effect as SetTimer;
        return this.setTimer(process, timer, after);
      }
      case 'cancel-timer':
        return this.cancelTimer(process, (effect as CancelTimer).timer);
      default:
        return this.delegate(process, effect);
    }
  }

  private delegate(process: Process<P>, effect: P['effect']): void {
    const { observers } = this.dispatcher;
    const { indices, methods } = this.dispatcher.forAsked(process.role, effect.kind);
    for (let i = 0; i < methods.length; i++) {
      methods[i]!.call(observers[indices[i]!]!, this.now, process.node, effect);
    }
    process.host.perform(this.now, process, effect);
  }

  private send(process: Process<P>, to: NodeId, message: P['message']): void {
    const { codec, keys, network } = this;
    const from = process.node;
    keys.read(from, to, message);
    let key = keys.low;
    if (keys.repeats) key = mixKey(key, this.occurrences.next(keys.low, keys.high, this.now));
    network.route(from, to, key, 0, keys.kind);
    if (network.fate === 'in-flight') {
      const received = codec === null ? message : codec(from, to, message);
      this.enqueueMessage(network.delay, from, to, key, received);
      if (network.duplicateDelay >= 0)
        this.enqueueMessage(network.duplicateDelay, from, to, key, received);
    }
    this.notifySent(process, to, message, network.fate);
    if (network.duplicateDelay >= 0) this.notifySent(process, to, message, 'duplicate');
  }

  private notifySent(process: Process<P>, to: NodeId, message: P['message'], fate: Fate): void {
    const { observers } = this.dispatcher;
    const { indices, methods } = this.dispatcher.forSent(process.role, this.keys.code);
    for (let i = 0; i < methods.length; i++) {
      methods[i]!.call(observers[indices[i]!]!, this.now, process.node, to, message, fate);
    }
  }

  private enqueueMessage(
    delay: Microseconds,
    from: NodeId,
    to: NodeId,
    key: number,
    message: P['message'],
  ): void {
    const event = this.enqueuePacket(delay, EVENT.message, to);
    event.from = from;
    event.key = key;
    event.content = this.keys.content;
    event.messageCode = this.keys.code;
    event.message = message;
  }

  /** Queues the packet that was just routed, or parks it if its link is held. */
  private enqueuePacket(delay: Microseconds, type: number, to: NodeId): QueuedEvent<P> {
    const { held } = this.network;
    if (held === null) return this.queue.add(this.now + delay, type, to);
    const event = this.queue.allocate(type, to);
    held.push(event);
    return event;
  }

  /** Delivers held packets now. */
  release(held: readonly QueuedEvent<P>[]): void {
    for (const event of held) this.queue.requeue(this.now, event);
  }

  private setTimer(process: Process<P>, timer: number, after: Microseconds): void {
    this.cancelTimer(process, timer);
    const event = this.queue.addAfter(process.worldDuration(after), EVENT.timer, process.node);
    event.incarnation = process.incarnation;
    event.timer = timer;
    event.key = timer;
    process.timers[timer] = event;
  }

  private cancelTimer(process: Process<P>, timer: number): void {
    const event = process.timers[timer];
    if (event === undefined || event === null) return;
    event.cancelled = true;
    process.timers[timer] = null;
  }

  // ------------------------------------------------------------------ operations

  /** Counts an occurrence of this key, so that a repeated operation gets different draws. */
  occurrence(low: number, high: number): number {
    return this.occurrences.next(low, high, this.now);
  }

  /** Schedules a local operation to complete at `due`. Calling it again reschedules it. */
  completeAt(operation: OperationOf<P>, due: Microseconds): void {
    operation.due = due;
    const { issuer, key } = operation;
    const event = this.queue.add(due, EVENT.completion, issuer.node);
    event.operation = operation;
    event.key = key;
  }

  /**
   * Sends an operation to the node that serves it, and starts its timeout. The request's body takes
   * `duration` to transfer.
   */
  request(
    operation: OperationOf<P>,
    to: NodeId,
    duration: Microseconds,
    timeout: Microseconds,
  ): void {
    operation.timeout = timeout;
    this.sendRequest(operation, to, duration);
    this.startTimeout(operation, timeout);
  }

  startTimeout(operation: OperationOf<P>, timeout: Microseconds): void {
    const { issuer, key } = operation;
    const event = this.queue.addAfter(timeout, EVENT.timeout, issuer.node);
    event.operation = operation;
    event.key = key;
  }

  /** The timeout is an idle timeout, as on a socket: transfer time does not count. */
  private extendTimeout(operation: OperationOf<P>): void {
    this.startTimeout(operation, operation.transferTime);
    operation.transferTime = 0;
  }

  /**
   * Cuts the transfers that are under way on a link, either end of which may be {@link ANY_NODE}.
   * Their operations time out. A request still reaches its host, which may keep a part of its body.
   */
  interruptTransfers(from: number, to: number): void {
    for (const operation of this.transfers.remove(this.now, from, to)) {
      operation.interrupted = true;
      operation.transferTime = 0;
      this.startTimeout(operation, operation.timeout);
    }
  }

  /** Delivers a request that has already arrived at node `at` again after `delay`. */
  postpone(operation: OperationOf<P>, at: NodeId, delay: Microseconds): void {
    const event = this.queue.add(this.now + delay, EVENT.request, at);
    event.operation = operation;
    event.key = operation.key;
    this.requestsInFlight++;
  }

  /**
   * Sends a response from `from` to the issuer after a service time of `after`. Its body takes
   * `duration` to transfer. Responses are never duplicated: the issuer would ignore the second one.
   */
  respond(
    operation: OperationOf<P>,
    from: NodeId,
    payload: P['payload'],
    duration: Microseconds,
    after: Microseconds,
  ): void {
    const { issuer, key } = operation;
    const { network } = this;
    const to = issuer.node;
    network.route(from, to, mixKey(key, 2), duration);
    network.delay += after;
    if (network.fate !== 'in-flight') return;
    this.beginTransfer(operation, from, to, duration, after);
    this.enqueueOperation(operation, EVENT.response, to, payload);
  }

  private sendRequest(operation: OperationOf<P>, to: NodeId, duration: Microseconds): void {
    const { network } = this;
    network.route(operation.issuer.node, to, mixKey(operation.key, 1), duration);
    if (network.fate !== 'in-flight') return;
    this.beginTransfer(operation, operation.issuer.node, to, duration, 0);
    this.enqueueOperation(operation, EVENT.request, to, null);
    if (network.duplicateDelay < 0) return;
    network.delay = network.duplicateDelay;
    this.enqueueOperation(operation, EVENT.request, to, null);
  }

  /**
   * Records that a body is being sent, so that its time extends the timeout and a fault can
   * interrupt it.
   */
  private beginTransfer(
    operation: OperationOf<P>,
    from: NodeId,
    to: NodeId,
    duration: Microseconds,
    after: Microseconds,
  ): void {
    if (duration === 0 || operation.interrupted) return;
    operation.transferTime = duration;
    this.transfers.add(this.now, { operation, from, to, end: this.now + after + duration });
  }

  private enqueueOperation(
    operation: OperationOf<P>,
    type: number,
    to: NodeId,
    payload: P['payload'] | null,
  ): void {
    const event = this.enqueuePacket(this.network.delay, type, to);
    event.operation = operation;
    event.key = operation.key;
    event.payload = payload;
    if (type === EVENT.request) this.requestsInFlight++;
  }

  // ------------------------------------------------------------------ process lifecycle

  start(process: Process<P>): void {
    assert(!process.up, 'only a stopped process can be started');
    process.up = true;
    process.incarnation++;
    const machine = process.host.boot(process);
    process.machine = machine;
    if (machine !== null) {
      machine.start(process.clock(this.now));
      process.host.started?.(process.clock(this.now), machine);
    }
    const effects = machine === null ? NO_EFFECTS : machine.effects;
    for (const observer of this.dispatcher.subscribers('processStarted')) {
      observer.processStarted(this.now, process.node, process.incarnation, effects);
    }
    if (machine !== null) this.drain(process, machine);
  }

  stop(process: Process<P>, why: StopReason): void {
    assert(process.up, 'only a running process can be stopped');
    process.host.died(this.now, process);
    process.up = false;
    process.paused = false;
    process.machine = null;
    process.timers.fill(null);
    for (const event of process.parked) {
      if (event.type === EVENT.request) this.requestsInFlight--;
      event.parked = false;
      this.queue.release(event);
    }
    process.parked = [];
    this.interruptTransfers(process.node, ANY_NODE);
    this.interruptTransfers(ANY_NODE, process.node);
    for (const observer of this.dispatcher.subscribers('processStopped')) {
      observer.processStopped(this.now, process.node, why);
    }
  }

  pause(process: Process<P>): void {
    if (!process.up || process.paused) return;
    process.paused = true;
    for (const observer of this.dispatcher.subscribers('processPaused')) {
      observer.processPaused(this.now, process.node);
    }
  }

  /** Resumes a paused process and delivers its parked events now, in arrival order. */
  resume(process: Process<P>): void {
    if (!process.paused) return;
    process.paused = false;
    for (const observer of this.dispatcher.subscribers('processResumed')) {
      observer.processResumed(this.now, process.node);
    }
    const { parked } = process;
    process.parked = [];
    for (const event of parked) {
      event.parked = false;
      this.queue.requeue(this.now, event);
    }
  }
}

type SendEffect<P extends Protocol> = Omit<Send, 'message'> & { readonly message: P['message'] };

const NO_EFFECTS: readonly never[] = [];

/** Sets an event aside until its paused process resumes. */
function park<P extends Protocol>(process: Process<P>, event: QueuedEvent<P>): void {
  event.parked = true;
  process.parked.push(event);
}
