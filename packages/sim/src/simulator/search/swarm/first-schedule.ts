/**
 * Draws the first schedule of a user's simulation, which is the only one in a property test.
 *
 * The swarm tests the protocol, and most of its schedules run each task once. The first schedule
 * tests the job instead. It has random faults that let the job succeed, and it crashes a replica
 * just as that has finished a task, so that the task's code must run again. It may do the same to
 * the second attempt.
 *
 * To test the protocol, run many schedules of one seed, and not the first schedule of many seeds.
 */
import { Draws } from '@lisping/runtime/host/instruments';
import type { Microseconds } from '@lisping/core/protocol';
import type { Fault, FaultKind } from '../../cluster/faults/fault.ts';
import type { FaultGenerator, FaultGeneratorOptions } from '../../cluster/faults/generator.ts';
import { taskKindOf, type InjectionPoint } from '../../cluster/faults/injection-point.ts';
import { NO_KNOBS, type KnobGenerator } from '../../cluster/knobs.ts';
import { sortByTime } from '../../faults/fault.ts';
import { swarmKnobs } from './swarm-knobs.ts';
import { swarmFaults } from './swarm.ts';

/** The kinds that can end the job without an output to compare. */
const FATAL_KINDS: readonly FaultKind[] = ['cancel', 'output-deleted', 'store-full', 'task'];
const LOST_ATTEMPTS_MAX = 2;
const DOWN_TIME: Microseconds = 500_000;
const KEYS = { attempts: 1, kind: 2, task: 3 } as const;

/**
 * Returns the generators of the swarm for a simulation with this seed, which is also the seed of
 * its first schedule.
 */
export function createSwarm(firstSeed: string): { faults: FaultGenerator; knobs: KnobGenerator } {
  return {
    faults: (seed, options) => (seed === firstSeed ? drawFirstFaults : swarmFaults)(seed, options),
    knobs: (seed, context) => (seed === firstSeed ? NO_KNOBS : swarmKnobs(seed, context)),
  };
}

function drawFirstFaults(seed: string, options: FaultGeneratorOptions): Fault[] {
  // The random faults are not aimed at events, since each aim costs a trial run.
  const { startTrialRun, ...unaimed } = options;
  let faults = swarmFaults(seed, { ...unaimed, without: FATAL_KINDS });
  const draws = new Draws(seed, 'first-schedule');
  const task = drawTask(draws, options);
  // A task that writes a part uploads it before it reports.
  const writesPart = options.reduces === 0 || taskKindOf(task) === 'reduce';
  const isEnd = (point: InjectionPoint): boolean =>
    point.task === task && point.kind === (writesPart ? 'upload' : 'report');
  let lastCrash: Microseconds = 0;
  for (let left = 1 + draws.below(LOST_ATTEMPTS_MAX, KEYS.attempts); left > 0; left--) {
    const after = lastCrash;
    const end = startTrialRun?.(faults).runTo((point) => isEnd(point) && point.at > after);
    if (end === undefined) break;
    lastCrash = end.at + 1;
    faults = sortByTime([...faults, crash(end.node, lastCrash)]);
  }
  options.onScenario?.('lost-attempts');
  return faults;
}

/**
 * Draws a map or a reduce with equal chances, so that the choice stays the same while the input
 * shrinks.
 */
function drawTask(draws: Draws, { maps = 1, reduces = 1 }: FaultGeneratorOptions): string {
  return reduces > 0 && draws.below(2, KEYS.kind) === 0
    ? `reduce-${draws.below(reduces, KEYS.task)}`
    : `map-${draws.below(Math.max(1, maps), KEYS.task)}`;
}

/** The disk is wiped, since a restarted replica would otherwise serve its map output. */
function crash(target: string, at: Microseconds): Fault {
  return { at, kind: 'crash', target, disk: 'wiped', until: at + DOWN_TIME };
}
