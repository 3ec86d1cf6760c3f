// Lets a check with the default limit go on until it has had enough rows for a verdict.
//
// For example, a `map` takes 10 ms for a row, so the audit gets through 250 rows in its part of the
// 30 s. The check then goes into overtime, and audits 1,000 rows. A limit that the user has set has
// no overtime.
import { plural } from '@lisping/core';
import { Budget, type Meter } from './budget.ts';
import type { CheckProgress } from './result.ts';

/** The rows that the sample and the comparison each need, unless the input has fewer. */
export const ROWS_MIN = 1000;

/** A sample gets at most this fraction of the overtime, which leaves enough for the comparison. */
const SAMPLE_SHARE = 0.75;
/** The steps after a sample get at least this fraction of the usual limit. */
const LATER_SHARE = 1 / 3;

/** A step that has run out of time before it had enough rows. */
export interface Shortfall {
  readonly step: 'sample' | 'comparison';
  /** The rows that the step has covered. */
  readonly rows: number;
  /** The estimated time for enough rows, in milliseconds. */
  readonly cost: number;
}

/** The time that a check may spend on a shortfall. */
export class Overtime {
  readonly #meter: Meter;
  readonly #progress: (event: CheckProgress) => void;
  #isAnnounced = false;

  constructor(meter: Meter, progress: (event: CheckProgress) => void) {
    this.#meter = meter;
    this.#progress = progress;
  }

  /** Returns the time for a step, and tells the user if the usual limit will not suffice. */
  budgetFor({ step, cost }: Shortfall): Budget {
    const meter = this.#meter;
    const { limit, overtimeLimit } = meter;
    if (!this.#isAnnounced && overtimeLimit > limit && meter.read() + cost > limit) {
      this.#isAnnounced = true;
      const message = `The program is slow, so the check goes on for up to ${plural(overtimeLimit / 60_000, 'minute')}, until it has tested ${plural(ROWS_MIN, 'row')}`;
      this.#progress({ kind: 'notice', message });
    }
    return new Budget(meter, overtimeLimit).part(step === 'sample' ? SAMPLE_SHARE : 1);
  }

  /** Returns the time for the steps after a sample, which may have used up the usual limit. */
  budgetAfterSample(): Budget {
    const meter = this.#meter;
    const end = Math.max(meter.limit, meter.read() + LATER_SHARE * meter.limit);
    return new Budget(meter, Math.min(end, meter.overtimeLimit));
  }
}
