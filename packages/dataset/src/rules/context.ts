// What rules may ask about the user's functions.
import type { FunctionAnalyzer } from '@lisping/core';

export interface RuleContext {
  /** Absent if the optimizer is off. It gives the same answers in every task. */
  readonly projectionOf?: FunctionAnalyzer['projectionOf'] | undefined;
}
