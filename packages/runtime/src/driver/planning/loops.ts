// The loops of `iterate()`. A loop is a range of passes, and is listed in the outline of its last
// pass.
//
// In each round, the pass `loop.next` writes the loop's value, which the following round reads in
// place of the initial value. If the loop runs until it converges, the pass `loop.changes` writes
// the rows that have changed.
import { LispingError, plural, withSite, type PassLoop, type PassOutline } from '@lisping/core';
import type { Stored, StoredOutputs } from './stored-outputs.ts';

/**
 * Called after each round that does not complete its loop. Returns true to end the loop anyway,
 * without an error.
 */
export type EndsLoop = (after: { readonly round: number; readonly isLast: boolean }) => boolean;

/** Each progress report asks about every pass, and a program may have thousands. */
const loopsOfPrograms = new WeakMap<readonly PassOutline[], readonly PassLoop[][]>();

/** Returns the loops that contain the pass with index `at`. */
export function loopsAround(passes: readonly PassOutline[], at: number): readonly PassLoop[] {
  const around = loopsOfPrograms.getOrInsertComputed(passes, () => listLoopsAround(passes));
  return around[at] ?? [];
}

function listLoopsAround(passes: readonly PassOutline[]): PassLoop[][] {
  const around = passes.map((): PassLoop[] => []);
  for (const [last, { loops = [] }] of passes.entries()) {
    for (const loop of loops)
      for (const list of around.slice(loop.first, last + 1)) list.push(loop);
  }
  return around;
}

/** Returns how often the pass with index `at` runs if every loop around it takes all its rounds. */
export function runsMax(passes: readonly PassOutline[], at: number): number {
  return loopsAround(passes, at).reduce((runs, { rounds }) => runs * rounds, 1);
}

/** The loops that have completed a round, and have not ended. */
export class RunningLoops {
  /** The number of completed rounds of each loop, and its value after the last of them. */
  readonly #states = new Map<PassLoop, { readonly rounds: number; readonly value: Stored }>();

  get values(): Stored[] {
    return [...this.#states.values()].map(({ value }) => value);
  }

  /**
   * Returns what the pass `next` wrote in the previous round of its loop, or undefined in the first
   * round.
   */
  previousValue(next: number): Stored | undefined {
    for (const [loop, { value }] of this.#states) if (loop.next === next) return value;
    return undefined;
  }

  /** @throws `LISPING_E_ITERATIONS` if the last allowed round still has changes. */
  finishRound(loop: PassLoop, outputs: StoredOutputs, endsLoop: EndsLoop): 'repeat' | 'exit' {
    const rounds = (this.#states.get(loop)?.rounds ?? 0) + 1;
    this.#states.delete(loop);
    const isLast = rounds === loop.rounds;
    const changes = loop.changes === null ? null : outputs.latest(loop.changes)!;
    const isComplete = changes === null ? isLast : changes.files.every(({ size }) => size === 0);
    if (isComplete || endsLoop({ round: rounds, isLast })) return 'exit';
    if (isLast && changes !== null) {
      const message = `iterate() has not converged after ${plural(rounds, 'round')}: the last one had ${plural(changes.records, 'change')}`;
      throw withSite(new LispingError('LISPING_E_ITERATIONS', message), loop.site);
    }
    this.#states.set(loop, { rounds, value: outputs.latest(loop.next)! });
    return 'repeat';
  }
}
