// Checks that a long-lived cluster does not accumulate state as jobs and replicas come and go.
import { expect, test } from 'vitest';
import { DEFAULT_TIMING, jobId, type JournalEntry } from '../../src/protocol/index.ts';
import { perform } from './support/transcript/effects.ts';
import { PRIMARY, replicaNode } from './support/transcript/names.ts';
import { runCommand } from './support/transcript/replay.ts';
import { World } from './support/transcript/world.ts';

/** Counts the properties and collection entries that are reachable from a value. */
function sizeOf(root: unknown): number {
  const seen = new Set([root]);
  let size = 0;
  for (const value of seen) {
    if (typeof value !== 'object' || value === null) continue;
    const isCollection = value instanceof Map || value instanceof Set;
    const children: unknown[] = isCollection ? [...value] : Object.values(value);
    size += children.length;
    for (const child of children) seen.add(child);
  }
  return size;
}

test('the primary, its journal and a replica stay flat over 1,000 jobs and 200 replicas', () => {
  const world = new World({ ...DEFAULT_TIMING, lostReplicaRetention: 60_000_000 }, perform);
  runCommand(world, 'cluster replicas=1 slots=4');
  for (const task of ['map-0', 'reduce-0']) runCommand(world, `task ${task} takes=10ms`);
  let jobs = 0;

  /** Runs 5 jobs while a short-lived replica joins, and returns the sizes afterward. */
  const round = (index: number): number[] => {
    const visitor = replicaNode(2 + index);
    world.startReplica(visitor);
    for (let i = 0; i < 5; i++) {
      runCommand(world, `submit j${++jobs} maps=1 output=out${jobs}`);
      world.run(2_000_000);
    }
    world.crash(visitor);
    world.run(6_000_000);
    const succeeded = world.lines.splice(0).filter(({ what }) => /^job-completed.*succ/.test(what));
    world.printed = 0;
    expect(succeeded).toHaveLength(5);
    const [primary, replica] = [PRIMARY, replicaNode(1)].map((node) => world.process(node).machine);
    return [sizeOf(primary), world.journal.history().length, sizeOf(replica)];
  };
  const sizes = Array.from({ length: 200 }, (_, index) => round(index));

  // The sizes rise and fall, so compare the peaks of the second and the last quarter.
  ['primary', 'journal', 'replica'].forEach((name, column) => {
    const peak = (from: number): number =>
      Math.max(...sizes.slice(from, from + 50).map((row) => row[column] ?? 0));
    expect.soft(peak(150), name).toBeLessThan(1.05 * peak(50));
  });
});

test('a primary restarts with a checkpoint of more entries than a call can take as arguments', () => {
  const world = new World(DEFAULT_TIMING, perform);
  runCommand(world, 'cluster replicas=0');
  runCommand(world, 'submit big maps=150000 reduces=0');
  world.run(10_000);
  world.crash(PRIMARY);
  const { epoch } = world.primary!;
  const job = jobId('big');
  const commits = Array.from({ length: 149_999 }, (_, task): JournalEntry => {
    const attempt = { job, kind: 'map', task, epoch, number: 0 } as const;
    return { kind: 'part-committed', attempt, part: { length: 1, checksum: 1 }, counters: {} };
  });
  world.journal.append(epoch, commits);
  world.startPrimary(PRIMARY);
  world.runUntil('journals in epoch 2 checkpoint of 150000 entries');
});
