/** Writes docs/exhaustive.md from the rows of exhaustive searches, and from a run of the true protocol. */
import type { Fault } from '@lisping/sim';
import type { Kept } from './kept.ts';
import { needsOf } from './needs.ts';

/** What became of one mutant. */
export interface Exhausted {
  readonly name: string;
  /** How many faults were tried at most. */
  readonly depth: number;
  readonly kill: {
    readonly variant: string;
    readonly checker: string;
    readonly faults: readonly Fault[];
  } | null;
  /** False: it was given up before all that was to be tried had been. */
  readonly isWhole: boolean;
  readonly schedules: number;
  readonly states: number;
  /** Of one core, without the building of the mutated copy. */
  readonly seconds: number;
}

export interface KeptExhausted extends Exhausted {
  readonly machine: string;
  /** The kinds of fault that killed it the last time, where nothing did this time. */
  readonly killedBefore?: readonly string[];
}

/** What `lisping sim --exhaustive --json` says, as far as it is read here. */
export interface TrueRun {
  readonly verdict: string;
  readonly maxFaults: number;
  readonly schedules: number;
  readonly states: number;
  readonly left: number;
  readonly events: number;
  readonly wallMilliseconds: number;
}

export interface KeptRun extends TrueRun {
  readonly machine: string;
}

/** `kept`: what the swarm has found, by mutant. */
export function exhaustiveReport(
  rows: readonly KeptExhausted[],
  kept: ReadonlyMap<string, Kept>,
  run: KeptRun | null,
): string {
  const sorted = [...rows].sort((a, b) => (a.name < b.name ? -1 : 1));
  const killed = sorted.filter(({ kill }) => kill !== null);
  const by = [0, 1, 2].map(
    (faults) => killed.filter(({ kill }) => kill?.faults.length === faults).length,
  );
  const alive = sorted.filter(({ kill }) => kill === null);
  const needs = (name: string): string => needsOf(kept.get(name)?.kill ?? null);
  const missed = alive.filter(({ name }) => {
    const faults = kept.get(name)?.kill?.shrunk?.faults ?? [];
    return faults.length <= MOST_FAULTS;
  });
  return `${HEAD}${run === null ? '' : runText(run)}
## Mutants

Every mutant of [the corpus](mutants.md) is put through the same search. Kinds of fault that killed it before, here or in the smallest
schedule that the swarm knows, are tried first: they tell where to look, and a kill counts when the search of all kinds has it too. Where that finds nothing one fault
of every kind is, and two where that schedule fits into the small world.

\`\`\`text
npm run -s mutants:exhaustive -- --seconds 25 --keep
\`\`\`

Of ${rows.length} mutants ${killed.length} were killed: ${by[0]} without a fault, ${by[1]} by one, ${by[2]} by two. Of ${alive.length - missed.length}
others the smallest schedule that the swarm knows takes three faults. **${missedWords(missed.length)}** (${[...new Set(rows.map(({ machine }) => machine))].join('; ')}; seconds are those of one core, other work
beside it.)

| mutant | faults | killed by | in | schedules | seconds |
| --- | --- | --- | --- | ---: | ---: |
${killed.map(killedLine).join('\n')}

### Alive

| mutant | schedules | what its smallest known schedule needs, beyond the small world of which all pairs are tried |
| --- | ---: | --- |
${alive.map(({ name, schedules }) => `| ${name} | ${schedules} | ${needs(name) || '**nothing more**'} |`).join('\n')}
`;
}

function missedWords(missed: number): string {
  return missed === 0
    ? 'None that needs no more than two was missed.'
    : `${missed} need no more than two, and were missed.`;
}

function killedLine({ name, kill, schedules, seconds }: Exhausted): string {
  if (kill === null) return '';
  const kinds = kill.faults.map(({ kind }) => kind).join(', ');
  const faults = `${kill.faults.length}${kinds === '' ? '' : `: ${kinds}`}`;
  return `| ${name} | ${faults} | ${kill.checker} | ${kill.variant} | ${schedules} | ${seconds.toFixed(1)} |`;
}

function runText({ verdict, maxFaults, schedules, states, left, events, ...run }: KeptRun): string {
  return `
## The true protocol

\`lisping sim --exhaustive --max-faults ${maxFaults}\`: ${verdict}, ${schedules} schedules with ${events} events; ${states} distinct states
from which schedules were continued, ${left} schedules that joined another at one of them; ${(run.wallMilliseconds / 1000).toFixed(0)} s by the
clock. (${run.machine}.)
`;
}

/** More are not tried together. */
const MOST_FAULTS = 2;

const HEAD = `# Every placement of faults

What [the exhaustive search](adr/0015-every-placement-in-a-small-world.md) has found. This page is generated.
`;
