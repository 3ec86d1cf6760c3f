// Implements `lisping run` over the public `run()`, adding progress, Ctrl-C and the summary.
import { isLispingError, usageError } from '@lisping/core';
import type { RunProgress } from '@lisping/runtime/driver';
import { keepNoThreads, type RunOptions } from '@lisping/runtime/local';
import { run } from '../api/run.ts';
import type { CommandIO } from '../lifecycle.ts';
import { elapsedMilliseconds, failure, success, type Outcome } from '../outcome.ts';
import { warningLines } from '../render/diagnostics/warnings.ts';
import { describeRunProgress } from '../render/run/progress.ts';
import { formatJobSummary, reportRows } from '../render/run/summary.ts';
import type { Progress } from '../render/terminal/progress.ts';
import type { ReportStatus } from '../report/run/observe.ts';
import { enterTimeZone } from './time-zone.ts';

export async function runJob(
  job: string,
  options: RunOptions & { readonly output: string },
  io: CommandIO,
): Promise<Outcome> {
  const isPiped = options.output === '-';
  if (isPiped && io.json) {
    throw usageError(
      'Cannot use --json with --output -, since both write to stdout',
      'Remove `--json`, or write the output to a directory.',
    );
  }
  enterTimeZone(options.env);
  const printRows = (rows: readonly string[]): void => {
    io.progress.clear();
    if (rows.length > 0) io.stderr.write(`${rows.join('\n')}\n`);
  };
  const interrupt = new AbortController();
  keepNoThreads();
  const outcome = run(job, {
    ...options,
    signal: interrupt.signal,
    jobOutput: isPiped ? io.progress.above(process.stderr) : io.jobOutput,
    onProgress: showProgress(io.progress),
    onNotice: io.progress.note,
  }).then(
    (result) => {
      const wallMilliseconds = elapsedMilliseconds();
      if (isPiped)
        printRows([...reportRows(result, io.stderr), ...warningLines(result.warnings, io.stderr)]);
      const text = isPiped ? '' : formatJobSummary(result, wallMilliseconds, io.stdout);
      return success({ ...result, wallMilliseconds }, text);
    },
    (error: unknown) => {
      if (!isLispingError(error)) throw error;
      const { report, reportError } = error as ReportStatus; // `run()` adds these to its error
      if (!io.json) printRows(reportRows({ report, reportError }, io.stderr));
      return failure(error, { report, reportError });
    },
  );
  io.onInterrupt(() => {
    interrupt.abort();
    return outcome;
  });
  return await outcome;
}

export function showProgress(progress: Progress): (event: RunProgress) => void {
  let current: { readonly phase: string; readonly began: number } | null = null;
  return (event) => {
    if (current?.phase !== event.phase) current = { phase: event.phase, began: performance.now() };
    if (event.tasks.done < event.tasks.total) {
      return progress.update(describeRunProgress(event, performance.now() - current.began));
    }
    // The phase is over, and `final` or the output may now be printed.
    current = null;
    progress.clear();
  };
}
