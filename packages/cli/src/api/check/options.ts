// The options of `check()`.
import type { CheckProgress } from '@lisping/sim/check';
import type { SettingOptions } from '@lisping/runtime/driver';
import type { TestOptions } from '../test-options.ts';

/** The options of `check()`. They have the defaults of `lisping check`. */
export interface CheckOptions
  extends Omit<SettingOptions, 'parts' | 'splitBytes'>, TestOptions<CheckProgress> {
  /**
   * The seconds that the check may take by the clock, besides the compiler. To stay within them, it
   * reads less of the input.
   * [default: 30 seconds of CPU time, or up to 5 minutes to test 1,000 rows]
   */
  readonly timeLimit?: number | undefined;
  /** Runs the compiler on a TypeScript job file first. [default: true] */
  readonly types?: boolean | undefined;
}
