/**
 * The process that searches one mutant exhaustively: a mutant that never returns is ended with its
 * process, and processor time is its own. Who starts it is exhaustive.ts; it prints one line.
 */
import { writeSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { assert } from '@lisping/core';
import { simulate, smallOptions } from '@lisping/sim';
import type { ExhaustStep, Fault, FaultKind } from '@lisping/sim';
import { buildMutant } from './build-mutant.ts';
import { loadMutant } from './corpus.ts';
import { coreSeconds } from './hunt.ts';
import type { Exhausted } from './exhaustive-report.ts';

/** What this process is given. */
export interface ExhaustedTask {
  readonly name: string;
  readonly depth: number;
  /** Only faults of these kinds are tried; left out: of all. */
  readonly kinds?: readonly FaultKind[];
  /** Only this variant of the small world is searched; left out: one after the other. */
  readonly only?: string;
  /** Of one core, after which a variant of the small world is given up. */
  readonly seconds: number;
}

type Kill = NonNullable<Exhausted['kill']>;

class Tired extends Error {}

// The program that starts this one gives it just this.
const { name, depth, kinds, only, seconds } = JSON.parse(process.argv[2] ?? '') as ExhaustedTask;
const { exhaust, exhaustFirst, smallVariants } = await buildMutant(await loadMutant(name));
const started = coreSeconds();
const counts = { schedules: 0, states: 0 };
let kill: Kill | null = null;
let isWhole = true;
for (const variant of only === undefined ? smallVariants().map((one) => one.name) : [only]) {
  kill ??= searchIn(variant);
}

function searchIn(variant: string): Kill | null {
  const options = { depth, variants: [variant], ...(kinds && { kinds }) };
  const found = killBy((onStep) => exhaust({ ...options, onStep }));
  return found === null || kinds === undefined ? found : amongAllKinds(found);
}

/**
 * Few kinds only tell where to look. What counts is a part of the very search of `lisping sim --exhaustive`, which leaves
 * out other schedules as it has more: its branches, the most promising one first.
 */
function amongAllKinds({ variant, faults }: Kill): Kill | null {
  return killBy((onStep) => {
    const options = { depth: faults.length, variants: [variant], onStep };
    const branches = exhaustFirst(options)?.[variant] ?? [];
    const promising = branches.findIndex((one) => isDeepStrictEqual(one.faults[0], faults[0]));
    const first = Math.max(0, promising);
    exhaust({
      ...options,
      open: { [variant]: [...branches.slice(first), ...branches.slice(0, first)] },
    });
  });
}

/** What a search finds before its time is up. */
function killBy(search: (onStep: (step: ExhaustStep) => void) => void): Kill | null {
  const deadline = coreSeconds() + seconds;
  let found: Kill | null = null;
  try {
    search(({ variant, schedules, states, failing }) => {
      counts.schedules += schedules;
      counts.states += states;
      if (failing !== null) {
        const { checker, faults } = failing;
        assert(isKept(variant, faults), 'what kills a mutant does not break the true protocol');
        found = { variant, checker, faults };
      } else if (coreSeconds() > deadline) throw new Tired();
    });
  } catch (error) {
    // What breaks the search itself is told as it is: it is no verdict of a checker.
    if (!(error instanceof Tired)) throw error;
    isWhole = false;
  }
  return found;
}

/** Whether the true protocol keeps its promises under these faults. */
function isKept(variant: string, faults: readonly Fault[]): boolean {
  const options = { ...smallOptions(variant), faults, failRate: 0, schedules: 1, keepGoing: false };
  const { verdict, checks } = simulate(options);
  return verdict !== 'no-convergence' && checks.every(({ ok }) => ok);
}

const row: Exhausted = { name, depth, kill, isWhole, ...counts, seconds: coreSeconds() - started };
writeSync(1, `${JSON.stringify(row)}\n`);
