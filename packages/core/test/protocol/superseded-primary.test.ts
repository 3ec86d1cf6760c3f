// Tests fencing with two primaries. The old primary is paused around one journal append, a
// successor takes over, and the old primary resumes. For every append and pause point, the result
// must be the same as if the old primary had crashed.
import { describe, expect, test } from 'vitest';
import { caseCount, SEED } from '@lisping/test-support/cases';
import { runCommand } from './support/transcript/replay.ts';
import { perform } from './support/transcript/effects.ts';
import type { PausePoint } from './support/transcript/process.ts';
import { PRIMARY, SUCCESSOR, nodeName, replicaNode } from './support/transcript/names.ts';
import { World } from './support/transcript/world.ts';
import { DEFAULT_TIMING } from '../../src/protocol/index.ts';

/** Timed transcript commands, with one scenario for each final job status. */
const SCENARIOS: Record<string, readonly [at: number, command: string][]> = {
  'a job that succeeds': [[100_000, 'submit wc maps=2 reduces=2']],
  'a job that fails': [
    [0, 'task map-1 fails=LISPING_E_JOB_THREW'],
    [100_000, 'submit wc maps=2 reduces=1'],
  ],
  'a job that is cancelled': [
    [100_000, 'submit wc maps=2 reduces=2'],
    [3_500_000, 'cancel wc'],
  ],
};
const POINTS: readonly PausePoint[] = ['before-append', 'before-check', 'after-check'];
/** Ample time for any of the jobs to end. */
const RUN_DURATION = 60_000_000;

/** Creates a cluster and schedules the scenario's commands, without running it. */
function createWorld(scenario: string): World {
  const world = new World(DEFAULT_TIMING, perform);
  world.startPrimary(PRIMARY);
  world.startClient();
  for (const index of [1, 2]) {
    world.schedule(null, index * 10_000, () => world.startReplica(replicaNode(index)));
  }
  for (const [at, command] of SCENARIOS[scenario] ?? []) {
    world.schedule(null, at, () => void runCommand(world, command));
  }
  return world;
}

/** Returns the journal entries of a fault-free run, formatted as in a transcript. */
function appendsOf(scenario: string): string[] {
  const world = createWorld(scenario);
  world.run(RUN_DURATION);
  return world.lines.flatMap(({ what }) => (what.startsWith('journals ') ? [what.slice(9)] : []));
}

interface Pause {
  readonly scenario: string;
  readonly entry: string;
  readonly point: PausePoint;
}

/** Runs until the old primary is paused and the successor has opened the journal. */
function takeOver({ scenario, entry, point }: Pause): World {
  const world = createWorld(scenario);
  world.process(PRIMARY).breakpoint = { point, text: entry };
  world.runUntil('primary is paused');
  world.startPrimary(SUCCESSOR);
  world.runUntil('successor journals in epoch 2 checkpoint');
  world.run(2_000);
  return world;
}

/**
 * Summarizes the attempts, the client's result and the final state. Times are left out, because the
 * old primary can delay a node that has not seen the new epoch yet.
 */
function outcome(world: World): unknown {
  const { lines } = world;
  world.printed = lines.length;
  return {
    ran: lines.flatMap(({ from, what }) =>
      what.startsWith('runs ') ? [`${nodeName(from)} ${what}`] : [],
    ),
    completions: lines.flatMap(({ what }) => (what.startsWith('job-completed') ? [what] : [])),
    journal: world.journal.history(),
    store: world.store.print(world.contents),
    disks: runCommand(world, 'show disks'),
    scoreboard: runCommand(world, 'show scoreboard'),
  };
}

/** Returns the ways to pause the primary at `point`. The seed selects some if not all are run. */
function pausesOf(scenario: string, point: PausePoint): Pause[] {
  const pauses = appendsOf(scenario)
    // Acting on a checkpoint decides nothing, but can change the order of registrations.
    .filter((entry) => !(point === 'after-check' && entry.startsWith('checkpoint')))
    .map((entry) => ({ scenario, entry, point }));
  const stride = Math.ceil(pauses.length / caseCount(pauses.length, { quick: 2 }));
  return pauses.filter((_, index) => index % stride === Math.abs(SEED) % stride);
}

describe.each(Object.keys(SCENARIOS))('%s', (scenario) => {
  test.each(POINTS)('is unaffected by a primary that is paused %s', (point) => {
    for (const pause of pausesOf(scenario, point)) {
      const dead = takeOver(pause);
      dead.crash(PRIMARY);
      dead.run(RUN_DURATION);

      for (const pauseDuration of [0, 1_000_000, 10_000_000, 50_000_000]) {
        const resumed = takeOver(pause);
        resumed.run(pauseDuration);
        resumed.resume(resumed.process(PRIMARY));
        resumed.run(RUN_DURATION - pauseDuration);
        const when = `paused for ${pauseDuration} µs at ${pause.entry}`;
        expect(resumed.process(PRIMARY).dead, `steps down if ${when}`).toBe(true);
        expect(outcome(resumed), when).toEqual(outcome(dead));
      }
    }
  });

  test.each(POINTS)('is unaffected in a third epoch by a primary that is paused %s', (point) => {
    for (const pause of pausesOf(scenario, point)) {
      const dead = takeOver(pause);
      const resumed = takeOver(pause);
      dead.crash(PRIMARY);
      resumed.resume(resumed.process(PRIMARY));
      for (const world of [dead, resumed]) {
        world.runUntil('successor -> replica-1 registered');
        world.crash(SUCCESSOR);
        // The old primary must be down before its node can start a third epoch.
        if (!world.process(PRIMARY).dead) world.crash(PRIMARY);
        world.startPrimary(PRIMARY);
        world.run(RUN_DURATION);
      }
      expect(outcome(resumed), `paused at ${pause.entry}`).toEqual(outcome(dead));
    }
  });
});
