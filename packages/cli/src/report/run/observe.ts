// Implements the option `report` of `run()`: observes the run, and writes the page when it ends.
import {
  describePass,
  doesMainWork,
  isLispingError,
  plural,
  toLispingError,
  type LispingError,
  type PassOutline,
} from '@lisping/core';
import { isSource } from '@lisping/driver';
import {
  encodeRealRun,
  renderReport,
  type RealRun,
  type Report,
  type ReportedOperators,
  type ReportedProblem,
} from '@lisping/report';
import type { RunObserver, ResolvedRunOptions, RunResult } from '@lisping/runtime';
import { createAtomicFile, discardTemporary } from '@lisping/io';
import { describeRecord } from '../../render/diagnostics/error.ts';
import { describeRows, describeSharedTime, labelOf } from '../../render/run/operators.ts';
import { passTotals } from '../../render/run/pass-totals.ts';
import { formatBytes, formatDuration } from '../../render/terminal/numbers.ts';
import { lispingVersion } from '../../version.ts';
import { passGraph } from '../pass-graph.ts';
import { reportedProblem, reportedWarning } from '../problem.ts';
import { validateTraceFiles } from '../trace-files.ts';
import { commandOf, withoutCredentials } from './command-line.ts';
import { realRunOf, type PassLog } from './pass.ts';
import { validateReportTarget } from './target.ts';

type Finished = Omit<RunResult, 'output'>;

/** Whether the report was written. */
export type ReportStatus = Pick<RunResult, 'report' | 'reportError'>;

interface Recording {
  /** Null for a job object. */
  readonly jobFile: string | null;
  readonly options: ResolvedRunOptions;
  readonly began: Date;
  readonly passes: PassLog[];
  /** The size of each file of the program's input that a pass has read. */
  readonly sizes: Map<string, number>;
  /** The name of the program. */
  job: string;
  /** All passes of the program, including those that did not run. */
  outlines: readonly PassOutline[];
}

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
  const passes: PassLog[] = [];
  const recording: Recording = {
    jobFile,
    options,
    began: new Date(),
    passes,
    sizes: new Map(),
    job: '',
    outlines: [],
  };
  const observer: RunObserver = {
    onPass({ index, name, role, pass = { index, name }, inputs, files: all, splits }, program) {
      const files = all.filter((file) => !isSource(file));
      // A glob may match the report of an earlier run.
      const input = files.map((file) => file.path);
      if (passes.length === 0) validateTraceFiles({ trace: undefined, report: path, input });
      recording.job = program.facts.name;
      recording.outlines = program.passes;
      for (const file of files)
        if (inputs[file.input]?.origin?.pass === undefined)
          recording.sizes.set(file.path, file.size);
      passes.push({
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
    onAttempt: (event) => void passes.at(-1)?.events.push(event),
    onNote(text) {
      passes.at(-1)?.notes.push({ at: performance.now(), text });
    },
    onGap(reason) {
      const { events = [], gaps } = passes.at(-1) ?? {};
      gaps?.push({ at: events.reduce((last, { at }) => Math.max(last, at), 0), reason });
    },
  };
  let result: Result;
  try {
    result = await start(observer);
  } catch (error) {
    // Any other error is a bug, or comes from one of the caller's callbacks.
    if (passes.length === 0 || !isLispingError(error)) throw error;
    throw Object.assign(error, write(path, recording, error));
  }
  return { ...result, ...write(path, recording, result) };
}

function write(path: string, recording: Recording, outcome: Finished | LispingError): ReportStatus {
  try {
    const page = renderReport(reportOf(recording, outcome));
    const file = createAtomicFile(path, 'report');
    file.write(page);
    file.finish();
    return { report: path };
  } catch (error) {
    discardTemporary(path);
    return { reportError: toLispingError(error).toJSON() };
  }
}

function reportOf(recording: Recording, outcome: Finished | LispingError): Report {
  const { jobFile, options, began, passes, sizes, outlines } = recording;
  const now = performance.now();
  const [error, warnings] = isLispingError(outcome) ? [outcome, []] : [null, outcome.warnings];
  const failed = error?.code === 'LISPING_E_INTERRUPTED' ? 'interrupted' : 'failed';
  const verdict = error === null ? 'succeeded' : failed;
  const runs = passes.map((log, index): RealRun => {
    const next = passes[index + 1];
    const ending = next === undefined ? verdict : 'succeeded';
    const { pass } = log;
    const isOnly = outlines.length === 1 && pass.round === undefined;
    const title = isOnly ? pass.name : `Pass ${describePass(pass, outlines.length)}`;
    return {
      ...realRunOf(log, next?.start ?? now, options.on === undefined ? 'workers' : 'replicas'),
      title: log.role === 'trial' ? `${title} (preparing a dataset)` : title,
      pass: pass.index,
      ending,
    };
  });
  // A run that failed has no summary, so its totals are those of the recorded attempts.
  const steps = isLispingError(outcome)
    ? runs.map(({ counters, end }, step) => ({
        ...passes[step]!.pass,
        role: passes[step]!.role,
        counters,
        wallMilliseconds: end / 1000,
      }))
    : outcome.passes;
  const lanes = Math.max(...runs.map(({ nodes }) => nodes.size));
  const bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  const gaps = new Set(passes.flatMap((log) => log.gaps.map(({ reason }) => reason)));
  return {
    version: lispingVersion(),
    job: recording.job,
    verdict,
    command: jobFile === null ? '' : commandOf(jobFile, options),
    facts: [
      `${began.toISOString().slice(0, 16).replace('T', ' ')} UTC`,
      formatDuration(Date.now() - began.getTime()),
      plural(lanes, options.on === undefined ? 'worker' : 'replica'),
      ...(sizes.size === 0 ? [] : [`${formatBytes(bytes)} in ${plural(sizes.size, 'file')}`]),
    ],
    failure: error && problemOf(error, outlines.length),
    warnings: [
      ...warnings.map(reportedWarning),
      ...[...gaps].map((reason): ReportedProblem => ({
        code: '',
        message: `Some attempts may be missing from this report, because ${reason}`,
        facts: [
          ['Counters', 'Counters and partition sizes cover only the recorded attempts.'],
          ['Output', 'It is not affected.'],
        ],
        hint: '',
      })),
    ],
    checks: [],
    lease: 0,
    graph: passGraph(
      outlines,
      steps,
      error?.pass?.index,
      isLispingError(outcome) ? [] : outcome.passOperators,
    ),
    operators: isLispingError(outcome) ? [] : operatorsByPass(outlines, outcome),
    runs: runs.map(encodeRealRun),
  };
}

function operatorsByPass(
  outlines: readonly PassOutline[],
  { passes, passOperators = [] }: Finished,
): ReportedOperators[] {
  return outlines.flatMap((outline) => {
    const operators = passOperators.filter(({ pass }) => pass === outline.index);
    if (operators.length === 0) return [];
    const steps = passes.filter(({ index }) => index === outline.index);
    const name = steps.some(doesMainWork) ? outline.name : 'prepare a dataset for a broadcast';
    return {
      title: `Pass ${describePass({ index: outline.index, name })}`,
      time: describeSharedTime(passTotals(steps).duration, operators),
      rows: operators.map((each) => [labelOf(each), describeRows(each).join(', ')] as const),
    };
  });
}

function problemOf(
  { code, message, hint, where, record, pass }: LispingError,
  passes: number,
): ReportedProblem {
  const texts = { message: withoutCredentials(message), hint: withoutCredentials(hint) };
  const problem = reportedProblem({ verdict: 'FAILED', code, where, ...texts }, []);
  const facts = [...(problem.facts ?? [])];
  if (pass !== undefined) facts.unshift(['Pass', describePass(pass, passes)]);
  if (record !== undefined) {
    // The input is not in memory, so the record is located by its offset instead of its line.
    const [kind, text] = describeRecord({ ...record, input: withoutCredentials(record.input) });
    facts.push([kind === 'key' ? 'Key' : 'Record', text]);
  }
  return { ...problem, facts };
}
