// How far a run has come: the next pass, the rounds of its loops, and the output that is still needed.
import {
  LispingError,
  partName,
  passName,
  plural,
  withSite,
  type PassLoop,
  type PassOutline,
  type PassRef,
} from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { PassResult } from './engine.ts';

/** The output of an intermediate pass. */
interface Stored extends Pick<PassResult, 'discard'> {
  readonly files: readonly FileRef[];
  readonly records: number;
}

type PassOrigin = { readonly pass: number; readonly carried?: number };

/** Returns the most passes that a run can take. */
export function stepsMax(passes: readonly PassOutline[]): number {
  return passes.reduce(
    (sum, _, at) => sum + loopsAround(passes, at).reduce((runs, { rounds }) => runs * rounds, 1),
    0,
  );
}

function loopsAround(passes: readonly PassOutline[], at: number): PassLoop[] {
  return passes.slice(at).flatMap(({ loops = [] }) => loops.filter(({ first }) => first <= at));
}

export class PassCursor {
  /** The number of passes that have run. */
  step = 0;
  readonly #passes: readonly PassOutline[];
  #index = 0;
  readonly #runs = new Map<number, number>();
  /** The rounds that each running loop has completed. */
  readonly #rounds = new Map<PassLoop, number>();
  /** The latest output of each pass, and that of the previous round for the `next` of a loop. */
  readonly #latest = new Map<number, Stored>();
  readonly #carried = new Map<number, Stored>();
  readonly #stored = new Set<Stored>();

  constructor(passes: readonly PassOutline[]) {
    this.#passes = passes;
  }

  get isAtEnd(): boolean {
    return this.#index === this.#passes.length;
  }

  get outline(): PassOutline {
    return this.#passes[this.#index]!;
  }

  /** Undefined if the program has no other pass. */
  get pass(): PassRef | undefined {
    const { index, name } = this.outline;
    const round = (this.#runs.get(index) ?? 0) + 1;
    if (loopsAround(this.#passes, this.#index).length > 0) return { index, name, round };
    return this.#passes.length > 1 ? { index, name } : undefined;
  }

  /** Undefined for a pass that was skipped. */
  filesOf(origin: PassOrigin): readonly FileRef[] | undefined {
    return this.#outputOf(origin)?.files;
  }

  recordsOf(origin: PassOrigin): number {
    return this.#outputOf(origin)?.records ?? 0;
  }

  skip(): void {
    this.#index++;
  }

  /**
   * Moves on after the current pass, and deletes the output that no later pass reads.
   *
   * @param roundsMax - Ends each loop after this many rounds, without an error.
   * @throws `LISPING_E_ITERATIONS` if a loop has not converged in its last round.
   */
  async advance(
    { parts, discard }: PassResult,
    records: number,
    roundsMax: number = Infinity,
  ): Promise<void> {
    const { index, directory, loops = [] } = this.outline;
    if (directory === null) {
      // Every engine shows the same path, and splits the parts alike whatever its block size.
      const files = parts!.map(({ file: { location, size, version } }, task) => {
        return { path: `${passName(this.step)}/${partName(task)}`, location, size, version };
      });
      const stored = { files, records, ...(discard && { discard }) };
      this.#latest.set(index, stored);
      this.#stored.add(stored);
    }
    this.step++;
    this.#runs.set(index, (this.#runs.get(index) ?? 0) + 1);
    this.#index = loops.find((loop) => this.#repeats(loop, roundsMax))?.first ?? this.#index + 1;

    const around = loopsAround(this.#passes, this.#index);
    const remaining = this.#passes.slice(
      Math.min(this.#index, ...around.map(({ first }) => first)),
    );
    const read = remaining.flatMap(({ inputs, sideFiles, loops: ending = [] }) => [
      ...inputs.flatMap(({ origin }) => origin?.pass ?? []),
      ...Object.values(sideFiles),
      ...ending.flatMap(({ next, changes }) => [next, changes ?? next]),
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

  #outputOf({ pass, carried = -1 }: PassOrigin): Stored | undefined {
    return this.#carried.get(carried) ?? this.#latest.get(pass);
  }

  /** Ends a round, and returns whether another follows. */
  #repeats(loop: PassLoop, roundsMax: number): boolean {
    const rounds = (this.#rounds.get(loop) ?? 0) + 1;
    const changes = loop.changes === null ? null : this.#latest.get(loop.changes)!;
    const hasConverged = changes?.files.every(({ size }) => size === 0) ?? false;
    if (!hasConverged && rounds < Math.min(loop.rounds, roundsMax)) {
      this.#rounds.set(loop, rounds);
      this.#carried.set(loop.next, this.#latest.get(loop.next)!);
      return true;
    }
    this.#rounds.delete(loop);
    this.#carried.delete(loop.next);
    if (changes === null || hasConverged || roundsMax < Infinity) return false;
    const message = `iterate() has not converged after ${plural(rounds, 'round')}: the last one had ${plural(changes.records, 'change')}`;
    throw withSite(new LispingError('LISPING_E_ITERATIONS', message), loop.site);
  }
}
