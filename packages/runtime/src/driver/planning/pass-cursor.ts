// Tracks the position of a run among its passes (MapReduce jobs), and so which outputs of earlier
// passes it reads.
//
// For example, if passes 1 and 2 of four form a loop with two rounds, the cursor visits the indexes
// 0, 1, 2, 1, 2, 3, as the steps 0 to 5. After each pass, the cursor deletes the output that no
// remaining pass reads.
import type { InputOutline, JoinBuild, PassOutline, PassRef } from '@lisping/core';
import { loopsAround, RunningLoops, runsMax, type EndsLoop } from './loops.ts';
import { StoredOutputs, type Stored } from './stored-outputs.ts';

/**
 * The pass whose output an input reads. After a loop's first round, the input reads the pass
 * `carried` instead.
 */
type PassOrigin = { readonly pass: number; readonly carried?: number };

/**
 * The most passes that prepare one join: two that measure each side, and one that merges a side or
 * builds a Bloom filter.
 */
const PREPARING_PASSES_MAX = 5;

/** Returns the most passes that a run can take. */
export function stepsMax(passes: readonly PassOutline[]): number {
  return passes.reduce((sum, { join, finalShuffle, sample }, at) => {
    const preparing = join === undefined ? 0 : PREPARING_PASSES_MAX;
    const stepsPerRound = 1 + preparing + (sample ? 1 : 0) + (finalShuffle?.store ? 1 : 0);
    return sum + stepsPerRound * runsMax(passes, at);
  }, 0);
}

/**
 * Returns the indexes of the passes whose output is read by a pass, or by a loop that ends with it.
 */
function passesReadBy({ inputs, sideFiles, loops = [] }: PassOutline): number[] {
  return [
    ...inputs.flatMap(({ origin }) => origin?.pass ?? []),
    ...Object.values(sideFiles),
    ...loops.flatMap(({ next, changes }) => (changes === null ? [next] : [next, changes])),
  ];
}

export class PassCursor {
  /** The number of passes that have run. */
  step = 0;
  readonly outputs: StoredOutputs = new StoredOutputs();
  readonly #passes: readonly PassOutline[];
  readonly #unlikely: ReadonlySet<number>;
  #index = 0;
  /** The number of times that each main pass has been run or skipped, by its index. */
  readonly #runs = new Map<number, number>();
  readonly #loops = new RunningLoops();
  /** The passes that stored no output the last time that the cursor passed them. */
  readonly #skipped = new Set<number>();
  /** The side that each join broadcasts or filters by, if any, by the index of the join's pass. */
  readonly #choices = new Map<number, JoinBuild>();

  /** @param unlikely - The indexes of the passes that will probably be skipped. */
  constructor(passes: readonly PassOutline[], unlikely: ReadonlySet<number> = new Set()) {
    this.#passes = passes;
    this.#unlikely = unlikely;
  }

  get isAtEnd(): boolean {
    return this.#index === this.#passes.length;
  }

  /** The description of the current pass. It must not be read once `isAtEnd` is true. */
  get outline(): PassOutline {
    return this.#passes[this.#index]!;
  }

  /**
   * Identifies the current pass in errors and progress reports. Undefined if the program has a
   * single pass.
   */
  get pass(): PassRef | undefined {
    const { index, name } = this.outline;
    const round = (this.#runs.get(index) ?? 0) + 1;
    if (loopsAround(this.#passes, this.#index).length > 0) return { index, name, round };
    return this.#passes.length > 1 ? { index, name } : undefined;
  }

  /**
   * Returns the completed fraction of the run, given that of the current pass. A loop counts with
   * all its rounds, and a pass that will probably be skipped does not count.
   */
  fractionOfRun(ofPass: number): number {
    let done = this.#unlikely.has(this.#index) ? 0 : ofPass;
    let total = 0;
    const firstRemaining = this.#firstRemaining();
    for (const [at, { index }] of this.#passes.entries()) {
      if (this.#unlikely.has(index)) continue;
      const runs = runsMax(this.#passes, at);
      done += at < firstRemaining ? runs : (this.#runs.get(index) ?? 0);
      total += runs;
    }
    return done / total;
  }

  /**
   * Returns the output that an input with this origin reads, or undefined if the pass was skipped.
   */
  outputOf({ pass, carried }: PassOrigin): Stored | undefined {
    const previousRound = carried === undefined ? undefined : this.#loops.previousValue(carried);
    return previousRound ?? this.outputs.latest(pass);
  }

  /** Records the choice for the join of the current pass. */
  choose(loaded: JoinBuild): void {
    this.#choices.set(this.#index, loaded);
  }

  /**
   * Returns true if an input is read under the join choices made so far. A pass lists the inputs
   * for every strategy that its joins could use, and reads only those of the chosen strategies.
   *
   * @param assumed - Assumes this choice for the join of the current pass, to inspect a side before
   * it is chosen.
   */
  isActive({ origin, alternative }: InputOutline, assumed?: JoinBuild): boolean {
    if (origin?.pass !== undefined && this.#skipped.has(origin.pass)) return false;
    const chosenFor = (join: number): JoinBuild | undefined =>
      join === this.#index && assumed !== undefined ? assumed : this.#choices.get(join);
    return (alternative?.choices ?? []).every(({ join, loaded }) => chosenFor(join) === loaded);
  }

  /**
   * Advances to the next pass, and deletes the intermediate output that no later pass reads.
   *
   * @param output - The output of the current pass, or undefined if the pass was skipped or is not
   * intermediate.
   * @throws `LISPING_E_ITERATIONS` if a loop has not converged in its last round.
   */
  async advance(output: Stored | undefined, endsLoop: EndsLoop = () => false): Promise<void> {
    const { index } = this.outline;
    this.outputs.set(index, output);
    if (output === undefined) this.#skipped.add(index);
    else this.#skipped.delete(index);
    this.#runs.set(index, (this.#runs.get(index) ?? 0) + 1);
    this.#index = this.#nextIndex(endsLoop);

    const remaining = this.#passes.slice(this.#firstRemaining());
    const read = remaining.flatMap(passesReadBy).flatMap((pass) => this.outputs.latest(pass) ?? []);
    await this.outputs.discardExcept([...read, ...this.#loops.values]);
  }

  /**
   * Finishes a round of the loops that end with the current pass, and returns the index of the next
   * pass.
   */
  #nextIndex(endsLoop: EndsLoop): number {
    for (const loop of this.outline.loops ?? []) {
      if (this.#loops.finishRound(loop, this.outputs, endsLoop) === 'repeat') return loop.first;
    }
    return this.#index + 1;
  }

  /**
   * Returns the first pass that may still run: the start of the outermost current loop, or else the
   * current pass.
   */
  #firstRemaining(): number {
    const starts = loopsAround(this.#passes, this.#index).map(({ first }) => first);
    return Math.min(this.#index, ...starts);
  }
}
