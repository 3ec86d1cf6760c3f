// Runs a program on the first rows of its input, or on all of them, in one of the ways that must
// not change its output, such as in other tasks or under another clock. The output stays in
// temporary files, to be compared with that of another variant.
import {
  isLispingError,
  isOutputFormat,
  withOverrides,
  type AnyJob,
  type OutputFormat,
  type LispingError,
  type PassOutline,
} from '@lisping/core';
import {
  allFilesOf,
  runPasses,
  type EndsLoop,
  type PassOutput,
  type PassPlan,
  type Program,
  type ResolvedInputs,
  type RunSettings,
} from '@lisping/runtime/driver';
import type { Budget } from '../budget.ts';
import { BudgetedEngine, type PassObserver, type TaskFailure } from '../engine/engine.ts';
import { isDivided, type Head, type RecordTest } from '../engine/head.ts';
import type { Change, Monitor } from '../engine/monitor.ts';
import { linesOf, unarchived } from '../harness/harness.ts';
import { NEXT_YEAR_MS } from '../properties/retry.ts';
import type { Check } from '../request.ts';
import type { ComparedRows } from '../result.ts';
import type { OutputFile } from './output-difference.ts';

/** The most rounds of a loop in a run on the first rows, where the loop need not converge. */
const ROUNDS_MAX = 2;
/** The reduce tasks of a run whose layout `isDivided`. */
const MANY_REDUCES = 3;

/** A dataset program or a job, as the compared runs see it. */
export interface ComparedProgram {
  readonly check: Check;
  readonly monitor: Monitor;
  readonly inputs: ResolvedInputs;
  /** Returns the program from which the driver plans a variant. */
  plan(variant: Variant): Promise<Program>;
  /** Supplies the code of one pass of a variant. */
  observe(plan: PassPlan, variant: Variant): Pick<PassObserver, 'prepare' | 'createJob'>;
  /**
   * Selects the records for which `map` has emitted different pairs in two runs. The cause may be a
   * variable that the preceding record has set. To find out, a further run begins a task at each
   * selected record, so that no record precedes it.
   */
  findSuspects?(one: Variant, other: Variant): RecordTest;
}

/** One way to run a program that must not change its output. */
export interface Variant {
  /** Which rows are read, if not all are. [default: `first-rows`] */
  readonly selection?: Head['selection'] | undefined;
  /** How the rows are divided into tasks. [default: `one-task`] */
  readonly layout?: Head['layout'];
  readonly startsTask?: Head['startsTask'];
  /** Overrides the clock, the random numbers, the locale or the host. */
  readonly change?: Change;
}

/** The files of one output of a program. */
export interface Output {
  readonly files: readonly OutputFile[];
  /** True if a join writes the rows. Their order then depends on its strategy (ADR 66). */
  readonly isJoined: boolean;
}

export interface Finished {
  readonly kind: 'finished';
  readonly outputs: readonly Output[];
  readonly extent: ComparedRows;
  /** True if the run has read every input to its end. It may still have ended a loop early. */
  readonly hasReadAll: boolean;
}

/** A run that has no output to compare. */
export type Unfinished = { readonly kind: 'late' } | ({ readonly kind: 'threw' } & TaskFailure);

/** Returns another clock, other random numbers and another locale than the usual ones. */
export function otherSources({ usual }: Monitor): Change {
  return { now: usual.now + NEXT_YEAR_MS, random: 1e-9, locale: 'da' };
}

/**
 * Runs a variant of the program on the first `rows` rows of each input. An error makes the run
 * `Unfinished`, and is not a finding, because a correct function may throw on partial input.
 */
export async function runVariant(
  program: ComparedProgram,
  variant: Variant,
  rows: number,
  budget: Budget,
): Promise<Finished | Unfinished> {
  if (budget.isSpent()) return { kind: 'late' };
  const { check, inputs } = program;
  const { selection = 'first-rows', layout = 'one-task', startsTask } = variant;
  const skipped = filesBeyond(check.optimizedInputs, inputs);
  const engine = createEngine(
    program,
    variant,
    { rows, selection, layout, skipped, startsTask },
    budget,
  );
  let rounds: number | undefined;
  const endsLoop: EndsLoop = ({ round, isLast }) => {
    if (!isLast && (rows === Infinity || round < ROUNDS_MAX)) return false;
    engine.noteLoopEndedEarly();
    rounds = round;
    return true;
  };
  try {
    const planned = await program.plan(variant);
    const request = { ...check.request, inputs, settings: settingsFor(check, layout), endsLoop };
    const { outputs } = await runPasses(planned, request, engine);
    if (outputs === null)
      return engine.failure ? { kind: 'threw', ...engine.failure } : { kind: 'late' };
    const read = [...engine.inputs.values()];
    const records = read.reduce((sum, input) => sum + input.rows, 0);
    return {
      kind: 'finished',
      outputs: describeOutputs(outputs, planned.passes),
      extent: { records, isWhole: !engine.isPartial, ...(rounds && { rounds }) },
      hasReadAll: read.every(({ isWhole }) => isWhole),
    };
  } catch (error) {
    if (isLispingError(error)) return threw(error);
    throw error;
  }
}

function threw(error: LispingError): Unfinished {
  return { kind: 'threw', error, pass: undefined, task: undefined, isCertain: false };
}

function createEngine(
  program: ComparedProgram,
  variant: Variant,
  head: Head,
  budget: Budget,
): BudgetedEngine {
  return new BudgetedEngine(program.check, {
    monitor: program.monitor,
    budget,
    change: variant.change,
    head,
    observe(plan) {
      const code = program.observe(plan, variant);
      return { ...code, createJob: () => withComparableOutput(code.createJob()) };
    },
  });
}

/**
 * Returns the settings of a compared run. The driver normally derives the splits and the reduce
 * tasks from the input size, which differs if only one of two compared runs skips files. So these
 * settings fix the splits and the reduce tasks. Only a program whose output may depend on its
 * number of reduce tasks keeps the user's number.
 */
function settingsFor({ program, request }: Check, layout: Head['layout']): RunSettings {
  const chosen = isDivided(layout) ? MANY_REDUCES : 1;
  const isFree = program.passes.every(({ independentOfSplits }) => independentOfSplits);
  const reduces = isFree ? chosen : request.settings.reduces;
  return { ...request.settings, reduces, splitBytes: Number.MAX_SAFE_INTEGER };
}

/**
 * Returns a job that writes one part of text. The files of a partitioned output lack the partition
 * columns, so each of its lines starts with its directory, as in `day=2026-03-02: {"id":7}`.
 */
function withComparableOutput(archiving: AnyJob): AnyJob {
  const directoryOf = isOutputFormat(archiving.output) ? archiving.output.directoryOf : undefined;
  const job = unarchived(archiving);
  const { output } = job;
  if (directoryOf === undefined || !isOutputFormat(output)) return job;
  const openOutput: OutputFormat['openOutput'] = (warn) => {
    const part = output.openOutput(warn);
    const format: typeof part.format = (key, value) => {
      const directory = directoryOf(key, value);
      const line = part.format(key, value);
      if (directory === '' || line.length === 0) return line;
      return `${directory}: ${typeof line === 'string' ? line : Buffer.from(line).toString()}`;
    };
    return withOverrides(part, { format });
  };
  return { ...job, output: withOverrides(output, { openOutput }) };
}

export function describeOutputs(
  outputs: readonly PassOutput[],
  passes: readonly PassOutline[],
): Output[] {
  return outputs.map(({ directory, parts }) => {
    const pass = passes.find(
      ({ destination }) => destination.kind === 'output' && destination.directory === directory,
    );
    const header = pass?.fileFormat.kind === 'text' ? pass.fileFormat.header : '';
    const headerLines = linesOf(Buffer.from(header)).length;
    const prefix = outputs.length > 1 ? `${directory}: ` : '';
    return {
      files: parts.map(({ file }) => ({
        path: file.location,
        size: file.size,
        headerLines,
        prefix,
      })),
      isJoined: pass?.join !== undefined,
    };
  });
}

/** Returns the locations of the files that `all` has and `some` lacks. */
function filesBeyond(some: ResolvedInputs, all: ResolvedInputs): Set<string> {
  const known = new Set(allFilesOf(some).map(({ location }) => location));
  return new Set(
    allFilesOf(all)
      .map(({ location }) => location)
      .filter((each) => !known.has(each)),
  );
}
