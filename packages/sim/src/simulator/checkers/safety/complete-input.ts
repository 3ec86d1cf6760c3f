/**
 * S6: no reduce starts before it holds a verified segment of every map. It neither starts nor keeps
 * running on a map output version that its replica knows to be superseded.
 *
 * A map's output starts at version 1. It gets the next version if the map runs again and produces
 * different bytes.
 */
import {
  attemptName,
  includesAttempt,
  type Effect,
  type LocationPage,
  type MapOutputLocation,
  type Message,
  type Microseconds,
  type NodeId,
  type RunReduce,
} from '@lisping/core/protocol';
import { replicaIndex } from '../../cluster/nodes.ts';
import type { Execution } from '../../cluster/observer.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';

export class CompleteInputChecker extends BaseChecker {
  readonly name: string = 'reduce-holds-all-segments';
  readonly title: string = 'No reduce starts before it holds all its segments';
  readonly failureTitle: string = 'A reduce ran with incomplete or stale input';
  readonly interest: Interest = {
    of: 'replicas',
    messages: ['report', 'location-response'],
    bareAnswers: false,
    effects: ['run-reduce'],
  };
  /** By node, partition and map: the latest version that the incarnation has seen, if above 1. */
  private readonly versions: number[][][] = [];
  /** By node: reduces that have started. */
  private readonly started: RunReduce[][] = [];

  processStarted(_now: Microseconds, node: NodeId): void {
    this.versions[node] = [];
    this.started[node] = [];
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    _from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    if (message.kind !== 'location-response') return;
    if (this.noteVersions(node, message.locations)) this.checkRunningReduces(now, node, effects);
  }

  /** Records the versions on a page of locations. Returns true if any of them is new. */
  private noteVersions(node: NodeId, { job, partition, entries }: LocationPage): boolean {
    if (job !== this.context.job) return false;
    let isNewer = false;
    for (const { map, version } of entries) {
      if (version === 1) continue;
      const versions = ((this.versions[node] ??= [])[partition] ??= []);
      if (version <= (versions[map] ?? 1)) continue;
      versions[map] = version;
      isNewer = true;
    }
    return isNewer;
  }

  /** A reduce may abort for a superseded version only if its replica has seen one. */
  sent(now: Microseconds, from: NodeId, _to: NodeId, message: Message): void {
    if (message.kind !== 'report' || message.attempt.job !== this.context.job) return;
    const { outcome } = message;
    if (outcome.kind !== 'aborted' || outcome.reason !== 'stale-input') return;
    if ((this.versions[from] ?? []).length > 0) return;
    const aborted = `${attemptName(message.attempt)} aborted for a newer map output version`;
    this.violation.report(now, `${aborted}, but its replica has seen none`);
  }

  private checkRunningReduces(now: Microseconds, node: NodeId, effects: readonly Effect[]): void {
    const executing = this.world?.replica(replicaIndex(node)).executing ?? [];
    const stopped = effects.flatMap((effect) =>
      effect.kind === 'abandon' ? [effect.attempt] : [],
    );
    for (const { attempt, sources } of this.started[node] ?? []) {
      const old = this.supersededSource(node, attempt.task, sources);
      if (
        old === undefined ||
        includesAttempt(attempt, stopped) ||
        !includesAttempt(attempt, executing)
      )
        continue;
      const input = `superseded version ${old.version} of map ${old.map}`;
      return this.violation.report(now, `${attemptName(attempt)} kept running on ${input}`);
    }
  }

  private supersededSource(
    node: NodeId,
    partition: number,
    sources: RunReduce['sources'],
  ): MapOutputLocation | undefined {
    const versions = this.versions[node]?.[partition] ?? [];
    return sources.find(({ map, version }) => version < (versions[map] ?? 1));
  }

  asked(now: Microseconds, node: NodeId, effect: Effect): void {
    if (effect.kind === 'run-reduce') this.onStart(now, node, effect);
  }

  private onStart(now: Microseconds, node: NodeId, effect: RunReduce): void {
    const { attempt, sources } = effect;
    const { job, maps } = this.context;
    if (attempt.job !== job) return;
    if (sources.length !== maps || sources.some(({ map }, i) => map !== i)) {
      const name = attemptName(attempt);
      return this.violation.report(
        now,
        `${name} started with ${sources.length} of ${maps} segments`,
      );
    }
    const old = this.supersededSource(node, attempt.task, sources);
    if (old === undefined) return void (this.started[node] ??= []).push(effect);
    const input = `superseded version ${old.version} of map ${old.map}`;
    this.violation.report(now, `${attemptName(attempt)} started on ${input}`);
  }

  /** The sources that a reduce names must really be in its attempt directory, verified. */
  executed(now: Microseconds, _node: NodeId, execution: Execution): void {
    const { attempt, kind, consumed, error } = execution;
    if (kind !== 'reduce' || attempt.job !== this.context.job) return;
    // An attempt that failed before its first read has consumed nothing.
    if (error !== null && consumed.length === 0) return;
    let missing = this.context.maps - consumed.length;
    for (const segment of consumed) if (segment === null) missing++;
    if (missing === 0) return;
    this.violation.report(now, `${attemptName(attempt)} ran without ${missing} of its segments`);
  }
}
