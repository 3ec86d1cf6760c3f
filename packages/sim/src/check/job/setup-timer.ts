// Measures the time that a job spends in its setup functions. The properties run a job in many
// small tasks, each of which calls them. A `mapSetup` that parses a large table can therefore use
// up the time limit, however few records the sample has.
import type { AnyJob, LispingError } from '@lisping/core';
import type { Meter } from '../budget.ts';
import type { Caller } from '../request.ts';

export class SetupTimer {
  readonly #meter: Meter;
  readonly #began: number;
  #spent = 0;

  constructor(meter: Meter) {
    this.#meter = meter;
    this.#began = meter.read();
  }

  /** Returns a job whose setup functions are timed, as are those of its further instances. */
  observe(job: AnyJob): AnyJob {
    const { mapSetup, reduceSetup, instantiate } = job;
    if (mapSetup === null && reduceSetup === null) return job;
    return {
      ...job,
      mapSetup: mapSetup && this.#timed(mapSetup),
      reduceSetup: reduceSetup && this.#timed(reduceSetup),
      ...(instantiate && { instantiate: () => this.observe(instantiate()) }),
    };
  }

  /** Adds the cause to the error for a time limit, if setup functions have taken most of it. */
  explain(error: LispingError, caller: Caller | undefined): LispingError {
    const share = this.#spent / (this.#meter.read() - this.#began);
    if (!(share > 1 / 2)) return error;
    const limit = caller === 'command' ? '`--time-limit`' : '`timeLimit`';
    return error.replacing({
      message: `${error.message}. The job's setup functions took ${Math.floor(100 * share)}% of the time`,
      hint: `The check runs many small tasks, and each calls mapSetup() or reduceSetup(). If they load a side file, check the job with a smaller one. Otherwise raise ${limit}.`,
    });
  }

  #timed<C>(setup: (context: C) => unknown): (context: C) => unknown {
    return (context) => {
      const began = this.#meter.read();
      try {
        return setup(context);
      } finally {
        this.#spent += this.#meter.read() - began;
      }
    };
  }
}
