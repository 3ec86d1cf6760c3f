/**
 * Describes where the unfinished tasks of a stalled job run and what they wait for, for the
 * messages of the termination and deadlock checkers. An example is `reduce-0/1.0 on replica-2 waits
 * for map 3 (not stored or running anywhere)`.
 */
import { formatSeconds } from '@lisping/core';
import {
  attemptName,
  type AttemptId,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import { nodeName, replicaNode } from '../../cluster/nodes.ts';
import type { WorkView, WorldView } from '../../cluster/observer.ts';
import type { CheckContext } from '../checker.ts';

/** How many tasks are listed individually. */
const MAX_LISTED = 3;

type Shape = Pick<CheckContext, 'job' | 'maps' | 'reduces'>;

/** Returns the latest assignment of a task, if it is known. */
type LastAssignment = (
  kind: AttemptId['kind'],
  task: number,
) => { readonly attempt: AttemptId; readonly to: NodeId; readonly at: Microseconds } | undefined;

export class MissingTasks {
  private readonly shape: Shape;
  private readonly world: WorldView;
  private readonly lastAssignment: LastAssignment;

  constructor(shape: Shape, world: WorldView, lastAssignment: LastAssignment = () => undefined) {
    this.shape = shape;
    this.world = world;
    this.lastAssignment = lastAssignment;
  }

  /** `hasCommitted` tells whether a task has committed its part. */
  explain(hasCommitted: (task: number) => boolean): string {
    const { maps, reduces } = this.shape;
    const kind = reduces === 0 ? 'map' : 'reduce';
    const missing = numbers(kind === 'map' ? maps : reduces, (task) => !hasCommitted(task));
    if (missing.length === 0) return `every task has committed, and ${this.describeStore()}`;
    const description = missing.slice(0, MAX_LISTED).map((task) => this.task(kind, task));
    if (missing.length > MAX_LISTED)
      description.push(`${missing.length - MAX_LISTED} more ${kind}s are missing`);
    return description.join('; ');
  }

  describeStore(): string {
    const waits = 'the primary waits for the store';
    const output = this.world.store.outputs().find(({ job }) => job === this.shape.job);
    if (output === undefined) return `${waits}: the output directory is missing`;
    const { parts, success, temporary } = output;
    const marker = `_SUCCESS ${success ? 'exists' : 'is missing'}`;
    return `${waits}: ${parts.size} parts, ${marker}, ${temporary.size} temporary directories`;
  }

  private task(kind: AttemptId['kind'], task: number): string {
    const works = this.worksOn(kind, task);
    if (works.length === 0) return this.describeIdle(kind, task);
    return works
      .map(({ replica, work }) => {
        const attempt = `${attemptName(work.attempt)} on ${nodeName(replicaNode(replica))}`;
        return `${attempt} ${this.waits(work)}`;
      })
      .join(', ');
  }

  /** Describes a task that no replica is working on. */
  private describeIdle(kind: AttemptId['kind'], task: number): string {
    const assignment = this.lastAssignment(kind, task);
    if (assignment === undefined) return `${kind} ${task} waits for a slot`;
    const { attempt, to, at } = assignment;
    const { up, paused } = this.world.process(to);
    const state = up ? (paused ? ' (paused)' : '') : ' (down)';
    const assigned = `${attemptName(attempt)} was assigned to ${nodeName(to)}${state}`;
    const segments = kind === 'reduce' ? ` and waits for ${this.describeMissingInput([])}` : '';
    return `${assigned} at ${formatSeconds(at, 1)}${segments}`;
  }

  private waits({ attempt, asks, segments }: WorkView): string {
    const [first] = asks;
    if (first?.kind === 'run-map' || first?.kind === 'run-reduce') return 'is running user code';
    if (first?.kind === 'store') return 'is uploading its part';
    if (first?.kind === 'fetch') return `waits for segments from ${nodeName(first.from)}`;
    if (attempt.kind === 'map') return 'has not started';
    return `waits for ${this.describeMissingInput(segments)}`;
  }

  /** Lists the maps that a reduce has not fetched, and where their outputs are. */
  private describeMissingInput(segments: readonly AttemptId[]): string {
    const held = new Set(segments.map(({ task }) => task));
    const unfetched = numbers(this.shape.maps, (map) => !held.has(map));
    if (unfetched.length === 0) return 'nothing (it has all its segments)';
    const description = unfetched.slice(0, MAX_LISTED).map((map) => {
      const holder = this.holder(map);
      if (holder !== null) return `map ${map} (stored on ${nodeName(replicaNode(holder))})`;
      const [work] = this.worksOn('map', map);
      if (work === undefined) return `map ${map} (not stored or running anywhere)`;
      const { replica } = work;
      const name = attemptName(work.work.attempt);
      return `map ${map} (running on ${nodeName(replicaNode(replica))} as ${name})`;
    });
    if (unfetched.length > MAX_LISTED) description.push(`${unfetched.length - MAX_LISTED} more`);
    return description.join(' and ');
  }

  private worksOn(kind: AttemptId['kind'], task: number): { replica: number; work: WorkView }[] {
    const found: { replica: number; work: WorkView }[] = [];
    for (let replica = 0; replica < this.world.replicas; replica++) {
      for (const work of this.world.replica(replica).works) {
        const { attempt } = work;
        if (attempt.kind === kind && this.isOf(attempt, task)) found.push({ replica, work });
      }
    }
    return found;
  }

  /** Returns a running replica that has an output of the map. */
  private holder(map: number): number | null {
    for (let i = 0; i < this.world.replicas; i++) {
      if (!this.world.process(replicaNode(i)).up) continue;
      if (this.world.replica(i).held.some(({ attempt }) => this.isOf(attempt, map))) return i;
    }
    return null;
  }

  private isOf(attempt: AttemptId, task: number): boolean {
    return attempt.job === this.shape.job && attempt.task === task;
  }
}

function numbers(count: number, isWanted: (i: number) => boolean): number[] {
  return Array.from({ length: count }, (_, i) => i).filter(isWanted);
}
