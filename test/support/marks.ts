/**
 * Coverage marks, also known as "sometimes" assertions. Each mark is a rare situation in which
 * MapReduce implementations tend to have bugs. A long swarm run must hit every mark: otherwise
 * passing checks say nothing about that situation.
 */
import {
  includesAttempt,
  sameAttempt,
  type AttemptId,
  type Effect,
  type EffectResult,
  type Epoch,
  type HeartbeatResponse,
  type JobId,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
  type StoreOperation,
  type StoreStatus,
  type TaskReport,
} from '@lisping/core/protocol';
import {
  CLIENT,
  PRIMARY,
  replicaIndex,
  replicaNode,
  SUCCESSOR,
  type Adoption,
  type Fault,
  type Observer,
  type WorldView,
} from '@lisping/sim';

/** All marks, in display order. */
export const MARKS = [
  'stale-epoch message rejected',
  'zombie commit rejected',
  'map re-run after some reduce had fetched it',
  'map re-run after all reduces had fetched it',
  'primary crashed between journal and reply',
  'primary crashed between commit and publish',
  'successor active while the old primary still ran',
  'duplicate completion ignored',
  'two attempts of a task finished together',
  'revoked or losing attempt reported success late',
  'revoked or losing attempt reported failure late',
  'kill reached a replica before the launch',
  'live replica declared lost',
  'speculative attempt won',
  'attempt lost after uploading its part',
  'replica restarted with its old disk',
  'replica restarted with an empty disk',
  'one-way partition toward the primary',
  'one-way partition from the primary',
  'simultaneous events handled in both orders',
  'duplicate submit received',
  'unsynced write lost',
  'corrupt segment caught by its checksum',
  'job finished with a node still down',
] as const;

type Mark = (typeof MARKS)[number];

/** The number of hits per mark, summed over any number of schedules. */
export type MarkCounts = Record<Mark, number>;

/** Returns zero counts for all marks. */
export function noMarks(): MarkCounts {
  // The cast is safe because MARKS supplies every key.
  return Object.fromEntries(MARKS.map((mark) => [mark, 0])) as MarkCounts;
}

/** The history of one task within a schedule. */
interface TaskTrack {
  readonly assigned: AttemptId[];
  /** The attempts that were assigned while the primary let an earlier one keep running. */
  readonly speculative: AttemptId[];
  readonly uploaded: AttemptId[];
  readonly revoked: AttemptId[];
  /** The attempts whose report has reached a primary. */
  readonly reported: AttemptId[];
  /** The attempts whose success has reached a primary, in that order. */
  readonly succeeded: AttemptId[];
  /** The attempt that committed last, if any. */
  won: AttemptId | null;
  isPublished: boolean;
  /** The reduces that have fetched its output. */
  readonly fetchedBy: Set<number>;
}

/** Observes one schedule and adds its hits to `counts`. */
export class Marks implements Observer {
  readonly #counts: MarkCounts;
  readonly #tasks = new Map<string, TaskTrack>();
  /** The jobs whose outcome is journaled. */
  readonly #decidedJobs = new Set<JobId>();
  #world: WorldView | null = null;
  /** By node: the entries that are not yet durable, and the durable ones not yet acted on. */
  readonly #issued: number[] = [];
  readonly #unanswered: number[] = [];
  #isSubmitted = false;
  #reduces = 0;
  /** By node: the last event that it handled. */
  readonly #lastHandled: { readonly at: Microseconds; readonly what: string }[] = [];
  /** The ordered pairs of events that a node handled at the same instant. */
  readonly #orders = new Set<string>();

  constructor(counts: MarkCounts) {
    this.#counts = counts;
  }

  #task({ job, kind, task }: AttemptId): TaskTrack {
    const key = `${job} ${kind} ${task}`;
    const track = this.#tasks.get(key) ?? {
      assigned: [],
      speculative: [],
      uploaded: [],
      revoked: [],
      reported: [],
      succeeded: [],
      won: null,
      isPublished: false,
      fetchedBy: new Set(),
    };
    this.#tasks.set(key, track);
    return track;
  }

  begin(world: WorldView): void {
    this.#world = world;
  }

  #handled(now: Microseconds, node: NodeId, what: string): void {
    const last = this.#lastHandled[node];
    this.#lastHandled[node] = { at: now, what };
    if (last?.at !== now || last.what === what) return;
    this.#orders.add(`${last.what}, ${what}`);
    const isSeenBoth = this.#orders.has(`${what}, ${last.what}`);
    if (isSeenBoth) this.#counts['simultaneous events handled in both orders']++;
  }

  timerFired(now: Microseconds, node: NodeId, timer: number): void {
    this.#handled(now, node, `timer ${timer}`);
  }

  // ------------------------------------------------------------------ messages

  delivered(
    now: Microseconds,
    node: NodeId,
    _from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    this.#handled(now, node, message.kind);
    if (message.kind === 'report') this.#onReport(message, effects);
    else if (message.kind === 'assign') this.#onAssign(message.attempt, effects);
    else if (message.kind === 'submit' && this.#isSubmitted) {
      this.#counts['duplicate submit received']++;
    }
    for (const effect of effects) {
      if (effect.kind === 'journal-write') this.#issued[node] = effect.entries.length;
      if (effect.kind !== 'send') continue;
      const response = effect.message;
      if (response.kind === 'epoch-notice' && effects.length === 1) {
        this.#counts['stale-epoch message rejected']++;
      } else if (response.kind === 'heartbeat-response' || response.kind === 'register-response') {
        for (const attempt of response.attemptsToKill) this.#task(attempt).revoked.push(attempt);
      }
      if (message.kind === 'heartbeat' && response.kind === 'heartbeat-response') {
        this.#findSpeculativeAttempts(message.running, response);
      }
    }
  }

  /**
   * Records the later attempt of each task whose running attempt the response leaves alive. An
   * assignment does not say whether it is speculative, but the primary revokes an attempt before it
   * retries the task.
   */
  #findSpeculativeAttempts(running: readonly AttemptId[], response: HeartbeatResponse): void {
    const mayOmitKills = response.attemptsToKill.length === this.#world?.timing.pageSize;
    if (response.resync || mayOmitKills) return;
    for (const original of running) {
      const { assigned, revoked, reported, speculative } = this.#task(original);
      if (includesAttempt(original, revoked) || includesAttempt(original, reported)) continue;
      const latest = assigned.at(-1);
      if (latest?.epoch !== response.epoch || original.epoch !== response.epoch) continue;
      if (!sameAttempt(latest, original)) speculative.push(latest);
    }
  }

  #onReport(report: TaskReport, effects: readonly Effect[]): void {
    const { attempt } = report;
    const { won, reported } = this.#task(attempt);
    if (!includesAttempt(attempt, reported)) this.#onFirstReport(report, effects);
    for (const effect of effects) {
      if (effect.kind !== 'send' || effect.message.kind !== 'report-ack') continue;
      if (effect.message.verdict === 'rejected') this.#counts['zombie commit rejected']++;
      else if (won !== null && sameAttempt(won, attempt)) {
        this.#counts['duplicate completion ignored']++;
      }
    }
  }

  /**
   * Counts a report as late if it is rejected after its task has committed or its attempt was
   * revoked. Retransmissions do not count, and neither do reports that arrive after the job's
   * outcome is decided.
   */
  #onFirstReport({ attempt, outcome }: TaskReport, effects: readonly Effect[]): void {
    const { won, revoked, reported, succeeded } = this.#task(attempt);
    const isSuccess = outcome.kind === 'mapped' || outcome.kind === 'stored';
    const isFailure = outcome.kind === 'failed' || outcome.kind === 'process-lost';
    reported.push(attempt);
    if (isSuccess) succeeded.push(attempt);
    const hasLost = won !== null || includesAttempt(attempt, revoked);
    if (!hasLost || !effects.some(isRejection) || this.#decidedJobs.has(attempt.job)) return;
    if (isSuccess) this.#counts['revoked or losing attempt reported success late']++;
    if (isFailure) this.#counts['revoked or losing attempt reported failure late']++;
  }

  #onAssign(attempt: AttemptId, effects: readonly Effect[]): void {
    const isKilled = includesAttempt(attempt, this.#task(attempt).revoked);
    if (isKilled && effects.length === 0)
      this.#counts['kill reached a replica before the launch']++;
  }

  sent(_now: Microseconds, _from: NodeId, _to: NodeId, message: Message): void {
    if (message.kind === 'assign') this.#task(message.attempt).assigned.push(message.attempt);
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: Effect,
    result: EffectResult,
    effects: readonly Effect[],
  ): void {
    this.#handled(now, node, request.kind);
    if (request.kind === 'fetch' && result.kind === 'fetched') {
      result.statuses.forEach((status, i) => {
        const want = request.locations[i];
        if (status === 'corrupt') this.#counts['corrupt segment caught by its checksum']++;
        if (status === 'ok' && want !== undefined) {
          this.#task(want.attempt).fetchedBy.add(request.partition);
        }
      });
    }
    // After each append, the primary lists the journal to rule out a successor. Only then does it
    // act on the entries.
    if (request.kind === 'journal-list') this.#unanswered[node] = 0;
    for (const effect of effects) {
      if (effect.kind === 'journal-write') this.#issued[node] = effect.entries.length;
    }
  }

  executed(_now: Microseconds, _node: NodeId, { attempt }: { attempt: AttemptId }): void {
    const { won, fetchedBy } = this.#task(attempt);
    const isAgain = attempt.kind === 'map' && won !== null && !sameAttempt(won, attempt);
    if (!isAgain || fetchedBy.size === 0) return;
    this.#counts['map re-run after some reduce had fetched it']++;
    if (fetchedBy.size === this.#reduces)
      this.#counts['map re-run after all reduces had fetched it']++;
  }

  // ------------------------------------------------------------------ journal and store

  journalDurable(
    _now: Microseconds,
    node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    this.#issued[node] = Math.max(0, (this.#issued[node] ?? 0) - entries.length);
    this.#unanswered[node] = entries.length;
    for (const entry of entries) this.#decided(node, entry);
  }

  #decided(node: NodeId, entry: JournalEntry): void {
    const world = this.#world;
    if (world === null) return;
    if (entry.kind === 'job-submitted') {
      this.#isSubmitted = true;
      this.#reduces = entry.plan.reduces;
    } else if (entry.kind === 'map-committed' || entry.kind === 'part-committed')
      this.#onWon(entry.attempt);
    else if (entry.kind === 'job-outcome') this.#decidedJobs.add(entry.job);
    else if (entry.kind === 'replica-lost') {
      const { up, paused } = world.process(entry.replica);
      if (up && !paused) this.#counts['live replica declared lost']++;
    }
  }

  journalAdopted(_now: Microseconds, node: NodeId, { prefixes }: Adoption): void {
    const other = node === PRIMARY ? SUCCESSOR : PRIMARY;
    if (prefixes.length > 0 && this.#world?.process(other).up === true)
      this.#counts['successor active while the old primary still ran']++;
  }

  #onWon(attempt: AttemptId): void {
    const track = this.#task(attempt);
    track.won = attempt;
    const { speculative, uploaded, succeeded } = track;
    // Another success arrived after the winner's, and before the winner's was durable.
    if (includesAttempt(attempt, succeeded.slice(0, -1))) {
      this.#counts['two attempts of a task finished together']++;
    }
    if (includesAttempt(attempt, speculative)) {
      this.#counts['speculative attempt won']++;
    }
    if (uploaded.some((other) => !sameAttempt(other, attempt))) {
      this.#counts['attempt lost after uploading its part']++;
    }
  }

  storeApplied(
    _now: Microseconds,
    _issuer: NodeId,
    operation: StoreOperation,
    answer: StoreStatus,
  ): void {
    if (answer !== 'ok') return;
    if (operation.kind === 'upload') {
      const track = this.#task(operation.attempt);
      const isLate = track.won !== null && !sameAttempt(track.won, operation.attempt);
      if (isLate) this.#counts['attempt lost after uploading its part']++;
      track.uploaded.push(operation.attempt);
    } else if (operation.kind === 'publish') this.#task(operation.attempt).isPublished = true;
  }

  // ------------------------------------------------------------------ faults and restarts

  processStopped(_now: Microseconds, node: NodeId, why: 'crashed' | 'exited'): void {
    if ((node !== PRIMARY && node !== SUCCESSOR) || why !== 'crashed') return;
    if ((this.#issued[node] ?? 0) > 0) this.#counts['unsynced write lost']++;
    if ((this.#unanswered[node] ?? 0) > 0)
      this.#counts['primary crashed between journal and reply']++;
    const isWaiting = [...this.#tasks.values()].some(
      ({ won, isPublished }) => won?.kind === 'reduce' && !isPublished,
    );
    if (isWaiting) this.#counts['primary crashed between commit and publish']++;
    this.#issued[node] = 0;
    this.#unanswered[node] = 0;
  }

  processStarted(
    _now: Microseconds,
    node: NodeId,
    incarnation: number,
    _effects: readonly Effect[],
  ): void {
    const index = replicaIndex(node);
    if (index < 0 || incarnation === 1 || this.#world === null) return;
    const isEmpty = this.#world.replica(index).held.length === 0;
    this.#counts[
      isEmpty ? 'replica restarted with an empty disk' : 'replica restarted with its old disk'
    ]++;
  }

  faultApplied(_now: Microseconds, fault: Fault): void {
    if (fault.kind !== 'cut' || fault.target.includes('<->')) return;
    const [from, to] = fault.target.split('->');
    if (to === 'primary') this.#counts['one-way partition toward the primary']++;
    if (from === 'primary') this.#counts['one-way partition from the primary']++;
  }

  jobCompleted(_now: Microseconds, node: NodeId): void {
    const world = this.#world;
    if (world === null || node !== CLIENT) return;
    for (let i = 0; i < world.replicas; i++) {
      if (world.process(replicaNode(i)).up) continue;
      this.#counts['job finished with a node still down']++;
      return;
    }
  }
}

function isRejection(effect: Effect): boolean {
  if (effect.kind !== 'send' || effect.message.kind !== 'report-ack') return false;
  return effect.message.verdict === 'rejected';
}
