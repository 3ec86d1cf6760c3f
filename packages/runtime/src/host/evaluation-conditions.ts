// Gives a program the same time and the same random numbers whenever it is evaluated during one
// run. Each task evaluates the job file anew, so a top-level `const cutoff = Date.now()` would
// otherwise differ between tasks.
//
// The clock and the generators are real again after the evaluation. Making them throw, as the
// sandbox of the workflow engine Temporal does, would reject jobs that only parse dates or log
// timings. `check` and `sim` test a program without these conditions, so that they still find an
// output that depends on the clock.
//
// Top-level code that waits for `Date.now()` to change never ends. A library that names a temporary
// file at random while it is imported gets the same name in all tasks. `performance.now()` is not
// replaced.
import crypto from 'node:crypto';
import { FixedSources } from './fixed-sources.ts';
import { interceptMath, substituteSources } from './impure-sources.ts';

/** What the clock and the random generators give while a program is evaluated. It is plain data. */
export interface EvaluationConditions {
  /** The start of the run, in milliseconds since 1970. */
  readonly time: number;
  /**
   * The seed of the random numbers. It must be kept secret, since the program may use them as keys.
   */
  readonly seed: string;
}

const SEED_BYTES = 16;

/** Returns the conditions of a run that starts now. */
export function newEvaluationConditions(): EvaluationConditions {
  return { time: Date.now(), seed: crypto.randomBytes(SEED_BYTES).toString('hex') };
}

/** The running calls of `withoutEvaluationConditions`. */
let suspensions = 0;

/** Calls `work`, during which this thread evaluates programs as if they had no conditions. */
export async function withoutEvaluationConditions<T>(work: () => Promise<T>): Promise<T> {
  suspensions++;
  try {
    return await work();
  } finally {
    suspensions--;
  }
}

/** One evaluation of a program: of its modules, and then of its exported function. */
export class Evaluation {
  readonly #sources: FixedSources | undefined;

  /** Without `conditions`, the program gets the real clock and real random numbers. */
  constructor(conditions: EvaluationConditions | undefined) {
    if (conditions !== undefined && suspensions === 0)
      this.#sources = new FixedSources(conditions.time, conditions.seed);
  }

  /**
   * The stacks of the first calls with which the program has read the clock or drawn a random
   * number.
   */
  get uses(): readonly Error[] {
    return this.#sources?.uses ?? [];
  }

  /** Applies the conditions until the returned function is called. */
  enter(): () => void {
    // Even without conditions, we must notice if the job installs its own `Math.random`.
    return this.#sources === undefined ? interceptMath() : substituteSources(this.#sources);
  }

  /** Calls `evaluate` under the conditions. */
  run<T>(evaluate: () => T): T {
    const leave = this.enter();
    try {
      return evaluate();
    } finally {
      leave();
    }
  }
}
