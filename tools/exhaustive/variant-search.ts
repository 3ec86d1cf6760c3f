/**
 * Tries every placement of up to two faults in one variant.
 *
 * The search runs a fault list, collects the injection points of that run, and extends the list
 * with each fault that applies there. If two lists reach the same state, only one is extended
 * beyond it. Each first fault starts an independent branch, so branches can run on any thread
 * without changing the counts.
 */
import type { Microseconds } from '@lisping/core/protocol';
import { BASELINE_CLUSTER, BASELINE_TIMING, type Variant } from '@lisping/test-support/variants';
import {
  FAULT_KINDS,
  type Fault,
  type FaultKind,
} from '../../packages/sim/src/simulator/cluster/faults/fault.ts';
import { Fingerprint } from './fingerprint.ts';
import { Traffic, type BroaderFault } from './packets.ts';
import {
  allFaults,
  filterByKind,
  placementsAt,
  type BroaderPlacement,
  type Placement,
} from './placements.ts';
import { PointCollector } from './injection-points.ts';
import { runInterleaved, INTERLEAVED_RUNS } from './interleave.ts';
import { failedCheck, VariantRunner, type VariantRun } from './variant-runner.ts';
import { kindMask, VisitedStates } from './visited-states.ts';

/** The interval at which a run's state is fingerprinted. */
const FINGERPRINT_INTERVAL: Microseconds = 10_000;
/** Faults are also tried this long after a run ends, which covers one more heartbeat and tick. */
const POST_RUN_WINDOW: Microseconds = Math.max(
  BASELINE_TIMING.heartbeatInterval,
  BASELINE_TIMING.tickInterval,
);

/** A fault list to extend with another fault. */
export interface Branch {
  readonly faults: readonly Fault[];
  /** The time at which its run ended. */
  readonly end: Microseconds;
  /**
   * Faults from this time on need not be tried: they are too late, or another branch covers them.
   */
  readonly until: Microseconds;
}

/** A fault list that violates an invariant. */
export interface FailingSchedule {
  readonly faults: readonly Fault[];
  /** The name of a failed check, or `no-convergence`. */
  readonly checker: string;
}

/** Counters for one unit of the search. `SearchStep` documents the fields. */
export class SearchStats {
  schedules = 0;
  states = 0;
  pruned = 0;
  events = 0;
  failing: FailingSchedule | null = null;
}

interface Extensions {
  readonly placements: readonly Placement[];
  readonly until: Microseconds;
  /** True if the run reached a visited state. */
  readonly isPruned: boolean;
}

export class VariantSearch {
  readonly runner: VariantRunner;
  private readonly pairs: Variant['pairs'];
  private readonly fingerprint = new Fingerprint();

  constructor(variant: Variant) {
    this.runner = new VariantRunner(variant);
    this.pairs = variant.pairs;
  }

  /** Runs the fault-free schedule and all single faults. Returns the branches to extend. */
  firstStage(stats: SearchStats, depth: number): Branch[] {
    const visited = new VisitedStates();
    const branches: Branch[] = [];
    const [faultFreeEnd = 0] = this.runAll([[]], stats);
    if (depth === 0 || stats.failing !== null) return branches;
    const faultFree = this.findExtensions(
      { faults: [], end: faultFreeEnd, until: Infinity },
      visited,
    );
    // Run broader faults unconditionally: one that is still active can matter after a second fault.
    const singles = deduplicate(allFaults(faultFree.placements));
    const ends = this.runAll(
      singles.map((fault) => [fault]),
      stats,
    );
    if (stats.failing !== null) return branches;
    for (const [i, fault] of singles.entries()) {
      if (depth === 1 || this.kindsAfter(fault).length === 0) continue;
      const faults = [fault];
      const end = ends[i]!;
      const { until, isPruned } = this.findExtensions({ faults, end, until: Infinity }, visited);
      if (isPruned) stats.pruned++;
      if (until > fault.at) branches.push({ faults, end, until });
    }
    stats.states = visited.size;
    return scatter(branches);
  }

  /** Returns the kinds of second fault to try after this one. */
  private kindsAfter({ kind }: Fault): readonly FaultKind[] {
    return FAULT_KINDS.filter((other) =>
      this.pairs.some(([first, second]) => first === kind && second === other),
    );
  }

  /** Runs the fault lists and returns their end times. Stops after a violation. */
  private runAll(lists: readonly (readonly Fault[])[], stats: SearchStats): Microseconds[] {
    const ends: Microseconds[] = [];
    for (let at = 0; at < lists.length && stats.failing === null; at += INTERLEAVED_RUNS) {
      const batch = lists.slice(at, at + INTERLEAVED_RUNS);
      const runs = batch.map((faults, lane) => this.runner.prepare(faults, 0, lane));
      ends.push(...runAndCheck(runs, stats));
    }
    return ends;
  }

  /** Runs every schedule that extends the branch by one fault. */
  extend(branch: Branch, stats: SearchStats): void {
    const done = new Set<string>();
    let queue = this.findExtensions(branch, null).placements;
    while (queue.length > 0 && stats.failing === null) {
      const next: Placement[] = [];
      let at = 0;
      for (; at < queue.length && next.length < INTERLEAVED_RUNS; at++) {
        const placement = queue[at]!;
        const name = JSON.stringify(placement.fault);
        if (!done.has(name)) next.push(placement);
        done.add(name);
      }
      queue = [...this.runPlacements(next, branch, stats), ...queue.slice(at)];
    }
  }

  /** Runs the branch with each placement. Returns the broader placements that must also be run. */
  private runPlacements(
    placements: readonly Placement[],
    branch: Branch,
    stats: SearchStats,
  ): readonly BroaderPlacement[] {
    const runs = placements.map(({ fault, broader = [] }, lane) => {
      const run = this.runner.prepare([...branch.faults, fault], 0, lane);
      const traffic = broader.length > 0 ? new Traffic() : null;
      run.queue.listener = traffic;
      return { run, traffic, broader };
    });
    runAndCheck(
      runs.map(({ run }) => run),
      stats,
    );
    // A longer fault postpones healing, which is when a permanently crashed node restarts.
    const hasPermanentCrash = branch.faults.some(isPermanentCrash);
    return runs.flatMap(({ run, traffic, broader }) => {
      run.queue.listener = null;
      if (traffic === null) return [];
      return narrowestEffective(
        broader,
        (other) => hasPermanentCrash || traffic.isChangedBy(other, branch.end),
      );
    });
  }

  /**
   * Reruns a branch to find the placements that extend it, up to the first visited state. Healing
   * is postponed past the end of the run, as an added fault would postpone it.
   */
  private findExtensions(
    { faults, end, until }: Branch,
    visited: VisitedStates | null,
  ): Extensions {
    const horizon = end + POST_RUN_WINDOW;
    const run = this.runner.prepare(faults, horizon);
    const { queue } = run;
    const from = faults.at(-1)?.at ?? 0;
    const injectedKinds = kindMask(faults);
    const collector = new PointCollector(run.schedule, from, faults.some(isPermanentCrash));
    let boundary = Math.floor(from / FINGERPRINT_INTERVAL);
    let last = Math.min(until, horizon);
    queue.listener = {
      onAdd: (now, event, time) => collector.onAdd(now, event, time),
      onTake: (now, event) => {
        if (now >= last + MAX_LEAD_TIME) return false;
        const next = Math.floor(now / FINGERPRINT_INTERVAL);
        if (visited !== null && next > boundary && now < last) {
          boundary = next;
          const state = this.fingerprint.compute(run, queue, { time: now, event }, boundary);
          if (!visited.visit(state, injectedKinds)) last = boundary * FINGERPRINT_INTERVAL;
        }
        return collector.onTake(now, event);
      },
    };
    // The schedule has already been checked. The checkers are needed only for the fingerprint.
    run.schedule.run(visited === null ? [] : run.checks.observers);
    queue.listener = null;
    const [first] = faults;
    const kinds = first === undefined ? FAULT_KINDS : this.kindsAfter(first);
    const placements = collector
      .relevantPoints()
      .flatMap((point) => filterByKind(kinds, placementsAt(point, from)))
      .filter(({ fault }) => fault.at < last);
    const isPruned = last < Math.min(until, horizon);
    return { placements, until: last, isPruned };
  }
}

/** Runs and checks the schedules, and returns their end times. Counting stops at a violation. */
function runAndCheck(runs: readonly VariantRun[], stats: SearchStats): readonly Microseconds[] {
  return runInterleaved(runs).map(({ run, outcome }) => {
    if (stats.failing !== null) return outcome.now;
    stats.schedules++;
    stats.events += outcome.events;
    const checker = failedCheck(run, outcome);
    if (checker !== null) stats.failing = { faults: run.faults, checker };
    return outcome.now;
  });
}

/** Returns the narrowest of the nested placements that change the run. */
function narrowestEffective(
  broader: readonly BroaderPlacement[],
  changes: (fault: BroaderFault) => boolean,
): readonly BroaderPlacement[] {
  return broader.flatMap((placement) =>
    changes(placement.fault) ? [placement] : narrowestEffective(placement.broader ?? [], changes),
  );
}

function isPermanentCrash(fault: Fault): boolean {
  if (fault.kind === 'crash') return fault.until === null;
  return fault.kind === 'crash-at-write' && fault.down === null;
}

function deduplicate(faults: readonly Fault[]): readonly Fault[] {
  return [...new Map(faults.map((fault) => [JSON.stringify(fault), fault])).values()];
}

/** Permutes the items so that neighbors, which tend to behave alike, end up far apart. */
function scatter<T>(items: readonly T[]): T[] {
  const { length } = items;
  let step = Math.max(1, Math.floor(length * GOLDEN_RATIO));
  while (haveCommonDivisor(step, length)) step--;
  return items.map((_, i) => items[(i * step) % length]!);
}

const GOLDEN_RATIO = 0.618;

function haveCommonDivisor(a: number, b: number): boolean {
  while (b > 0) [a, b] = [b, a % b];
  return a > 1;
}

/** How long before its injection point a fault can start. */
const MAX_LEAD_TIME: Microseconds = BASELINE_CLUSTER.network.latency + 1;
