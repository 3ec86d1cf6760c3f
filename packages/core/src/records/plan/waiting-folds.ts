// Decides for which folds a map task may let values wait.
//
// Suppose that `map` sets a variable `hour`, and `add` reads it. A value that has waited would be
// added under the hour of a later record. Whether values wait depends on the task's memory, and so
// would the result. Only the client has the analyzer, so it marks the passes whose folds are safe,
// and the driver tells their tasks. Any other task folds each value at once.
import type { SourceAnalyzer } from '../analysis/analyzer.ts';
import { builtInFoldName } from '../fold/fold.ts';
import type { AnyJob } from '../job/any-job.ts';
import type { CompiledPass } from './graph.ts';

/** Returns the user's functions that a map task calls to fold a value. A built-in fold has none. */
export function foldFunctionsOf({ combine }: AnyJob): readonly object[] {
  if (combine.kind !== 'fold' || combine.isBuiltIn === true) return [];
  if (builtInFoldName(combine.fold) !== null) return [];
  const fold: Record<'start' | 'add', object> = combine.fold;
  return combine.userFunctions ?? [fold.start, fold.add];
}

/** Sets `mayValuesWait` for each pass with a custom fold that uses no shared state. */
export function markWaitingFolds(
  passes: readonly CompiledPass[],
  analyzer: SourceAnalyzer | undefined,
): readonly CompiledPass[] {
  if (analyzer === undefined) return passes;
  return passes.map((pass) => {
    const functions = foldFunctionsOf(pass);
    if (functions.length === 0 || functions.some((f) => analyzer.mayShareState(f))) return pass;
    return Object.freeze({ ...pass, mayValuesWait: true });
  });
}
