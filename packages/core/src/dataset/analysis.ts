// Passes the client's analysis of the user's functions to every task. Tasks have no analyzer, yet
// all tasks must drop the same columns. So the client records the analyzer's answers, and each task
// replays them after verifying that it has evaluated the same program.
//
// The analyzer reads the source of a function. For `(sale) => sale.amount > 0`, it answers that
// only the column `amount` is read, that the context is not used, and that no outer variable is
// assigned.
//
// Only the client has the analyzer, because it needs V8's inspector, which a replica's sandbox
// denies. A task verifies its program by a fingerprint, which does not cover captured values. On a
// cluster, the fingerprint covers only the operators and the columns that functions name. So a
// program must not choose its functions by the machine.
import {
  hashText,
  assert,
  LispingError,
  type ColumnComparison,
  type FilterAnalysis,
  type FunctionAnalyzer,
  type PassedColumns,
  type ProgramHost,
  type Projection,
  type SourceAnalyzer,
} from '@lisping/core';
import type { Node, Plan } from './logical/nodes.ts';
import { mayShareInstance } from './logical/stateless.ts';
import { nodesOf } from './logical/traverse.ts';
import type { WrittenColumns } from './logical/written-columns.ts';
import { listComparedColumns } from './operators/range-probe.ts';

export interface Analysis extends FunctionAnalyzer {
  /** As in `ProgramFacts`. */
  readonly mayShareInstance: boolean;
  /** In a task: returns the name of a filter's constant that has another value on the client. */
  readonly findOtherConstant?: () => string | undefined;
  /** The answers so far. */
  readonly recording: Recording;
}

/** What the client tells the tasks, as JSON in `ProgramFacts.analysis`. */
export interface Findings {
  readonly writtenColumns: WrittenColumns;
  /** Absent if the optimizer is off. */
  readonly recording?: Recording | undefined;
}

/** Returns the client's findings in a task, and undefined on the client. */
export function readFindings({ analysis }: ProgramHost): Findings | undefined {
  return analysis === undefined ? undefined : (JSON.parse(analysis) as Findings); // our own text
}

/** Returns null if the tasks need nothing. */
export function writeFindings(findings: Findings): string | null {
  const isEmpty = findings.recording === undefined && findings.writtenColumns.length === 0;
  return isEmpty
    ? null
    : JSON.stringify(findings, (_, value: unknown) => (isLongList(value) ? undefined : value));
}

/** Every task gets the findings, so they leave out a comparison with more constants. */
const LISTED_CONSTANTS_MAX = 1000;

function isLongList(value: unknown): boolean {
  const { constants } = Object(value) as Partial<ColumnComparison>; // any other value has none
  return (constants?.length ?? 0) > LISTED_CONSTANTS_MAX;
}

/** A projection (the part of a row that a function reads) as JSON. Null means the whole value. */
type Entries = readonly (readonly [string, Entries])[] | null;

/**
 * The analyzer's answers, with the fingerprints by which a task verifies that it has the same
 * program.
 */
interface Recording {
  /** A hash of the plan, apart from its functions. */
  readonly shape: number;
  /** A hash of the source text of the plan's functions. */
  readonly sourceHash: number;
  /** For each function, the names of the schema columns that are words of its source text. */
  readonly columns: readonly (readonly string[])[];
  /** As in `ProgramFacts`. Omitted if false. */
  readonly mayShareInstance?: true;
  /** The results of `projectionOf`, in the order of the calls. */
  readonly answers: readonly Entries[];
  /** The results of `mayUseContext`, in the order of the calls. */
  readonly usesContext: readonly boolean[];
  /** The results of `assignsOutside`, in the order of the calls. */
  readonly assignments: readonly boolean[];
  /** The results of `analyzeFilter`, by the index of the function. */
  readonly filters: Readonly<Record<number, FilterAnalysis | undefined>>;
  /** The results of `analyzeMap`, by the index of the function. */
  readonly maps: Readonly<Record<number, PassedColumns | undefined>>;
}

/**
 * Returns an analysis that records answers on the client, or replays them in a task. Returns null
 * if the optimizer is off.
 *
 * @throws `LISPING_E_JOB_SHAPE` in a task whose program differs from the one that was analyzed.
 */
export function analysisOf(
  plan: Plan,
  host: ProgramHost,
  given: Findings | undefined,
): Analysis | null {
  if (given !== undefined) return given.recording ? replay(plan, given.recording, host) : null;
  return host.analyzer === undefined || host.optimize === false
    ? null
    : record(plan, host.analyzer);
}

function record(plan: Plan, analyzer: SourceAnalyzer): Analysis {
  const { shape, functions, indexes, columns } = outlinePlan(plan);
  const answers: Entries[] = [];
  const usesContext: boolean[] = [];
  const assignments: boolean[] = [];
  const filters: Record<number, FilterAnalysis | undefined> = {};
  const maps: Record<number, PassedColumns | undefined> = {};
  const once = <T>(known: Record<number, T>, f: object, analyze: () => T): T | undefined => {
    const index = indexes.get(f);
    if (index !== undefined && !(index in known)) known[index] = analyze();
    return known[index ?? -1];
  };
  const recording: Recording = {
    shape,
    sourceHash: hashText(functions.join()),
    columns: functions.map((source) =>
      [...new Set(source.match(/[\w$]+/g))].filter((word) => columns.has(word)),
    ),
    answers,
    usesContext,
    assignments,
    filters,
    maps,
    ...(mayShareInstance(plan, analyzer) && { mayShareInstance: true }),
  };
  return {
    mayShareInstance: recording.mayShareInstance === true,
    projectionOf(f, result, rowAt) {
      const answer = analyzer.projectionOf(f, result, rowAt);
      answers.push(toEntries(answer));
      return answer;
    },
    mayUseContext(f) {
      const answer = analyzer.mayUseContext(f);
      usesContext.push(answer);
      return answer;
    },
    assignsOutside(f) {
      const answer = analyzer.assignsOutside(f);
      assignments.push(answer);
      return answer;
    },
    analyzeFilter: (f, parameter) => once(filters, f, () => analyzer.analyzeFilter(f, parameter)),
    analyzeMap: (f, parameter) => once(maps, f, () => analyzer.analyzeMap(f, parameter)),
    recording,
  };
}

function replay(plan: Plan, recording: Recording, host: ProgramHost): Analysis {
  const { shape, functions, indexes, columns } = outlinePlan(plan);
  // If the task's code was bundled again, its source text differs: a bundler renames variables and
  // folds expressions. So check only that no function reads a column that it did not name on the
  // client. This misses any other difference.
  const readsNoOtherColumn = (source: string, at: number): boolean => {
    const named = new Set(recording.columns[at]);
    return propertiesIn(source).every((name) => !columns.has(name) || named.has(name));
  };
  const hasSameFunctions = host.isRebundled
    ? functions.every(readsNoOtherColumn)
    : hashText(functions.join()) === recording.sourceHash;
  if (shape !== recording.shape || !hasSameFunctions) throw otherProgramError();
  const nextProjection = answerInOrder(recording.answers);
  // A constant that this bundle lacks has been inlined, and so is the same everywhere.
  const findOther = (f: object): string | undefined =>
    recording.filters[indexes.get(f) ?? -1]?.captured?.find(
      ({ path, digest }) => (host.digestCaptured?.(f, path) ?? digest) !== digest,
    )?.name;
  return {
    mayShareInstance: recording.mayShareInstance === true,
    projectionOf: () => toProjection(nextProjection()),
    mayUseContext: answerInOrder(recording.usesContext),
    assignsOutside: answerInOrder(recording.assignments),
    findOtherConstant: () => indexes.keys().map(findOther).find(Boolean),
    analyzeFilter(f) {
      const found = recording.filters[indexes.get(f) ?? -1];
      if (!found?.captured) return undefined;
      // The digest of a long list takes time, and such a list is not among the comparisons.
      return listComparedColumns(found.condition).length > 0 && findOther(f) ? undefined : found;
    },
    analyzeMap: (f) => recording.maps[indexes.get(f) ?? -1],
    recording,
  };
}

function answerInOrder<T>(answers: readonly T[]): () => T {
  const remaining = answers.values();
  return () => {
    const answer = remaining.next();
    assert(answer.done !== true, 'the same plan asks the same questions, in the same order');
    return answer.value;
  };
}

/**
 * Returns a hash of a plan without its functions, the source text and the index of each function,
 * and the columns of all schemas.
 */
function outlinePlan(plan: Plan): {
  shape: number;
  functions: string[];
  indexes: Map<object, number>;
  columns: Set<string>;
} {
  const nodes = nodesOf(plan);
  const numbers = new Map<unknown, number>(nodes.map((node, at) => [node, at]));
  const functions: string[] = [];
  const indexes = new Map<object, number>();
  const replace = (name: string, value: unknown): unknown => {
    // A stack trace differs between hosts.
    if (name === 'site' && typeof value === 'string') return null;
    // A node that is the input of another, and a function, are each replaced by a number.
    if (typeof value !== 'function') return numbers.get(value) ?? value;
    indexes.set(value, functions.length);
    functions.push(Function.prototype.toString.call(value));
    return functions.length;
  };
  const shape = JSON.stringify(nodes.map(argumentsOf), replace);
  return { shape: hashText(shape), functions, indexes, columns: new Set(nodes.flatMap(schemaOf)) };
}

/**
 * Returns a copy of a node for hashing. It omits in-memory rows, and replaces the format with its
 * column names.
 */
function argumentsOf(node: Node): object {
  return { ...node, rows: null, format: schemaOf(node) };
}

function schemaOf(node: Node): readonly string[] {
  return node.kind === 'read' ? (node.format.table?.prunable ?? []) : [];
}

/**
 * Returns the property names in a function's source: names after a dot, and destructured arrow
 * function parameters.
 */
function propertiesIn(source: string): string[] {
  const [parameters = ''] = /^\([^()]*\)(?=\s*=>)/.exec(source) ?? [];
  const patterns = parameters.match(/\{[^{}]*\}/g)?.join('') ?? '';
  return [
    ...(source.match(/(?<=(?<!\.)\.)[\w$]+/g) ?? []),
    ...(patterns.match(/(?<=[{,]\s*)[\w$]+/g) ?? []),
  ];
}

function otherProgramError(): LispingError {
  const message =
    'The job file describes other datasets in this task than when the run was planned';
  const hint =
    'Its operators and functions must not depend on the clock, on random numbers or on the machine. Pass such a choice with `--param NAME=VALUE`.';
  return new LispingError('LISPING_E_JOB_SHAPE', message, { hint });
}

function toEntries(projection: Projection): Entries {
  return projection && [...projection].map(([name, inner]) => [name, toEntries(inner)]);
}

function toProjection(entries: Entries): Projection {
  return entries && new Map(entries.map(([name, inner]) => [name, toProjection(inner)]));
}
