// Performs a replica's task effects: running maps and reduces, fetching, and cleaning up.
import { assert } from '@lisping/core';
import {
  attemptName,
  type AttemptId,
  type Effect,
  type EffectId,
  type EffectResult,
  type MapOutputLocation,
} from '../../../../src/protocol/index.ts';
import { Replica } from '../../../../src/protocol/replica/replica.ts';
import { letterOf, segmentText } from './contents.ts';
import type { Process, Workspace } from './process.ts';
import { nodeName } from './names.ts';
import type { Behavior } from './tasks.ts';
import type { World } from './world.ts';

const FETCH_LATENCY = 10_000;

export function runMap(
  world: World,
  process: Process,
  { attempt, effect, task }: Extract<Effect, { kind: 'run-map' }>,
): void {
  const behavior = begin(world, process, attempt);
  world.schedule(process, behavior.duration, () => {
    if (!process.workspaces.has(attemptName(attempt))) return;
    if (isFailure(behavior)) return completeWithFailure(world, process, attempt, effect, behavior);
    const counters = { 'map-runs': 1 };
    if (task.reduces === 0) {
      const text = `map-${attempt.task}:${behavior.output}`;
      const part = { length: text.length, checksum: world.contents.checksum(text) };
      return world.complete(process, 0, effect, { kind: 'part', part, counters });
    }
    const checksums = Array.from({ length: task.reduces }, (_, partition) =>
      world.contents.checksum(segmentText(attempt.task, partition, behavior.output)),
    );
    const lengths = checksums.map((checksum) => world.contents.text(checksum).length);
    process.workspaces.delete(attemptName(attempt));
    world.disks.save(process.node, { attempt, checksums, lengths, counters });
    world.complete(process, 0, effect, { kind: 'mapped', checksums, lengths, counters });
  });
}

export function runReduce(
  world: World,
  process: Process,
  { attempt, effect, sources }: Extract<Effect, { kind: 'run-reduce' }>,
): void {
  const { letters: fetched } = workspaceOf(process, attempt);
  const behavior = begin(world, process, attempt);
  const letters = sources.map((source, map) => {
    const letter = fetched.get(map);
    assert(letter !== undefined, `${attemptName(attempt)} runs without the segment of map ${map}`);
    assert(letter === letterAt(world, source), 'fetched segment does not match its location');
    return letter;
  });
  world.schedule(process, behavior.duration, () => {
    if (!process.workspaces.has(attemptName(attempt))) return;
    if (isFailure(behavior)) return completeWithFailure(world, process, attempt, effect, behavior);
    const text = letters.join('');
    const part = { length: text.length, checksum: world.contents.checksum(text) };
    world.complete(process, 0, effect, { kind: 'part', part, counters: { 'reduce-runs': 1 } });
  });
}

export function fetch(
  world: World,
  process: Process,
  { attempt, effect, from, partition, locations }: Extract<Effect, { kind: 'fetch' }>,
): void {
  const { letters: fetched } = workspaceOf(process, attempt);
  const what = `${locations.map(({ map }) => `map-${map}`).join(', ')} for ${attemptName(attempt)}`;
  world.schedule(process, FETCH_LATENCY, () => {
    if (!process.workspaces.has(attemptName(attempt))) return;
    const source = world.findProcess(from);
    const isUp = source !== undefined && !source.dead && !source.paused;
    if (!isUp || !world.network.canFetch(process.node, from)) {
      world.logVerbose(process.node, null, `cannot reach ${nodeName(from)} to fetch ${what}`);
      return world.complete(process, world.network.fetchTimeout, effect, { kind: 'unreachable' });
    }
    if (world.disks.full.has(process.node)) {
      return world.complete(process, 0, effect, { kind: 'disk-full' });
    }
    const statuses = locations.map((location) => world.disks.read(from, location, partition));
    locations.forEach((location, i) => {
      if (statuses[i] === 'ok') fetched.set(location.map, letterAt(world, location));
    });
    const bad = locations.flatMap(({ map }, i) =>
      statuses[i] === 'ok' ? [] : `map-${map} ${statuses[i]}`,
    );
    const verdict = bad.length === 0 ? '' : `: ${bad.join(', ')}`;
    world.log(process.node, null, `fetches from ${nodeName(from)} ${what}${verdict}`);
    world.complete(process, 0, effect, { kind: 'fetched', statuses });
  });
}

export function abandon(world: World, process: Process, attempt: AttemptId): void {
  const name = attemptName(attempt);
  const workspace = process.workspaces.get(name);
  if (workspace === undefined) return;
  process.workspaces.delete(name);
  if (!workspace.ended) world.log(process.node, null, `stops ${name}`);
}

export function discard(world: World, process: Process, attempt: AttemptId): void {
  if (!world.disks.discard(process.node, attempt)) return;
  world.log(process.node, null, `deletes the output of ${attemptName(attempt)}`);
}

function begin(world: World, process: Process, attempt: AttemptId): Behavior {
  const behavior = world.tasks.begin(process.node, attempt);
  const startedAt = world.now;
  workspaceOf(process, attempt).progress = () => behavior.progress(world.now - startedAt);
  world.log(process.node, null, `runs ${attemptName(attempt)}`);
  return behavior;
}

/** Tells a replica the progress of its attempts. */
export function reportProgress(world: World, { machine, workspaces }: Process): void {
  if (!(machine instanceof Replica)) return;
  for (const { attempt, progress } of workspaces.values()) {
    if (progress !== null) machine.reportProgress(world.now, attempt, progress());
  }
}

/** Returns an attempt's workspace, creating it on first use. */
function workspaceOf(process: Process, attempt: AttemptId): Workspace {
  const name = attemptName(attempt);
  let workspace = process.workspaces.get(name);
  if (workspace === undefined) {
    workspace = { attempt, letters: new Map(), progress: null, ended: false };
    process.workspaces.set(name, workspace);
  }
  return workspace;
}

function letterAt(world: World, { checksum }: MapOutputLocation): string {
  return letterOf(world.contents.text(checksum));
}

function isFailure({ fails, crashesAt, unavailable }: Behavior): boolean {
  return fails !== null || crashesAt !== null || unavailable !== null;
}

/** Completes an attempt whose user code threw, crashed its process or could not start. */
function completeWithFailure(
  world: World,
  process: Process,
  attempt: AttemptId,
  effect: EffectId,
  { fails, crashesAt, unavailable }: Behavior,
): void {
  workspaceOf(process, attempt).ended = true;
  const code = fails ?? unavailable;
  const result: EffectResult =
    code === null
      ? { kind: 'process-lost', record: crashesAt }
      : {
          kind: fails === null ? 'unavailable' : 'failed',
          error: { code, message: 'Injected by the transcript' },
        };
  world.complete(process, 0, effect, result);
}
