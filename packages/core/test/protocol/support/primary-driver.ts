// Drives a primary alone, with no latency, so that a test chooses each message and its exact time.
// Every method returns what the primary did, as lines such as `assign map-0/3.0 to A`.
import { assert } from '@lisping/core';
import {
  attemptElement,
  checksumsDigest,
  createPrimary,
  epoch,
  incarnation,
  jobHash,
  jobId,
  sameAttempt,
  versionElement,
  type AttemptId,
  type ClusterStatus,
  type Effect,
  type EffectResult,
  type Incarnation,
  type JobStatus,
  type JournalEntry,
  type MapOutputSummary,
  type Message,
  type MessageKind,
  type Microseconds,
  type Outcome,
  type Primary,
  type StoreOperation,
  type StoreStatus,
  type Timing,
} from '../../../src/protocol/index.ts';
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
import { assertJournalRoundTrip, assertMessageRoundTrip } from './round-trips.ts';
import { Journal } from './transcript/journal.ts';

/** What the driver remembers of a replica, to send truthful heartbeats for it. */
interface ReplicaStub {
  slots: number;
  incarnation: Incarnation;
  snapshots: number;
  heartbeats: number;
  running: AttemptId[];
  outputs: AttemptId[];
}

/** The result of a map. The last checksum differs between variants. */
export function mapped(
  map: number,
  reduces: number,
  variant = 0,
): Extract<Outcome, { kind: 'mapped' }> {
  const partitions = Array.from({ length: reduces }, (_, partition) => 100 * map + partition);
  const checksums = partitions.map(
    (n, i) => n + 1_000 + (i === reduces - 1 ? variant * 2 ** 40 : 0),
  );
  return { kind: 'mapped', checksums, lengths: partitions, counters: { records: 10 + variant } };
}

/** The result of a task that writes a part. `versions` has the version that it read of each map. */
export function stored(
  task: number,
  versions: readonly number[] = [],
): Extract<Outcome, { kind: 'stored' }> {
  const consumed = versions.reduce((sum, each, map) => (sum + versionElement(map, each)) | 0, 0);
  const part = { length: 20 + task, checksum: 30 + task };
  return { kind: 'stored', part, consumed, counters: { records: 1, parts: 1 } };
}

/** A map output as a snapshot lists it. */
export function summary(name: string, reduces: number, variant = 0): MapOutputSummary {
  const id = attempt(name);
  return { attempt: id, checksums: checksumsDigest(mapped(id.task, reduces, variant).checksums) };
}

export class PrimaryDriver {
  now: Microseconds = START;
  primary: Primary;
  readonly journal: Journal;
  /** Every effect so far. */
  readonly effects: Effect[] = [];
  /** The kinds of effect that wait for {@link release}. */
  readonly holding = new Set<Effect['kind']>();
  /** The result of the next store operation of a kind, if it is not `ok`. */
  readonly storeResults = new Map<StoreOperation['kind'], StoreStatus>();
  /** A result to give to the next effect of a kind, which is then not performed. */
  readonly results = new Map<Effect['kind'], EffectResult>();
  /** The replicas that send no heartbeats during {@link advance}. */
  readonly silent = new Set<NodeName>();
  /** The progress that heartbeats report, by the name of the attempt. */
  readonly progress = new Map<string, number>();
  private readonly timing: Timing;
  private readonly replicas = new Map<NodeName, ReplicaStub>();
  private readonly sizes = new Map<string, { maps: number; reduces: number }>();
  private held: Effect[] = [];

  /** Starts a primary in {@link EPOCH}, and registers replicas with the given numbers of slots. */
  constructor(slots: Partial<Record<NodeName, number>> = {}, timing: Partial<Timing> = {}) {
    this.timing = { ...TIMING, ...timing };
    this.journal = new Journal();
    this.journal.create(epoch(EPOCH - 1));
    this.primary = createPrimary({ self: NODES.primary, timing: this.timing });
    this.call(() => this.primary.start(this.now));
    for (const [name, count] of Object.entries(slots))
      this.join(name as NodeName, { slots: count });
  }

  /** Crashes the primary and starts its successor. The replicas are silent until they join. */
  restart(): string[] {
    this.held = [];
    this.holding.clear();
    for (const name of this.replicas.keys()) this.silent.add(name);
    this.primary = createPrimary({ self: NODES.primary, timing: this.timing });
    return this.call(() => this.primary.start(this.now));
  }

  // ------------------------------------------------------------------ messages

  send(from: NodeName, draft: Draft): string[] {
    const sender = this.replicas.get(from)?.incarnation ?? incarnation(0);
    const message: Message = { epoch: this.primary.epoch, incarnation: sender, ...draft };
    return this.call(() => this.primary.receive(this.now, NODES[from], message));
  }

  submit(job: string, maps: number, reduces: number, since = 0): string[] {
    this.sizes.set(job, { maps, reduces });
    return this.send('client', { kind: 'submit', spec: specOf(job, reduces), since });
  }

  cancel(job: string, since = 0): string[] {
    return this.send('client', { kind: 'cancel', job: jobId(job), since });
  }

  /** Sends a page of a snapshot. By default it is a new snapshot, which is empty. */
  register(name: NodeName, fields: Partial<MessageOf<'register'>> = {}): string[] {
    const fresh = { slots: 1, incarnation: INCARNATION, snapshots: 0, heartbeats: 0 };
    const stub = this.replicas.get(name) ?? { ...fresh, running: [], outputs: [] };
    this.replicas.set(name, stub);
    this.silent.delete(name);
    stub.slots = fields.slots ?? stub.slots;
    stub.running = [...(fields.running ?? [])];
    stub.outputs = (fields.outputs ?? []).map((output) => output.attempt);
    return this.send(name, {
      kind: 'register',
      endpoint: `${name}:1`,
      slots: stub.slots,
      heartbeat: stub.heartbeats,
      snapshot: ++stub.snapshots,
      page: 0,
      pages: 1,
      outputs: [],
      running: [],
      ...fields,
    });
  }

  /** Registers a replica, and sends the heartbeat after which it gets work. */
  join(name: NodeName, fields: Partial<MessageOf<'register'>> = {}): string[] {
    return [...this.register(name, fields), ...this.heartbeat(name)];
  }

  /** Lets a replica join as its next incarnation, whose numbers start again. */
  rejoin(name: NodeName, fields: Partial<MessageOf<'register'>> = {}): string[] {
    const stub = this.stub(name);
    stub.incarnation = incarnation(stub.incarnation + 1);
    stub.snapshots = 0;
    stub.heartbeats = 0;
    return this.join(name, fields);
  }

  heartbeat(name: NodeName, fields: Partial<MessageOf<'heartbeat'>> = {}): string[] {
    const stub = this.stub(name);
    const number = ++stub.heartbeats;
    const elements = stub.outputs.map((output) => attemptElement(output, jobHash(output.job)));
    return this.send(name, {
      kind: 'heartbeat',
      number,
      lastAcked: number - 1,
      running: stub.running,
      progress: stub.running.map((each) => this.progress.get(nameOf(each)) ?? 0),
      ended: [],
      outputsDigest: elements.reduce((sum, element) => (sum + element) | 0, 0),
      cursors: [],
      draining: false,
      ...fields,
    });
  }

  report(from: NodeName, name: string, outcome: Outcome): string[] {
    return this.send(from, { kind: 'report', attempt: attempt(name), outcome });
  }

  /** Reports the usual success of an attempt. */
  finish(from: NodeName, name: string): string[] {
    const { job, kind, task } = attempt(name);
    const { maps = 0, reduces = 0 } = this.sizes.get(job) ?? {};
    const versions = kind === 'reduce' ? new Array<number>(maps).fill(1) : [];
    const isPart = kind === 'reduce' || reduces === 0;
    return this.report(from, name, isPart ? stored(task, versions) : mapped(task, reduces));
  }

  failFetch(
    from: NodeName,
    name: string,
    source: NodeName,
    fields: Partial<MessageOf<'fetch-failure'>> = {},
  ): string[] {
    return this.send(from, {
      kind: 'fetch-failure',
      attempt: attempt(name),
      source: NODES[source],
      sourceIncarnation: this.stub(source).incarnation,
      problem: 'unreachable',
      failures: 1,
      outputs: this.stub(source).outputs,
      ...fields,
    });
  }

  // ------------------------------------------------------------------ time

  /** Advances the clock without a pause. At each tick, the replicas send heartbeats first. */
  advance(duration: Microseconds): string[] {
    const lines: string[] = [];
    for (let left = duration; left > 0; left -= this.timing.tickInterval) {
      this.now += Math.min(left, this.timing.tickInterval);
      for (const name of this.replicas.keys()) {
        if (!this.silent.has(name)) lines.push(...this.heartbeat(name));
      }
      lines.push(...this.tick());
    }
    return lines;
  }

  /** Fires the primary's timer after a time in which nothing happens. */
  tick(after: Microseconds = 0): string[] {
    this.now += after;
    return this.call(() => this.primary.timer(this.now, 1));
  }

  /** Completes the effects that are held, and holds no more. */
  release(): string[] {
    this.holding.clear();
    return this.held.splice(0).flatMap((effect) => this.complete(effect));
  }

  // ------------------------------------------------------------------ inspection

  /** Returns the latest message of a kind that the primary has sent. */
  last<Kind extends MessageKind>(kind: Kind): MessageOf<Kind> {
    const sent = this.effects.findLast(
      (each) => each.kind === 'send' && each.message.kind === kind,
    );
    assert(sent?.kind === 'send', `no ${kind} was sent`);
    return sent.message as MessageOf<Kind>;
  }

  status(): ClusterStatus {
    this.send('client', { kind: 'get-cluster-status' });
    return this.last('cluster-status').status;
  }

  jobStatus(job = 'a', since: number | null = null): JobStatus {
    this.send('client', { kind: 'get-job-status', job: jobId(job), since });
    return this.last('job-status');
  }

  /** Lists the running attempts, such as `map-0/3.0 on A`. */
  running(): string[] {
    const { attempts } = this.status();
    return attempts.map((each) => `${nameOf(each.attempt)} on ${nameOfNode(each.replica)}`);
  }

  stateOf(name: NodeName): string | undefined {
    return this.primary.scoreboard().find(({ id }) => id === NODES[name])?.state;
  }

  // ------------------------------------------------------------------ the host

  private stub(name: NodeName): ReplicaStub {
    const stub = this.replicas.get(name);
    assert(stub !== undefined, `${name} has never registered`);
    return stub;
  }

  private call(action: () => void): string[] {
    action();
    assertJournalRoundTrip(this.primary, this.journal);
    const effects = this.primary.effects.splice(0);
    this.effects.push(...effects);
    for (const effect of effects) if (effect.kind === 'send') this.deliver(effect);
    return [...effects.flatMap(describe), ...effects.flatMap((effect) => this.complete(effect))];
  }

  private deliver({ to, message }: Extract<Effect, { kind: 'send' }>): void {
    const isForClient = message.kind === 'job-status' || message.kind === 'cluster-status';
    assertMessageRoundTrip(message, isForClient ? 'primary-to-client' : 'primary-to-replica');
    assert(message.epoch === this.primary.epoch, 'a message has the wrong epoch');
    if (isForClient) return assert(to === NODES.client, 'a status was sent to the wrong node');
    const stub = this.stub(nameOfNode(to) as NodeName);
    const remove = (isGone: (id: AttemptId) => boolean): void => {
      stub.running = stub.running.filter((id) => !isGone(id));
      stub.outputs = stub.outputs.filter((id) => !isGone(id));
    };
    if (message.kind === 'assign') stub.running = [...stub.running, message.attempt];
    if (message.kind === 'report-ack') {
      const { attempt: id, verdict } = message;
      remove((other) => sameAttempt(other, id));
      const isListed = this.primary.scoreboard().find((each) => each.id === to)?.mapOutputs ?? 0;
      if (verdict === 'accepted' && isListed > stub.outputs.length) stub.outputs.push(id);
    }
    if ('attemptsToKill' in message)
      remove((id) => message.attemptsToKill.some((killed) => sameAttempt(killed, id)));
    if (message.kind === 'heartbeat-response') remove((id) => message.endedJobs.includes(id.job));
  }

  private complete(effect: Effect): string[] {
    if (effect.kind === 'journal-delete') this.journal.deleteBefore(effect.before);
    if (!('effect' in effect)) return [];
    if (this.holding.has(effect.kind)) {
      this.held.push(effect);
      return [];
    }
    const result = this.perform(effect);
    return this.call(() => this.primary.completed(this.now, effect.effect, result));
  }

  private perform(effect: Effect): EffectResult {
    const { journal } = this;
    const result = this.results.get(effect.kind);
    this.results.delete(effect.kind);
    if (result !== undefined) return result;
    if (effect.kind === 'store') {
      const status = this.storeResults.get(effect.operation.kind) ?? 'ok';
      this.storeResults.delete(effect.operation.kind);
      return { kind: 'store', status };
    }
    if (effect.kind === 'plan') {
      const length = this.sizes.get(effect.spec.job)?.maps ?? 0;
      const split = (_: unknown, i: number) => ({
        file: 1,
        start: 64 * i,
        length: 64,
        identity: 9,
      });
      return { kind: 'planned', plan: { ...effect.spec, splits: Array.from({ length }, split) } };
    }
    // A host may list the epochs in any order.
    if (effect.kind === 'journal-list')
      return { kind: effect.kind, epochs: journal.epochs().toReversed() };
    if (effect.kind === 'journal-read')
      return { kind: effect.kind, entries: journal.read(effect.epoch) };
    if (effect.kind === 'journal-create') {
      return {
        kind: 'journal-created',
        created: journal.create(effect.epoch) ? 'created' : 'exists',
      };
    }
    if (effect.kind === 'journal-checkpoint') journal.replace(effect.epoch, effect.entries);
    else if (effect.kind === 'journal-write') journal.append(effect.epoch, effect.entries);
    else assert(false, `a primary cannot ${effect.kind}`);
    return { kind: 'journal-written', ok: true };
  }
}

/** Describes an effect, unless it is routine, like a timer or a plain response to a heartbeat. */
function describe(effect: Effect): string[] {
  if (effect.kind === 'send') return describeMessage(effect.message, nameOfNode(effect.to));
  if (effect.kind === 'journal-write')
    return effect.entries.map((entry) => `journal ${describeEntry(entry)}`);
  if (effect.kind === 'store') return [effect.operation.kind];
  return effect.kind === 'step-down' ? [`step down: ${effect.reason}`] : [];
}

function describeEntry(entry: JournalEntry): string {
  if (entry.kind === 'job-outcome') return `${entry.outcome} ${entry.error?.code ?? ''}`.trim();
  return 'attempt' in entry ? `${entry.kind} ${nameOf(entry.attempt)}` : entry.kind;
}

function describeMessage(message: Message, to: string): string[] {
  const kills =
    'attemptsToKill' in message ? message.attemptsToKill.map((id) => `kill ${nameOf(id)}`) : [];
  if (message.kind === 'assign') return [`assign ${nameOf(message.attempt)} to ${to}`];
  if (message.kind === 'report-ack') return [`${message.verdict} ${nameOf(message.attempt)}`];
  if (message.kind === 'job-status') return [`${message.job} is ${message.status}`];
  if (message.kind === 'register-response') {
    return [message.registered ? `registered ${to}` : `received page ${message.page}`, ...kills];
  }
  if (message.kind === 'heartbeat-response') {
    const drops = message.endedJobs.map((job) => `drop ${job} on ${to}`);
    return [...(message.resync ? [`resync ${to}`] : []), ...kills, ...drops];
  }
  if (message.kind !== 'location-response') return [`${message.kind} to ${to}`];
  const { entries, more } = message.locations;
  const places = entries.map(({ map, source }) => `${map}@${nameOfNode(source)}`);
  return [`tell ${to} [${places.join(' ')}]${more ? ' and more' : ''}`];
}
