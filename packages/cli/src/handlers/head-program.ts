// Implements `lisping head` for a job file.
import { withSettings } from '@lisping/runtime/driver';
import { isRow } from '@lisping/core/formats';
import {
  keepNoThreads,
  preview,
  type PreviewRequest,
  type RunOptions,
} from '@lisping/runtime/local';
import { connector, inSession, fileSystemSettings } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatProgramHead, toJson, type Table } from '../render/head.ts';
import { RUNNING_COPY } from '../running-copy.ts';
import { showProgress } from './run.ts';
import { enterTimeZone } from './time-zone.ts';

export async function headProgram(
  job: string,
  request: PreviewRequest,
  given: RunOptions,
  io: CommandIO,
): Promise<Outcome> {
  const options = withSettings(given);
  enterTimeZone(options.settings.env);
  const interrupt = new AbortController();
  const observed = {
    ...options,
    signal: interrupt.signal,
    jobOutput: io.jobOutput,
    onProgress: showProgress(io.progress),
    onNotice: io.progress.note,
  };
  keepNoThreads();
  const outcome = inSession(options, async () => {
    const { outputs, warnings } = await preview(job, request, observed, {
      running: RUNNING_COPY,
      connector: (onWait) => connector(fileSystemSettings(options), onWait),
    });
    const tables = new Map([...outputs].map(([name, records]) => [name, tableOf(records)]));
    const title = request.exportName === 'default' ? [job] : [job, request.exportName];
    const text = formatProgramHead({ title, tables, warnings }, io.stdout);
    const only = tables.get('') ?? tables.get(request.exportName);
    const shown = toJson(only ?? { outputs: Object.fromEntries(tables) });
    return success(Object.assign({ file: job, warnings }, shown), text);
  });
  io.onInterrupt(() => {
    interrupt.abort();
    return outcome;
  });
  return await outcome;
}

/**
 * Arranges records as rows and columns. Unless all are objects, each is shown in the single column
 * `value`.
 */
function tableOf(records: readonly unknown[]): Table {
  const rows = records.every(isRow) ? records : records.map((value) => ({ value }));
  return { columns: [...new Set(rows.flatMap(Object.keys))], rows };
}
