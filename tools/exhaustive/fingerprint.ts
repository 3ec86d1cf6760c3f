/**
 * Hashes the state of a run: everything that its future and its checkers' verdicts can depend on.
 *
 * State machines, hosts and checkers are traversed by reflection. Fields, maps and sets are hashed
 * in insertion order, which is observable. An object that was seen before is hashed by its visit
 * number, which handles cycles and distinguishes shared objects from copies.
 */
import {
  BaseChecker,
  FirstViolation,
} from '../../packages/sim/src/simulator/checkers/base-checker.ts';
import { TerminationChecker } from '../../packages/sim/src/simulator/checkers/liveness/termination.ts';
import { ClientHost } from '../../packages/sim/src/simulator/cluster/client-host.ts';
import { PrimaryHost } from '../../packages/sim/src/simulator/cluster/primary/host.ts';
import { ReplicaHost } from '../../packages/sim/src/simulator/cluster/replica/host.ts';
import { StoreHost } from '../../packages/sim/src/simulator/cluster/store/host.ts';
import type { Fault } from '../../packages/sim/src/simulator/cluster/faults/fault.ts';
import {
  EVENT,
  QueuedEvent,
  type PendingEvent,
} from '../../packages/sim/src/simulator/kernel/event-queue.ts';
import type { VariantRun } from './variant-runner.ts';
import type { ObservedQueue } from './observed-queue.ts';
import type { MapReduce } from '../../packages/sim/src/simulator/cluster/protocol.ts';

interface SkipRule {
  readonly owner: abstract new (...args: never) => object;
  readonly field: string;
}

/**
 * Fields that are not part of the state. Most are private, so the compiler cannot check their
 * names; fingerprint.full.test.ts does.
 */
const SKIP_RULES: readonly SkipRule[] = [
  // Configuration, and references to parts of the state that are hashed separately.
  { owner: ClientHost, field: 'context' },
  { owner: PrimaryHost, field: 'context' },
  { owner: ReplicaHost, field: 'context' },
  { owner: ReplicaHost, field: 'options' },
  { owner: StoreHost, field: 'context' },
  { owner: FirstViolation, field: 'context' },
  { owner: BaseChecker, field: 'context' },
  { owner: BaseChecker, field: 'world' },
  // The healing time and the deadline that follows from it change when the search adds a fault.
  { owner: TerminationChecker, field: 'healedAt' },
  { owner: TerminationChecker, field: 'bound' },
];

export class Fingerprint {
  private low = 0;
  private high = 0;
  private readonly seen = new Map<object, number>();
  private readonly stringHashes = new Map<string, number>();
  /** By constructor: the names of the fields to hash. */
  private readonly fieldNames = new Map<unknown, readonly string[]>();
  private readonly usedRules = new Set<SkipRule>();
  private readonly float = new Float64Array(1);
  private readonly halves: Int32Array = new Int32Array(this.float.buffer);

  /**
   * Returns a 53-bit hash. `next` is the event that has been dequeued but not yet handled. `salt`
   * is any other value that must match, such as the current time.
   */
  compute(
    { schedule, checks }: VariantRun,
    queue: ObservedQueue,
    next: PendingEvent<MapReduce>,
    salt: number,
  ): number {
    this.low = 0x6a09e667 ^ salt;
    this.high = 0xbb67ae85 | 0;
    this.seen.clear();
    this.seen.set(schedule.timing, 0);
    this.hashValue(schedule.world.processes);
    this.hashValue(schedule.world.network.activeRules);
    this.hashValue(schedule.journal);
    for (const hashFault of schedule.activeFaults) this.hashFault(hashFault);
    for (const [hashFault, crashPoint] of schedule.crashPoints) {
      this.hashFault(hashFault);
      this.hashValue(crashPoint);
    }
    this.add(schedule.allJobsCompleted ? 1 : 0);
    for (const observer of checks.observers) this.hashValue(observer);
    this.hashPending(next);
    for (const waiting of queue.pending()) this.hashPending(waiting);
    return (this.high & 0x1f_ffff) * 0x1_0000_0000 + (this.low >>> 0);
  }

  /** Lists the skip rules that have not matched any field so far, such as after a rename. */
  unusedSkipRules(): string[] {
    const unused = SKIP_RULES.filter((rule) => !this.usedRules.has(rule));
    return unused.map(({ owner, field }) => `${owner.name}.${field}`);
  }

  private isSkipped(value: object, name: string): boolean {
    const rule = SKIP_RULES.find(({ owner, field }) => field === name && value instanceof owner);
    if (rule !== undefined) this.usedRules.add(rule);
    return rule !== undefined;
  }

  private hashPending({ time, event }: PendingEvent<MapReduce>): void {
    if (event.type === EVENT.heal || event.type === EVENT.poll) return;
    this.hashNumber(time);
    this.hashEvent(event);
  }

  private add(value: number): void {
    const low = Math.imul(this.low ^ value, 0x85ebca6b);
    this.low = (low << 13) | (low >>> 19);
    const high = Math.imul(this.high ^ (value >>> 3) ^ (value << 29), 0xc2b2ae35);
    this.high = ((high << 15) | (high >>> 17)) ^ this.low;
  }

  private hashNumber(value: number): void {
    if ((value | 0) === value) return this.add(value);
    this.float[0] = value;
    this.add(this.halves[0]!);
    this.add(this.halves[1]!);
  }

  private hashString(text: string): void {
    let hash = this.stringHashes.get(text);
    if (hash === undefined) {
      hash = 0x811c9dc5;
      for (let i = 0; i < text.length; i++) {
        hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
      }
      hash ^= text.length << 20;
      this.stringHashes.set(text, hash);
    }
    this.add(hash);
  }

  private hashValue(value: unknown): void {
    switch (typeof value) {
      case 'number':
        return this.hashNumber(value);
      case 'string':
        return this.hashString(value);
      case 'boolean':
        return this.add(value ? 3 : 5);
      case 'undefined':
        return this.add(7);
      case 'object':
        return value === null ? this.add(11) : this.hashObject(value);
      case 'function':
        return; // Closures hold no simulation state.
      case 'bigint':
      case 'symbol':
        throw new Error(`Cannot fingerprint a ${typeof value}`);
    }
  }

  private hashObject(value: object): void {
    // Collections need no cycle check: every cycle passes through `hashFields`.
    if (Array.isArray(value)) {
      this.add(17 + (value.length << 8));
      for (let i = 0; i < value.length; i++) this.hashValue(value[i]);
    } else if (value instanceof Map) {
      this.add(19 + (value.size << 8));
      for (const [key, item] of value) {
        this.hashValue(key);
        this.hashValue(item);
      }
    } else if (value instanceof Set) {
      this.add(23 + (value.size << 8));
      for (const item of value) this.hashValue(item);
    } else if (ArrayBuffer.isView(value)) {
      // A byte buffer is always stored with its checksum, so the length is enough.
      this.add(29 + (value.byteLength << 8));
    } else this.hashFields(value);
  }

  /** Hashes field values without their names. Union types are distinguished by their `kind`. */
  private hashFields(value: object): void {
    const { seen: met } = this;
    const before = met.get(value);
    if (before !== undefined) return this.add(13 + (before << 8));
    met.set(value, met.size);
    if (value instanceof QueuedEvent) return this.hashEvent(value as QueuedEvent<MapReduce>);
    const fields = value as Readonly<Record<string, unknown>>;
    const { constructor } = value;
    if (constructor === Object) {
      this.add(31);
      for (const name in fields) this.hashValue(fields[name]);
      return;
    }
    let names = this.fieldNames.get(constructor);
    if (names === undefined) {
      names = Object.keys(value).filter((name) => !this.isSkipped(value, name));
      this.fieldNames.set(constructor, names);
    }
    this.add(41);
    for (let i = 0; i < names.length; i++) this.hashValue(fields[names[i]!]);
  }

  /**
   * Omits the event's random key. An operation's key, which decides how a write tears, is hashed.
   */
  private hashEvent(event: QueuedEvent<MapReduce>): void {
    this.add((event.type << 8) ^ event.node);
    this.hashNumber(event.incarnation);
    // Events are pooled, so fields that this type does not use can hold stale values.
    if (event.type === EVENT.message) this.add(event.from);
    if (event.type === EVENT.timer) this.add(event.timer);
    this.hashValue(event.message);
    this.hashValue(event.operation);
    this.hashValue(event.payload);
    this.hashFault(event.fault);
  }

  /** Omits the injection time, which does not affect the future. */
  private hashFault(hashFault: Fault | null): void {
    if (hashFault === null) return this.add(37);
    const { at: _, ...rest } = hashFault;
    for (const value of Object.values(rest)) this.hashValue(value);
  }
}
