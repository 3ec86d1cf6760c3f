// Tracks the position of a run among its passes (MapReduce jobs): the next pass, the round of each `iterate()` loop,
// the strategy of each join, and the intermediate output that is still needed.
//
// For example, if passes 1 and 2 of four form a loop with two rounds, the cursor visits the indexes 0, 1, 2, 1, 2, 3,
// as the steps 0 to 5. In the second round, the loop reads its own result from the first round in place of its initial
// value. After each pass, the cursor deletes the output that no remaining pass reads.
import {
  LispingError,
  partName,
  passName,
  plural,
  recordsWritten,
  statisticsOf,
  withSite,
  type InputOutline,
  type JoinBuild,
  type PassLoop,
  type PassOutline,
  type PassRef,
} from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { PassResult } from '../engine.ts';

/** The output of an intermediate pass. */
export interface Stored extends Pick<PassResult, 'discard'> {
  /** The number of passes that ran before the pass that wrote this output. */
  readonly step: number;
  readonly files: readonly FileRef[];
  readonly records: number;
  /** The memory that the rows would take in a broadcast table, if the pass has measured it. */
  readonly tableBytes: number | undefined;
}

/** Describes the output of an intermediate pass that has run after `step` others. */
export function storedOutput(step: number, result: PassResult): Stored {
  const { parts, counters, isPartial = false, discard } = result;
  // Normalize the path and omit the block size, so that every engine names and splits the parts the same way.
  const files = (parts ?? []).map(({ file: { location, size, version } }, task) => {
    return { path: `${passName(step)}/${partName(task)}`, location, size, version };
  });
  const records = recordsWritten(counters);
  const measured = files.every(({ size }) => size === 0) ? 0 : statisticsOf(counters).tableBytes;
  return {
    step,
    files,
    records,
    tableBytes: isPartial ? undefined : measured,
    ...(discard && { discard }),
  };
}

/** Called after each round that does not complete its loop. Returns true to end the loop anyway, without an error. */
export type EndsLoop = (after: { readonly round: number; readonly isLast: boolean }) => boolean;

/** The pass whose output an input reads. After a loop's first round, the input reads the pass `carried` instead. */
type PassOrigin = { readonly pass: number; readonly carried?: number };

/**
 * The most passes that prepare one join: two that measure each side, and one that merges a side or builds a Bloom
 * filter.
 */
const PREPARING_PASSES_MAX = 5;

/** Returns the most passes that a run can take. */
export function stepsMax(passes: readonly PassOutline[]): number {
  return passes.reduce((sum, { join, finalShuffle, sample }, at) => {
    const preparing = join === undefined ? 0 : PREPARING_PASSES_MAX;
    const stepsPerRound = 1 + preparing + (sample ? 1 : 0) + (finalShuffle?.store ? 1 : 0);
    return sum + loopsAround(passes, at).reduce((runs, { rounds }) => runs * rounds, stepsPerRound);
  }, 0);
}

/** Returns the loops that contain the pass with index `at`. */
function loopsAround(passes: readonly PassOutline[], at: number): PassLoop[] {
  return passes.slice(at).flatMap(({ loops = [] }) => loops.filter(({ first }) => first <= at));
}

export class PassCursor {
  /** The number of passes that have run. */
  step = 0;
  readonly #passes: readonly PassOutline[];
  #index = 0;
  /** The number of times that each main pass has been run or skipped, by its index. */
  readonly #runs = new Map<number, number>();
  /** The rounds that each running loop has completed. */
  readonly #rounds = new Map<PassLoop, number>();
  /** The latest output of each pass, by its index. */
  readonly #latest = new Map<number, Stored>();
  /** The result of the previous round of each running loop, by the index of the pass that wrote it (`loop.next`). */
  readonly #carried = new Map<number, Stored>();
  /** The intermediate outputs that have not been deleted yet. */
  readonly #stored = new Set<Stored>();
  /** The passes that stored no output the last time that the cursor passed them. */
  readonly #skipped = new Set<number>();
  /** The side that each join broadcasts or filters by, if any, by the index of the join's pass. */
  readonly #choices = new Map<number, JoinBuild>();

  constructor(passes: readonly PassOutline[]) {
    this.#passes = passes;
  }

  get isAtEnd(): boolean {
    return this.#index === this.#passes.length;
  }

  /** The description of the current pass. It must not be read once `isAtEnd` is true. */
  get outline(): PassOutline {
    return this.#passes[this.#index]!;
  }

  /** Identifies the current pass in errors and progress reports. Undefined if the program has a single pass. */
  get pass(): PassRef | undefined {
    const { index, name } = this.outline;
    const round = (this.#runs.get(index) ?? 0) + 1;
    if (loopsAround(this.#passes, this.#index).length > 0) return { index, name, round };
    return this.#passes.length > 1 ? { index, name } : undefined;
  }

  /** Returns the completed fraction of the run, given that of the current pass. A loop counts with all its rounds. */
  fractionOfRun(ofPass: number): number {
    const passes = this.#passes;
    const runsOf = (at: number): number =>
      loopsAround(passes, at).reduce((runs, { rounds }) => runs * rounds, 1);
    const firstOpen = Math.min(
      this.#index,
      ...loopsAround(passes, this.#index).map(({ first }) => first),
    );
    let done = ofPass;
    let total = 0;
    for (const [at, { index }] of passes.entries()) {
      done += at < firstOpen ? runsOf(at) : (this.#runs.get(index) ?? 0);
      total += runsOf(at);
    }
    return done / total;
  }

  /** Returns the output that an input with this origin reads, or undefined if the pass was skipped. */
  outputOf({ pass, carried }: PassOrigin): Stored | undefined {
    const previousRound = carried === undefined ? undefined : this.#carried.get(carried);
    return previousRound ?? this.#latest.get(pass);
  }

  /** Records the choice for the join of the current pass. */
  choose(loaded: JoinBuild): void {
    this.#choices.set(this.#index, loaded);
  }

  /**
   * Returns true if an input is read under the join choices made so far. A pass lists the inputs for every strategy
   * that its joins could use, and reads only those of the chosen strategies.
   *
   * @param assumed - Assumes this choice for the join of the current pass, to inspect a side before it is chosen.
   */
  isActive({ origin, alternative }: InputOutline, assumed?: JoinBuild): boolean {
    if (origin?.pass !== undefined && this.#skipped.has(origin.pass)) return false;
    const chosenFor = (join: number): JoinBuild | undefined =>
      join === this.#index && assumed !== undefined ? assumed : this.#choices.get(join);
    return (alternative?.choices ?? []).every(({ join, loaded }) => chosenFor(join) === loaded);
  }

  /** Sets or removes the output of a pass. */
  store(pass: number, output: Stored | undefined): void {
    if (output === undefined) {
      this.#latest.delete(pass);
    } else {
      this.#latest.set(pass, output);
      this.#stored.add(output);
    }
  }

  /**
   * Advances to the next pass, and deletes the intermediate output that no later pass reads.
   *
   * @param output - The output of the current pass, or undefined if the pass was skipped or is not intermediate.
   * @throws `LISPING_E_ITERATIONS` if a loop has not converged in its last round.
   */
  async advance(output: Stored | undefined, endsLoop: EndsLoop = () => false): Promise<void> {
    const { index, loops = [] } = this.outline;
    this.store(index, output);
    if (output === undefined) this.#skipped.add(index);
    else this.#skipped.delete(index);
    this.#runs.set(index, (this.#runs.get(index) ?? 0) + 1);
    this.#index = this.#nextIndex(loops, endsLoop);
    await this.#discardUnneeded();
  }

  /** Deletes the intermediate output that neither a later pass nor another round of a loop reads. */
  async #discardUnneeded(): Promise<void> {
    const around = loopsAround(this.#passes, this.#index);
    const remaining = this.#passes.slice(
      Math.min(this.#index, ...around.map(({ first }) => first)),
    );
    const read = remaining.flatMap(({ inputs, sideFiles, loops: ending = [] }) => [
      ...inputs.flatMap(({ origin }) => origin?.pass ?? []),
      ...Object.values(sideFiles),
      ...ending.flatMap(({ next, changes }) => (changes === null ? [next] : [next, changes])),
    ]);
    const needed = new Set([
      ...read.map((pass) => this.#latest.get(pass)),
      ...this.#carried.values(),
    ]);
    for (const stored of this.#stored) {
      if (needed.has(stored)) continue;
      this.#stored.delete(stored);
      await stored.discard?.();
    }
  }

  /** Finishes a round of the loops that end with the current pass, and returns the index of the next pass. */
  #nextIndex(loops: readonly PassLoop[], endsLoop: EndsLoop): number {
    for (const loop of loops) {
      const repeats = this.#finishRound(loop, endsLoop);
      if (repeats) return loop.first;
    }
    return this.#index + 1;
  }

  /**
   * Ends a round, and returns whether another follows.
   *
   * @throws `LISPING_E_ITERATIONS` if the last allowed round still has changes.
   */
  #finishRound(loop: PassLoop, endsLoop: EndsLoop): boolean {
    const rounds = (this.#rounds.get(loop) ?? 0) + 1;
    const changes = loop.changes === null ? null : this.#latest.get(loop.changes)!;
    const isLastAllowed = rounds === loop.rounds;
    const isComplete =
      changes === null ? isLastAllowed : changes.files.every(({ size }) => size === 0);
    const endsWithoutError = isComplete || endsLoop({ round: rounds, isLast: isLastAllowed });
    if (!endsWithoutError && !isLastAllowed) {
      this.#rounds.set(loop, rounds);
      this.#carried.set(loop.next, this.#latest.get(loop.next)!);
      return true;
    }
    this.#rounds.delete(loop);
    this.#carried.delete(loop.next);
    if (endsWithoutError || changes === null) return false;
    const message = `iterate() has not converged after ${plural(rounds, 'round')}: the last one had ${plural(changes.records, 'change')}`;
    throw withSite(new LispingError('LISPING_E_ITERATIONS', message), loop.site);
  }
}
