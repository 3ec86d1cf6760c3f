// What the summary and the report show of a `lisping sim` or `lisping replay` command line.
import type { SimRequest } from '@lisping/sim/engine';

export interface Invocation extends Pick<SimRequest, 'subject' | 'settings' | 'schedules'> {
  /** Whether the summary lists every check. */
  readonly allChecks: boolean;
  /** The command that repeats the whole run. */
  readonly rerunCommand: string;
  /** The command that tests the same properties. A replay tests none. */
  readonly checkCommand?: string;
}
