// What rules may ask about the user's functions and the run.
import type { FunctionAnalyzer } from '@lisping/core';

export interface RuleContext {
  /** Present only where a run is planned, so a rule that uses it must not change what tasks do. */
  readonly analyzer?: FunctionAnalyzer | undefined;
  /** Absent if the optimizer is off. It gives the same answers in every task. */
  readonly projectionOf?: FunctionAnalyzer['projectionOf'] | undefined;
  /** As in `ProgramHost`. */
  readonly isPreview?: boolean | undefined;
}
