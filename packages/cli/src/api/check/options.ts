// The options of `check()`.
import type { CheckProgress } from '@lisping/sim/check';
import type { SettingOptions } from '@lisping/runtime/driver';
import type { TestOptions } from '../test-options.ts';

/** The default of `timeLimit`, in seconds. */
export const TIME_LIMIT_DEFAULT = 30;

/** The options of `check()`. They have the defaults of `lisping check`. */
export interface CheckOptions
  extends Omit<SettingOptions, 'parts' | 'splitBytes'>, TestOptions<CheckProgress> {
  /**
   * The seconds that the check may take, besides the compiler. To stay within them, it reads less
   * of the input. [default: 30]
   */
  readonly timeLimit?: number | undefined;
  /** Runs the compiler on a TypeScript job file first. [default: true] */
  readonly types?: boolean | undefined;
}
