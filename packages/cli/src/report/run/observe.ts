// Implements the option `report` of `run()`: observes the run, and writes the page when it ends.
import { isLispingError, toLispingError, type LispingError } from '@lisping/core';
import { isSource } from '@lisping/runtime/driver';
import { renderReport } from '@lisping/sim/report';
import type { RunObserver, RunResult } from '@lisping/runtime/local';
import { createAtomicFile, discardTemporary } from '@lisping/storage/io';
import { hideSecrets } from '../hide-secrets.ts';
import { validateTraceFiles } from '../trace-files.ts';
import type { PassLog } from './pass.ts';
import { validateReportTarget } from './target.ts';
import { buildReport, type Finished, type Recording } from './build-report.ts';

/** Whether the report was written. */
export type ReportStatus = Pick<RunResult, 'report' | 'reportError'>;

/**
 * Calls `start`, and writes the report of its run to `path`. Adds the `ReportStatus` to the result
 * or to the error. A run that ends before its first pass has nothing to show, and writes no report.
 */
export async function withReport<Result extends Finished>(
  path: string,
  { jobFile, options }: Pick<Recording, 'jobFile' | 'options'>,
  start: (observer: RunObserver) => Promise<Result>,
): Promise<Result> {
  validateReportTarget(path, options);
  const logs: PassLog[] = [];
  const recording: Recording = {
    jobFile,
    options,
    began: new Date(),
    logs,
    bytesByFile: new Map(),
    job: '',
    outlines: [],
  };
  const observer: RunObserver = {
    onPass({ index, name, role, pass = { index, name }, inputs, files: all, splits }, program) {
      const files = all.filter((file) => !isSource(file));
      // A glob may match the report of an earlier run.
      const input = files.map((file) => file.path);
      if (logs.length === 0) validateTraceFiles({ report: path, input });
      recording.job = program.facts.name;
      recording.outlines = program.passes;
      for (const file of files)
        if (inputs[file.input]?.origin?.pass === undefined)
          recording.bytesByFile.set(file.path, file.size);
      logs.push({
        pass,
        role,
        files,
        splits,
        start: performance.now(),
        events: [],
        notes: [],
        gaps: [],
      });
    },
    onAttempt: (event) => void logs.at(-1)?.events.push(event),
    onNote(text) {
      logs.at(-1)?.notes.push({ at: performance.now(), text });
    },
    onGap(reason) {
      const { events = [], gaps } = logs.at(-1) ?? {};
      gaps?.push({ at: events.reduce((last, { at }) => Math.max(last, at), 0), reason });
    },
  };
  let result: Result;
  try {
    result = await start(observer);
  } catch (error) {
    // Any other error is a bug, or comes from one of the caller's callbacks.
    if (logs.length === 0 || !isLispingError(error)) throw error;
    throw Object.assign(error, write(path, recording, error));
  }
  return { ...result, ...write(path, recording, result) };
}

function write(path: string, recording: Recording, outcome: Finished | LispingError): ReportStatus {
  try {
    const report = buildReport(recording, outcome);
    const page = renderReport(hideSecrets(report, recording.options.settings.env));
    const file = createAtomicFile(path, 'report');
    file.write(page);
    file.finish();
    return { report: path };
  } catch (error) {
    discardTemporary(path);
    return { reportError: toLispingError(error).toJSON() };
  }
}
