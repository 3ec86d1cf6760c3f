/**
 * The process that searches one mutant exhaustively: a mutant that never returns is ended with its
 * process, and processor time is its own. Who starts it is exhaustive.ts; it prints one line.
 */
import { writeSync } from 'node:fs';
import { simulate, smallOptions } from '@lisping/sim';
import type { Fault, FaultKind } from '@lisping/sim';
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

class Tired extends Error {}
/** The true protocol does not keep the promise either: how soon things happen is never searched in full. */
class NoKill extends Error {}

// The program that starts this one gives it just this.
const { name, depth, kinds, only, seconds } = JSON.parse(process.argv[2] ?? '') as ExhaustedTask;
const { exhaust, smallVariants } = await buildMutant(await loadMutant(name));
const started = coreSeconds();
const counts = { schedules: 0, states: 0 };
let kill: Exhausted['kill'] = null;
let isWhole = true;
for (const variant of only === undefined ? smallVariants().map((one) => one.name) : [only]) {
  if (kill === null) searchIn(variant, coreSeconds() + seconds, true);
}

function searchIn(variant: string, deadline: number, judgesPace: boolean): void {
  const onStep: Parameters<typeof exhaust>[0]['onStep'] = ({ schedules, states, failing }) => {
    counts.schedules += schedules;
    counts.states += states;
    if (failing !== null) {
      const { checker, faults } = failing;
      if (judgesPace && !isKept(variant, faults)) throw new NoKill();
      kill = { variant, checker, faults };
    } else if (coreSeconds() > deadline) throw new Tired();
  };
  try {
    // To compare states pays only in a search that goes to its end.
    const variants = [variant];
    exhaust({ depth, variants, prune: !judgesPace, onStep, ...(kinds && { kinds }) });
  } catch (error) {
    if (error instanceof NoKill) return searchIn(variant, deadline, false);
    // What breaks the search itself is told as it is: it is no verdict of a checker.
    if (!(error instanceof Tired)) throw error;
    isWhole = false;
  }
}

/** Whether the true protocol keeps its promises under these faults. */
function isKept(variant: string, faults: readonly Fault[]): boolean {
  const options = { ...smallOptions(variant), faults, failRate: 0, schedules: 1, keepGoing: false };
  const { verdict, checks } = simulate(options);
  return verdict !== 'no-convergence' && checks.every(({ ok }) => ok);
}

const row: Exhausted = { name, depth, kill, isWhole, ...counts, seconds: coreSeconds() - started };
writeSync(1, `${JSON.stringify(row)}\n`);
