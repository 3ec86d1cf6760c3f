// Drives replica A alone, so that a test chooses each message, each result and their exact times.
// Every method returns what the replica did, as lines such as `run-map map-0/3.0`.
import { assert } from '@lisping/core';
import {
  createReplica,
  DEFAULT_TIMING,
  jobId,
  type Effect,
  type EffectResult,
  type LocalMapOutput,
  type MapOutputLocation,
  type Message,
  type MessageKind,
  type Microseconds,
  type Replica,
  type TaskSpec,
  type Timing,
} from '../../../src/protocol/index.ts';
import { HEARTBEAT_TIMER } from '../../../src/protocol/replica/heartbeat.ts';
import {
  attempt,
  EPOCH,
  INCARNATION,
  nameOf,
  nameOfNode,
  NODES,
  specOf,
  START,
  TIMING,
  type Draft,
  type MessageOf,
  type NodeName,
} from './fixtures.ts';
import { assertMessageRoundTrip } from './round-trips.ts';

export const MAPPED = {
  kind: 'mapped',
  checksums: [1, 2],
  lengths: [3, 4],
  counters: { n: 5 },
} as const;

/** The task of an attempt, in a job with three reduces. */
export function taskOf(name: string, maps = 3): TaskSpec {
  const { job, kind } = attempt(name);
  const split = kind === 'map' ? { file: 0, start: 0, length: 1, identity: 2 } : null;
  return { ...specOf(job, 3), maps, split };
}

/** An entry of the location log. A source of null means that the output is lost. */
export function location(map: number, source: NodeName | null, version = 1): MapOutputLocation {
  const place = { source: source === null ? -1 : NODES[source], endpoint: `${source}:1` };
  const output = { map, version, attempt: attempt(`map-${map}/3.${version}`) };
  return { ...output, ...place, sourceIncarnation: INCARNATION, checksum: 1, length: 2 };
}

interface Options {
  readonly slots?: number;
  readonly timing?: Partial<Timing>;
  readonly outputs?: readonly LocalMapOutput[];
}

export class ReplicaDriver {
  now: Microseconds = START;
  readonly replica: Replica;
  /** Every effect so far. */
  readonly effects: Effect[] = [];
  private readonly timing: Timing;

  /**
   * Starts the replica with the default timing, and lets the primary of {@link EPOCH} register it.
   */
  constructor({ slots = 2, timing = {}, outputs = [] }: Options = {}) {
    this.timing = { ...TIMING, ...timing };
    this.replica = createReplica({
      self: NODES.A,
      endpoint: 'A:1',
      incarnation: INCARNATION,
      slots,
      primaries: [NODES.primary, NODES.successor],
      timing: DEFAULT_TIMING,
      outputs,
    });
    this.call(() => this.replica.start(this.now));
    this.send({ kind: 'epoch-notice', epoch: EPOCH });
    this.acceptPage();
  }

  send(draft: Draft, from: NodeName = 'primary'): string[] {
    const message: Message = { epoch: this.replica.epoch, incarnation: INCARNATION, ...draft };
    return this.call(() => this.replica.receive(this.now, NODES[from], message));
  }

  /** Responds to the latest page of a snapshot. */
  acceptPage(fields: Partial<MessageOf<'register-response'>> = {}): string[] {
    const { snapshot, page, pages } = this.last('register');
    const response = { snapshot, page, registered: page === pages - 1, timing: this.timing };
    return this.send({ kind: 'register-response', ...response, attemptsToKill: [], ...fields });
  }

  /** Responds to the latest heartbeat. */
  respond(fields: Partial<MessageOf<'heartbeat-response'>> = {}): string[] {
    const { number } = this.last('heartbeat');
    const commands = { attemptsToKill: [], endedJobs: [], resync: false };
    return this.send({ kind: 'heartbeat-response', number, ...commands, ...fields });
  }

  assign(name: string, fields: Partial<MessageOf<'assign'>> = {}): string[] {
    const { number: heartbeatSeen } = this.last('heartbeat');
    return this.send({
      kind: 'assign',
      attempt: attempt(name),
      task: taskOf(name),
      heartbeatSeen,
      ...fields,
    });
  }

  acknowledge(name: string, verdict: 'accepted' | 'rejected' = 'accepted'): string[] {
    return this.send({ kind: 'report-ack', attempt: attempt(name), verdict });
  }

  /** Sends a page of the location log, by default to reduce 1 of job `a`. */
  locate(
    from: number,
    entries: readonly MapOutputLocation[],
    fields: Partial<MessageOf<'location-response'>['locations']> = {},
  ): string[] {
    const locations = { job: jobId('a'), partition: 1, from, entries, more: false, ...fields };
    return this.send({ kind: 'location-response', locations });
  }

  /** Completes the latest effect whose line starts with `line`. */
  complete(line: string, result: EffectResult): string[] {
    const effect = this.effects.findLast((each) => describe(each)[0]?.startsWith(line));
    assert(effect !== undefined && 'effect' in effect, `no effect "${line}"`);
    return this.call(() => this.replica.completed(this.now, effect.effect, result));
  }

  /** Runs a map attempt to its report. */
  runMap(name: string): string[] {
    return [...this.assign(name), ...this.complete(`run-map ${name}`, MAPPED)];
  }

  /**
   * Fires a timer after a time in which nothing happens. By default the timer sends a heartbeat.
   */
  tick(after: Microseconds = 0, timer: number = HEARTBEAT_TIMER): string[] {
    this.now += after;
    return this.call(() => this.replica.timer(this.now, timer));
  }

  /** Returns the heartbeat that the replica sends now. */
  heartbeat(): MessageOf<'heartbeat'> {
    this.tick();
    return this.last('heartbeat');
  }

  /** Returns the latest message of a kind that the replica has sent, and its receiver. */
  last<Kind extends MessageKind>(kind: Kind): MessageOf<Kind> & { to: string } {
    const sent = this.effects.findLast(
      (each) => each.kind === 'send' && each.message.kind === kind,
    );
    assert(sent?.kind === 'send', `no ${kind} was sent`);
    return { ...(sent.message as MessageOf<Kind>), to: nameOfNode(sent.to) };
  }

  call(action: () => void): string[] {
    action();
    const effects = this.replica.effects.splice(0);
    this.effects.push(...effects);
    for (const effect of effects) {
      if (effect.kind !== 'send') continue;
      const { message } = effect;
      assertMessageRoundTrip(message, 'replica-to-primary');
      assert(message.epoch === this.replica.epoch, 'a message has the wrong epoch');
      assert(message.incarnation === INCARNATION, 'a message has the wrong incarnation');
    }
    return effects.flatMap(describe);
  }
}

/** Describes an effect, unless it is a timer or a heartbeat. */
function describe(effect: Effect): string[] {
  if (effect.kind === 'send') return describeMessage(effect.message);
  if (effect.kind === 'store') return [effect.operation.kind];
  if (effect.kind === 'fetch') {
    return [
      `fetch from ${nameOfNode(effect.from)} [${effect.locations.map(({ map }) => map).join(' ')}]`,
    ];
  }
  return 'attempt' in effect ? [`${effect.kind} ${nameOf(effect.attempt)}`] : [];
}

function describeMessage(message: Message): string[] {
  if (message.kind === 'register') return [`register page ${message.page} of ${message.pages}`];
  if (message.kind === 'location-request') return [`request locations from ${message.cursor}`];
  if (message.kind === 'fetch-failure') return [`${message.problem} ${message.failures}`];
  if (message.kind !== 'report') return message.kind === 'heartbeat' ? [] : [message.kind];
  const { outcome } = message;
  return [
    `report ${nameOf(message.attempt)} ${outcome.kind === 'aborted' ? outcome.reason : outcome.kind}`,
  ];
}
