// What rules may ask about the user's functions and the run.
import type { FunctionAnalyzer, ProgramHost, SourceAnalyzer } from '@lisping/core';

export interface RuleContext {
  /**
   * Analyzes the user's functions. Tasks have no analyzer, so a rule that uses it must not change
   * what tasks do.
   */
  readonly analyzer?: SourceAnalyzer | undefined;
  /** The analyzer's answers, which are the same in every task. Absent if the optimizer is off. */
  readonly analysis?: FunctionAnalyzer | undefined;
  readonly parameter?: ProgramHost['parameter'];
  /** The input in which an update searches for the changed files. */
  readonly searchedInput?: string | undefined;
  /** The input that is the table of an update, with or without that search. */
  readonly updatedInput?: string | undefined;
  /** Only the first rows of each output are needed, as in `lisping head`. */
  readonly isPreview?: boolean | undefined;
}
