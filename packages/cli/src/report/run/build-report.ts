// Builds the report of a real run from what was recorded, and from its result or error.
import {
  describePass,
  doesMainWork,
  isLispingError,
  plural,
  type LispingError,
  type PassOutline,
} from '@lisping/core';
import {
  encodeRealRun,
  type RealRun,
  type Report,
  type ReportedOperators,
  type ReportedProblem,
} from '@lisping/sim/report';
import type { ResolvedRunOptions, RunResult } from '@lisping/runtime/local';
import { describeRecord } from '../../render/diagnostics/error.ts';
import { describeRows, describeSharedTime, labelOf } from '../../render/run/operators.ts';
import { passTotals } from '../../render/run/pass-totals.ts';
import { formatBytes, formatDuration } from '../../render/terminal/numbers.ts';
import { lispingVersion } from '../../version.ts';
import { passGraph } from '../pass-graph.ts';
import { reportedProblem, reportedWarning } from '../problem.ts';
import { commandOf, withoutCredentials } from './command-line.ts';
import { realRunOf, type PassLog } from './pass.ts';

export type Finished = Omit<RunResult, 'output'>;

export interface Recording {
  /** Null for a job object. */
  readonly jobFile: string | null;
  readonly options: ResolvedRunOptions;
  readonly began: Date;
  /** One log for each pass that has started, and for each round of a loop. */
  readonly logs: PassLog[];
  /** The size of each file of the program's input that a pass has read. */
  readonly bytesByFile: Map<string, number>;
  /** The name of the program. */
  job: string;
  /** All passes of the program, including those that did not run. */
  outlines: readonly PassOutline[];
}

/** The members of a report that depend on how the run ended. */
type Ending = Required<
  Pick<Report, 'verdict' | 'failure' | 'warnings' | 'graph' | 'operators' | 'runs'>
>;

/** A log, and the timeline that shows it. */
interface Step {
  readonly log: PassLog;
  readonly run: Omit<RealRun, 'ending'>;
}

export function buildReport(recording: Recording, outcome: Finished | LispingError): Report {
  const { job, jobFile, options, logs, outlines } = recording;
  const steps = buildSteps(recording);
  const { verdict, failure, warnings, graph, operators, runs } = isLispingError(outcome)
    ? describeFailure(outcome, outlines, steps)
    : describeSuccess(outcome, outlines, steps);
  const gapReasons = new Set(logs.flatMap(({ gaps }) => gaps.map(({ reason }) => reason)));
  return {
    version: lispingVersion(),
    job,
    verdict,
    command: jobFile === null ? '' : commandOf(jobFile, options),
    facts: listFacts(recording, steps),
    failure,
    warnings: [...warnings, ...[...gapReasons].map(gapWarning)],
    checks: [],
    graph,
    operators,
    runs,
  };
}

function buildSteps({ logs, outlines, options }: Recording): Step[] {
  const now = performance.now();
  const lanes = options.on === undefined ? 'workers' : 'replicas';
  return logs.map((log, index) => {
    const { pass } = log;
    const isOnly = outlines.length === 1 && pass.round === undefined;
    const title = isOnly ? pass.name : `Pass ${describePass(pass, outlines.length)}`;
    const run = {
      ...realRunOf(log, logs[index + 1]?.start ?? now, lanes),
      title: log.role === 'trial' ? `${title} (preparing a dataset)` : title,
      pass: pass.index,
    };
    return { log, run };
  });
}

function describeSuccess(
  result: Finished,
  outlines: readonly PassOutline[],
  steps: readonly Step[],
): Ending {
  return {
    verdict: 'succeeded',
    failure: null,
    warnings: result.warnings.map(reportedWarning),
    graph: passGraph(outlines, result.passes, undefined, result.passOperators),
    operators: operatorsByPass(outlines, result),
    runs: steps.map(({ run }) => encodeRealRun({ ...run, ending: 'succeeded' })),
  };
}

function describeFailure(
  error: LispingError,
  outlines: readonly PassOutline[],
  steps: readonly Step[],
): Ending {
  const verdict = error.code === 'LISPING_E_INTERRUPTED' ? 'interrupted' : 'failed';
  // A run that failed has no summary, so its totals are those of the recorded attempts.
  const summaries = steps.map(({ log, run }) => ({
    ...log.pass,
    role: log.role,
    counters: run.counters,
    wallMilliseconds: run.end / 1000,
  }));
  return {
    verdict,
    failure: problemOf(error, outlines.length),
    warnings: [],
    graph: passGraph(outlines, summaries, error.pass?.index),
    operators: [],
    runs: steps.map(({ run }, index) =>
      encodeRealRun({ ...run, ending: index === steps.length - 1 ? verdict : 'succeeded' }),
    ),
  };
}

function listFacts({ began, options, bytesByFile }: Recording, steps: readonly Step[]): string[] {
  const lanes = Math.max(...steps.map(({ run }) => run.nodes.size));
  const files = bytesByFile.size;
  const bytes = [...bytesByFile.values()].reduce((sum, size) => sum + size, 0);
  return [
    `${began.toISOString().slice(0, 16).replace('T', ' ')} UTC`,
    formatDuration(Date.now() - began.getTime()),
    plural(lanes, options.on === undefined ? 'worker' : 'replica'),
    ...(files === 0 ? [] : [`${formatBytes(bytes)} in ${plural(files, 'file')}`]),
  ];
}

function gapWarning(reason: string): ReportedProblem {
  return {
    code: '',
    message: `Some attempts may be missing from this report, because ${reason}`,
    facts: [
      ['Counters', 'Counters and partition sizes cover only the recorded attempts.'],
      ['Output', 'It is not affected.'],
    ],
    hint: '',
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
