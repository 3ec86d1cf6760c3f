// Finds the places where a function reads a column that its row certainly lacks. The value is then
// undefined, so `(order) => order.staus !== 'canceled'` keeps every row. The warning stops a run,
// so any doubtful case is omitted.
import {
  createWarning,
  errorAt,
  suggestName,
  type ProgramHost,
  type SourceAnalyzer,
  type Warning,
} from '@lisping/core';
import type { Plan } from '../logical/nodes.ts';
import { isMissing, traceColumns, type ColumnRead } from '../logical/shapes.ts';

/** Returns at most one warning, for a plan as the API has built it. */
export function columnWarningsOf(plan: Plan, { analyzer, locate }: ProgramHost): Warning[] {
  if (analyzer === undefined) return [];
  const warnings = findMissingColumn(plan, analyzer, locate);
  if (warnings.every(({ severity }) => severity === 'stop')) return warnings;
  // Every such read has a fallback. That is usual for an optional field which a `map` leaves out,
  // so it counts only where the plan itself decides the columns.
  return findMissingColumn(plan, { ...analyzer, resultColumnsOf: () => undefined }, locate);
}

function findMissingColumn(
  plan: Plan,
  analyzer: SourceAnalyzer,
  locate: ProgramHost['locate'],
): Warning[] {
  const { reads } = traceColumns(plan, analyzer);
  const placeOf = ({ call }: ColumnRead) => locate?.(errorAt(call.site));
  const codeOf = (read: ColumnRead): string =>
    JSON.stringify([Function.prototype.toString.call(read.f), placeOf(read)]);
  // Code that several datasets share may read the columns of any of them.
  const lacking = reads.filter(isMissing);
  const lackingPaths = new Set(lacking.map(({ path }) => path.join()));
  const validCode = new Map<string, Set<unknown>>();
  for (const read of reads) {
    const path = read.path.join();
    if (!lackingPaths.has(path) || isMissing(read)) continue;
    validCode.getOrInsert(path, new Set()).add(read.f).add(codeOf(read));
  }
  const missing = lacking.filter((read) => {
    const valid = validCode.get(read.path.join());
    return valid === undefined || !(valid.has(read.f) || valid.has(codeOf(read)));
  });
  const first = missing.find(({ hasFallback }) => !hasFallback) ?? missing[0];
  if (first?.owner.kind !== 'columns') return [];
  const where = placeOf(first);
  const place = where === undefined ? '' : ` at ${where.file}:${where.line}`;
  const message = `${first.call.method}()${place} reads the column "${first.name}", which its rows lack. ${suggestName(first.name, first.owner.names)}`;
  const count = new Set(missing.map(({ name }) => name)).size;
  const kind = first.hasFallback
    ? 'LISPING_W_MISSING_COLUMN.fallback'
    : 'LISPING_W_MISSING_COLUMN.row';
  return [{ ...createWarning(kind, message), count }];
}
