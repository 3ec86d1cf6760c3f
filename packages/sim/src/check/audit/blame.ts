// Says which of a dataset's functions may have made its two whole runs differ, and how to fix them.
// No single call was seen to go wrong, so the function at fault is known only if no other can be.
import { errorAt, type UserFunction } from '@lisping/core';
import type { Cause } from '../compare/causes.ts';
import type { Divergence } from '../compare/whole-runs.ts';
import { countAlike, describeDivergence, describeSources } from '../compare/wording.ts';
import type { Monitor } from '../engine/monitor.ts';
import { CAUSES } from '../properties/retry.ts';
import type { PropertyName } from '../result.ts';
import { FOLD_HINT, withSortedLists } from './groups.ts';
import type { AuditContext } from './pass-audit.ts';
import { stateHint } from './rules.ts';
import { RETRY_HINT } from './shadow-instances.ts';

const AFTER_FOLD_HINT =
  'The properties of an object that a fold has built are in the order of the rows. So a function that uses Object.keys() or Object.entries() must sort them, and break ties by their names.';

/** Records the failure for a divergence of the two whole runs. */
export function reportDivergence(context: AuditContext, divergence: Divergence): void {
  const { check, monitor, findings } = context;
  const { cause, lines } = divergence;
  // The audit may have seen a fold that collects a list in the order of its rows. That fold is the
  // cause if the lines differ only in the order of a list, as `[1, 2]` and `[2, 1]` do.
  const differsInLists = cause !== 'sources' && countAlike(lines, withSortedLists) > 0;
  if (differsInLists && findings.unorderedFold !== undefined)
    return findings.addUnplaced('fold', findings.unorderedFold);

  const candidates = candidatesFor(cause, context);
  const [only] = candidates.length === 1 ? candidates : [];
  const where = only && check.locate(errorAt(only.site));
  const diagnosis = {
    message: `The output depends on ${describeCause(cause, monitor)}`,
    advice: [
      ...(candidates.length > 1 ? [listCandidates(candidates, context)] : []),
      ...adviceFor(cause, candidates, context),
    ],
    mayKeepState: cause !== 'sources' && !areOnlyFolds(candidates),
  };
  const finding = describeDivergence(divergence, diagnosis, { input: 'row', output: 'row' });
  findings.addUnplaced(propertyFor(cause, candidates), { ...finding, ...(where && { where }) });
}

function propertyFor(cause: Cause, candidates: readonly UserFunction[]): PropertyName {
  if (cause === 'sources') return 'retry';
  return candidates.some(({ isFold }) => isFold) ? 'fold' : 'state';
}

function describeCause(cause: Cause, monitor: Monitor): string {
  switch (cause) {
    case 'sources':
      return describeSources(monitor);
    case 'division':
      return 'how the rows are divided into tasks';
    case 'order':
      return 'the order of the rows';
    case 'unknown': {
      const sources = monitor.sourcesRead().map((source) => CAUSES[source]);
      return ['the order of the rows', 'how they are divided into tasks', ...sources].join(
        ', or on ',
      );
    }
  }
}

/** Returns the functions that may be at fault. */
function candidatesFor(cause: Cause, { monitor, functions }: AuditContext): UserFunction[] {
  // What the top level of the job file has read, any function may use.
  const needsOwnRead = cause === 'sources' && monitor.usesOfEvaluation.first.size === 0;
  return functions.filter((each, id) => {
    const sources = monitor.sourcesReadBy(id, each);
    const wasCalled = sources !== undefined;
    return wasCalled && (!needsOwnRead || sources.length > 0);
  });
}

function listCandidates(candidates: readonly UserFunction[], { check }: AuditContext): string {
  const located = candidates.map((each) => ({ each, where: check.locate(errorAt(each.site)) }));
  const names = located
    .toSorted((a, b) => (a.where?.line ?? 0) - (b.where?.line ?? 0))
    .map(({ each, where }) => {
      const name = each.isFold ? 'a.fold()' : `${each.method}()`;
      return where ? `${name} at ${where.file}:${where.line}` : name;
    });
  return `The fault is in one of these functions: ${[...new Set(names)].join(', ')}.`;
}

function adviceFor(
  cause: Cause,
  candidates: readonly UserFunction[],
  { shadows }: AuditContext,
): string[] {
  if (cause === 'sources') return [RETRY_HINT];
  if (areOnlyFolds(candidates)) return [FOLD_HINT];
  const hasFold = candidates.some(({ isFold }) => isFold);
  return [...(hasFold ? [FOLD_HINT, AFTER_FOLD_HINT] : []), stateHint(shadows)];
}

function areOnlyFolds(candidates: readonly UserFunction[]): boolean {
  return candidates.length > 0 && candidates.every(({ isFold }) => isFold);
}
