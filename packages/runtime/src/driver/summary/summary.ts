// Builds the summary of a run from the results of its passes: their counters, warnings and joins.
import {
  createWarning,
  isAllowed,
  emptyOutputWarning,
  isAboutWholeRun,
  lacksKeyType,
  listUnfoundProperties,
  publicCounters,
  recordsWritten,
  statisticsOf,
  sumCounters,
  unusedWarnings,
  type Counters,
  type PassRef,
  type PassRole,
  type ProgramOutline,
  type Statistic,
  type Warning,
  isSample,
} from '@lisping/core';
import { zoneRulesWarnings } from '@lisping/runtime/host';
import type { PassPlan, PassResult } from '../engine.ts';
import { warningsWithHeaders } from '../inputs/headers.ts';
import { listFailedExports } from '../inputs/missing-input.ts';
import type { JoinSummary } from '../planning/joins/chooser.ts';
import { allRejectedWarnings, summarizeOperators, type OperatorSummary } from './operator-rows.ts';
import { skewWarnings } from './skew.ts';
import { listPassOperators, type PassOperator } from './pass-operators.ts';
import type { PlanRequest } from '../planning/plan.ts';
import type { Header } from '../program.ts';
import { summarizeScan, type TableSummary } from '../inputs/table-inputs.ts';
import type { UpdateSummary } from '../output/update.ts';

/** One pass of a finished run. */
export interface PassSummary extends PassRef {
  /**
   * The role of the pass. An auxiliary pass has the `index` of the main pass that it has served.
   */
  readonly role: PassRole;
  /** Counter totals over the tasks of the pass. */
  readonly counters: Counters;
  /** The duration of the pass, including its planning. */
  readonly wallMilliseconds: number;
  /**
   * Present if the pass is a trial: it has computed one side of a join, to see whether that side is
   * small enough to send to every task. `collected` means that the join has used the stored rows.
   * The counters of an `abandoned` trial are empty, since its rows are read again.
   */
  readonly trial?: 'collected' | 'abandoned';
}

/** What the results of `run()` and `submit()` have in common. */
export interface RunSummary {
  /**
   * The job's name. For a pipeline, the names joined by ` + `. For a dataset, the name of its file.
   */
  readonly job: string;
  /** The number of input files. */
  readonly inputFiles: number;
  /**
   * The number of `column=value` directories that were not read, since the filters reject all their
   * rows.
   */
  readonly skippedPartitions: number;
  /** The Delta Lake and Iceberg tables that were read. Absent if there are none. */
  readonly tables?: readonly TableSummary[];
  /** Present if the option `update` is set. */
  readonly update?: UpdateSummary;
  /**
   * The number of records that were read from the input. An input that is read twice counts once.
   */
  readonly inputRecords: number;
  /**
   * How many of `inputRecords` were not decoded, since a filter or a join rejects their whole row
   * group or file. Absent if there are none.
   */
  readonly skippedRecords?: number;
  /**
   * The passes, in the order in which they ran. A single job is one pass, and a loop repeats its
   * passes.
   */
  readonly passes: readonly PassSummary[];
  /** How each join of a dataset has run. */
  readonly joins: readonly JoinSummary[];
  /**
   * The rows into and out of each read, filter, join, grouping and `expect()` with a `maxFailed` of
   * a dataset. An operator is listed after the operators whose rows it reads.
   */
  readonly operators: readonly OperatorSummary[];
  /**
   * For a dataset: all the operators that each pass has run, including those that `operators`
   * leaves out, such as `map`.
   */
  readonly passOperators?: readonly PassOperator[];
  /** Counter totals over all tasks and passes. */
  readonly counters: Counters;
  /** Problems that may have made the output wrong or the run slow, one per code and pass. */
  readonly warnings: readonly Warning[];
}

/** A pass that an engine has run. */
export interface FinishedPass extends Pick<PassSummary, 'trial' | 'wallMilliseconds'> {
  readonly plan: PassPlan;
  readonly result: PassResult;
  /** The CSV headers of a sample of the pass's input files. */
  readonly headers: readonly Header[];
  /** For the sample of a join: the number of hot keys that it has found. */
  readonly hotKeys?: number;
}

/** What has happened in a run. */
export interface RunHistory {
  /** The passes, in the order in which they ran. */
  readonly finished: readonly FinishedPass[];
  /** The joins whose strategy the driver has chosen. */
  readonly joins: readonly JoinSummary[];
  /**
   * The warnings from evaluating the job file, listing the inputs and planning, as opposed to the
   * warnings of tasks.
   */
  readonly warnings: readonly Warning[];
}

export function summarize(
  program: ProgramOutline,
  request: PlanRequest,
  history: RunHistory,
): RunSummary {
  const { finished } = history;
  const { files, skipped = [], tables = [] } = request.inputs;
  const passes = finished.map(summarizePass);
  const skippedRecords = finished.reduce(
    (sum, { result }) => sum + (statisticsOf(result.counters).skippedRecords ?? 0),
    0,
  );
  const forcedJoins = program.facts.joins.flatMap(({ strategy, ...join }) =>
    strategy === 'auto' ? [] : [{ ...join, strategy }],
  );
  return {
    job: program.facts.name,
    inputFiles: [...files.values()].flat().length,
    skippedPartitions: skipped.reduce((sum, { locations }) => sum + locations.length, 0),
    ...(tables.length > 0 && { tables: tables.map(summarizeScan) }),
    ...(request.output?.update && { update: request.output.update }),
    inputRecords: finished.reduce((sum, pass) => sum + countInputRecords(pass), 0),
    ...(skippedRecords > 0 && { skippedRecords }),
    passes,
    joins: [...forcedJoins, ...history.joins]
      .map((join) => withHotKeys(join, finished))
      .sort((a, b) => a.pass - b.pass),
    operators: summarizeOperators(program.facts.operators, finished),
    ...(program.kind === 'dataset' && {
      passOperators: listPassOperators(program, finished.filter(producesRows)),
    }),
    counters: sumCounters(passes.map(({ counters }) => counters)),
    warnings: collectWarnings(program, request, history),
  };
}

/** In a loop, the number is the greatest of any round. */
function withHotKeys(join: JoinSummary, finished: readonly FinishedPass[]): JoinSummary {
  const isItsSample = ({ plan }: FinishedPass): boolean =>
    plan.role === 'join-sample' && plan.mainIndex === join.pass;
  const hotKeys = Math.max(0, ...finished.filter(isItsSample).map((pass) => pass.hotKeys ?? 0));
  return hotKeys > 0 && join.strategy !== 'broadcast' ? { ...join, hotKeys } : join;
}

/** Returns the summary of a run that was skipped, because its output already has its rows. */
export function summarizeSkippedRun({ facts }: ProgramOutline): RunSummary {
  const nothing = {
    inputFiles: 0,
    skippedPartitions: 0,
    inputRecords: 0,
    passes: [],
    joins: [],
    operators: [],
    counters: {},
  };
  return { job: facts.name, ...nothing, warnings: [] };
}

/**
 * Returns false for a sample and for an abandoned trial, whose operators a later pass runs again on
 * all rows.
 */
function producesRows({ plan, trial }: FinishedPass): boolean {
  return !isSample(plan) && trial !== 'abandoned';
}

/** Returns true if a pass over all its rows has reported a statistic, or has lost its counters. */
export function mayHaveCounted(pass: FinishedPass, statistic: Statistic): boolean {
  const statistics = statisticsOf(pass.result.counters);
  const lacksCounters = statistics.mapInputRecords === undefined;
  return producesRows(pass) && (lacksCounters || statistics[statistic] !== undefined);
}

function summarizePass({ plan, result, wallMilliseconds, trial }: FinishedPass): PassSummary {
  return {
    index: plan.mainIndex,
    name: plan.name,
    ...plan.pass,
    role: plan.role,
    counters: publicCounters(sumCounters([result.counters])),
    wallMilliseconds,
    ...(trial && { trial }),
  };
}

function countInputRecords({ plan, result: { counters } }: FinishedPass): number {
  const { inputRecords = 0, mapInputRecords = 0 } = statisticsOf(counters);
  if (plan.kind === 'dataset') return inputRecords;
  const readsInput = plan.inputs.some(({ origin }) => origin?.pass === undefined);
  return readsInput ? mapInputRecords : 0;
}

function collectWarnings(
  program: ProgramOutline,
  request: PlanRequest,
  { finished, warnings: earlier }: RunHistory,
): Warning[] {
  const warnings = [...earlier];
  for (const pass of finished) {
    const found = [
      ...ignoredReducesWarnings(program, request, pass.plan),
      ...taskWarnings(pass).map((each) => withAllowedInput(each, pass.plan, request)),
      ...skewWarnings(pass.plan, pass.result.counters),
      ...zoneRulesWarnings(pass.result.counters),
    ];
    for (const warning of found) {
      if (!isRepeated(warning, warnings)) warnings.push(inPass(warning, pass.plan));
    }
  }
  // Only a complete run shows that an option is unused, or that the output is empty.
  const isComplete = finished.every(({ result }) => result.parts !== null && !result.isPartial);
  if (!isComplete) return warnings;
  const keptFiles = request.output?.changedFiles?.kept ?? [];
  const mayBeEmpty = keptFiles.length > 0 || request.output?.mayBeEmpty === true;
  return [
    ...warnings,
    ...misspellingWarnings(finished, warnings),
    ...unusedOptionWarnings(program, request, finished),
    ...allRejectedWarnings(program.facts.operators, finished),
    ...(mayBeEmpty ? [] : emptyOutputWarnings(program, request, finished)),
  ];
}

/**
 * Returns true if a warning about the whole run is already in `earlier`. Every pass evaluates the
 * same job file on the same hosts, so every pass reports such a warning.
 */
function isRepeated({ code, message }: Warning, earlier: readonly Warning[]): boolean {
  return (
    isAboutWholeRun(code) && earlier.some((each) => each.code === code && each.message === message)
  );
}

function inPass(warning: Warning, { pass }: PassPlan): Warning {
  return pass === undefined ? warning : { ...warning, pass };
}

/**
 * Names the input for which `allow` has accepted a task's stop. Counters do not say which input a
 * stop is about, but the tasks of any other input would have failed at it.
 */
function withAllowedInput(warning: Warning, plan: PassPlan, { settings }: PlanRequest): Warning {
  const forOneInput = settings.allow.filter((each) => each.includes(':'));
  const input = plan.inputs
    .map(({ origin }) => origin?.input)
    .find((name) => isAllowed({ ...warning, input: name }, forOneInput));
  return warning.severity === 'stop' && input !== undefined ? { ...warning, input } : warning;
}

function taskWarnings(pass: FinishedPass): Warning[] {
  const { result, headers } = pass;
  // CSV files with different headers cause a warning, unless a `job()` joins them itself and tells
  // them apart by file name. The counters show whether it has read the file name. A pass that ended
  // early (`parts` is null) has incomplete counters, so its headers are not compared.
  const compared = result.parts === null ? [] : headers;
  const warnings = [
    ...warningsWithHeaders(sumCounters([result.counters]), compared),
    ...(result.warnings ?? []),
  ];
  const hasAllRows = result.parts !== null && !result.isPartial && producesRows(pass);
  return hasAllRows && lacksKeyType(result.counters) ? warnings.map(confirmKeyTypes) : warnings;
}

/**
 * Turns a task's doubt about the keys of a broadcast join into a stop, now that the totals show a
 * type which only one side has.
 */
function confirmKeyTypes(warning: Warning): Warning {
  const { code, message, count } = warning;
  return code === 'LISPING_W_JOIN_KEY_TYPES' ? { ...createWarning(code, message), count } : warning;
}

/**
 * Warns if `--reduces` has no effect. In a pipeline, the flag has an effect unless every job sets
 * `reduces`.
 */
function ignoredReducesWarnings(
  { passes }: ProgramOutline,
  { settings: { reduces: wanted } }: PlanRequest,
  { name, hasReduce, reduces }: PassPlan,
): Warning[] {
  if (wanted === null || !hasReduce || reduces === wanted) return [];
  // The flag still applies to any pass that does not set `reduces`. A dataset's passes
  // (`independentOfSplits`) need no warning either: their rows are the same for any number of
  // reduce tasks, and the user has not set their `reduces`.
  if (passes.some((pass) => pass.reduces === null || pass.independentOfSplits)) return [];
  const message = `--reduces ${wanted} was ignored: job "${name}" sets \`reduces: ${reduces}\``;
  return [createWarning('LISPING_W_REDUCES_IGNORED', message)];
}

/**
 * Warns about a property that the whole run has never found, although it has found a similar name.
 */
function misspellingWarnings(
  finished: readonly FinishedPass[],
  earlier: readonly Warning[],
): Warning[] {
  const [first] = listUnfoundProperties(sumCounters(finished.map(({ result }) => result.counters)));
  // The analysis of the source may have found the same mistake before the run.
  const isKnown = earlier.some(
    ({ code, severity }) => code === 'LISPING_W_MISSING_COLUMN' && severity === 'stop',
  );
  if (first === undefined || isKnown) return [];
  const { name, key, place } = first;
  const message = `${place} reads the property "${name}", which no object in this run has had. Did you mean "${key}"?`;
  return [
    createWarning(
      'LISPING_W_MISSING_COLUMN.typo',
      message,
      `Correct the name. If the property is optional, first test \`"${name}" in row\`.`,
    ),
  ];
}

function unusedOptionWarnings(
  { facts }: ProgramOutline,
  { settings: { parameters }, inputs }: PlanRequest,
  finished: readonly FinishedPass[],
): Warning[] {
  const totals = sumCounters(finished.map(({ result }) => result.counters));
  const readByFilters = [...(inputs.skipped ?? []), ...(inputs.tables ?? [])].flatMap(
    ({ parametersRead }) => parametersRead,
  );
  return [
    ...unusedWarnings('parameters', parameters, totals, [
      ...facts.parametersRead,
      ...readByFilters,
    ]),
    ...unusedWarnings('files', inputs.sideFiles, totals),
  ];
}

/**
 * Warns if no output has a record. For a job, the warning names the first pass that has written
 * none.
 */
function emptyOutputWarnings(
  { kind }: ProgramOutline,
  { inputs, output }: PlanRequest,
  finished: readonly FinishedPass[],
): Warning[] {
  const isEmpty = ({ result }: FinishedPass): boolean => recordsWritten(result.counters) === 0;
  const firstEmpty = finished.find(isEmpty);
  const outputs = finished.filter(({ plan }) => plan.destination.kind === 'output');
  if (firstEmpty === undefined || !outputs.every(isEmpty)) return [];
  if (kind === 'job')
    return [inPass(emptyOutputWarning(firstEmpty.result.counters), firstEmpty.plan)];
  const [failed] = output?.named?.length ? listFailedExports(inputs) : [];
  const hint =
    failed &&
    `The input "${failed}" has only files of 0 bytes, so its export may have failed. The load has left no empty partition, and the next job will wait for it. If the export is complete, write a new file called _SUCCESS beside it.`;
  return [createWarning('LISPING_W_EMPTY_OUTPUT', 'The output has no rows', hint)];
}
