// Implements `lisping table compact` over the public `compactTable()`, adding progress, Ctrl-C and
// the summary.
import { keepNoThreads } from '@lisping/runtime/local';
import type { CompactOptions } from '../api/tables/options.ts';
import { compactTable } from '../api/tables/tables.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatCompaction } from '../render/table-upkeep.ts';
import { showProgress } from './run.ts';

export async function compact(
  table: string,
  options: CompactOptions,
  io: CommandIO,
): Promise<Outcome> {
  const interrupt = new AbortController();
  keepNoThreads();
  const outcome = compactTable(table, {
    ...options,
    signal: interrupt.signal,
    onProgress: showProgress(io.progress),
    onNotice: io.progress.note,
  }).then((result) => success({ ...result }, formatCompaction(result, options, io.stdout)));
  io.onInterrupt(() => {
    interrupt.abort();
    return outcome;
  });
  return await outcome;
}
