// Runs a program on the first rows of its input, or on all of them, in one of the ways that must
// not change its output: in other tasks, under another clock, or without the optimizer. The output
// stays in temporary files, to be compared with that of another variant.
//
// An instance of the program is one evaluation of its job file, with its own module-level
// variables.
import {
  isLispingError,
  isOutputFormat,
  passAt,
  withOverrides,
  type AnyJob,
  type OutputFormat,
  type AuditedProgram,
  type LispingError,
  type PassOutline,
} from '@lisping/core';
import {
  allFilesOf,
  programOf,
  runPasses,
  type EndsLoop,
  type PassOutput,
  type Program,
  type ResolvedInputs,
} from '@lisping/driver';
import type { AuditContext } from '../audit/pass-audit.ts';
import type { Budget } from '../budget.ts';
import { BudgetedEngine, type TaskFailure } from '../engine/engine.ts';
import { isDivided, type Head } from '../engine/head.ts';
import { recompile } from '../engine/instances.ts';
import type { Change, Monitor } from '../engine/monitor.ts';
import { linesOf, unarchived } from '../harness/harness.ts';
import { NEXT_YEAR_MS } from '../properties/retry.ts';
import type { ComparedRows } from '../result.ts';
import type { OutputFile } from './output-difference.ts';

/** The most rounds of a loop in a run on the first rows, where the loop need not converge. */
const ROUNDS_MAX = 2;
/** The reduce tasks of a run whose layout `isDivided`. */
const MANY_REDUCES = 3;

export type Context = Pick<
  AuditContext,
  'check' | 'monitor' | 'instances' | 'findings' | 'functions'
>;

/** One way to run the program that must not change its output. */
export interface Variant {
  /** Turns the optimizer off. */
  readonly isPlain?: boolean;
  /** [default: the inputs of the audit] */
  readonly inputs?: ResolvedInputs;
  /** Which rows are read, if not all are. [default: `first-rows`] */
  readonly selection?: Head['selection'];
  /** How the rows are divided into tasks. [default: `one-task`] */
  readonly layout?: Head['layout'];
  /** Overrides the clock, the random numbers, the locale or the host. */
  readonly change?: Change;
  /** Returns the instance of the program for a task. [default: a fresh instance] */
  readonly instanceOf?: () => AuditedProgram;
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
  context: Context,
  variant: Variant,
  rows: number,
  budget: Budget,
): Promise<Finished | Unfinished> {
  if (budget.isSpent()) return { kind: 'late' };
  const { check } = context;
  const { selection = 'first-rows', layout = 'one-task', inputs = check.request.inputs } = variant;
  const skipped = variant.isPlain ? filesBeyond(check.optimizedInputs, inputs) : new Set<string>();
  const engine = createEngine(context, variant, { rows, selection, layout, skipped }, budget);
  let rounds: number | undefined;
  const endsLoop: EndsLoop = ({ round, isLast }) => {
    if (!isLast && (rows === Infinity || round < ROUNDS_MAX)) return false;
    engine.noteLoopEndedEarly();
    rounds = round;
    return true;
  };
  // The driver normally derives the splits and the reduce tasks from the input size, which differs
  // if only one of two compared runs skips files. Fix both, so that the runs divide their rows
  // alike.
  const reduces = isDivided(layout) ? MANY_REDUCES : 1;
  const settings = { ...check.request.settings, reduces, splitBytes: Number.MAX_SAFE_INTEGER };
  try {
    const program = await programFor(context, variant);
    const request = { ...check.request, inputs, settings, endsLoop };
    const { outputs } = await runPasses(program, request, engine);
    if (outputs === null)
      return engine.failure ? { kind: 'threw', ...engine.failure } : { kind: 'late' };
    const read = [...engine.inputs.values()];
    const records = read.reduce((sum, input) => sum + input.rows, 0);
    return {
      kind: 'finished',
      outputs: describeOutputs(outputs, program.passes),
      extent: { records, isWhole: !engine.isPartial, ...(rounds && { rounds }) },
      hasReadAll: read.every(({ isWhole }) => isWhole),
    };
  } catch (error) {
    if (isLispingError(error)) return threw(error);
    throw error;
  }
}

function threw(error: LispingError): Unfinished {
  return { kind: 'threw', error, pass: undefined, isCertain: false };
}

function createEngine(
  { check, monitor, instances }: Context,
  { isPlain, change, instanceOf }: Variant,
  head: Head,
  budget: Budget,
): BudgetedEngine {
  return new BudgetedEngine(check, {
    monitor,
    budget,
    change,
    head,
    observe: ({ index }) => ({
      prepare: () => instances.prepare(change),
      createJob() {
        const instance = instanceOf?.() ?? instances.take({ auditor: monitor, isPlain }, change);
        const job = withComparableOutput(passAt(instance, index));
        return isDivided(head.layout) ? mergingEveryKey(job) : job;
      },
    }),
  });
}

/**
 * Returns a job that calls the `merge` of its custom fold for every key. If the rows of a key lie
 * together, as those of a day do in a log, one task gets them all, and there is nothing to merge.
 *
 * So the reducer also gets a `start()` before and after the key's accumulators. A correct fold is
 * not changed by that, but a `merge` that loses a part of its left or right argument is.
 */
function mergingEveryKey(job: AnyJob): AnyJob {
  const { combine, reduce } = job;
  if (combine.kind !== 'fold' || combine.isBuiltIn === true || reduce === null) return job;
  const betweenStarts = function* (totals: Iterable<unknown>): Generator<unknown, undefined> {
    yield combine.fold.start();
    yield* totals;
    yield combine.fold.start();
  };
  return {
    ...job,
    reduce: (key, totals, emit, context) => reduce(key, betweenStarts(totals), emit, context),
  };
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

/**
 * Returns the program from which the driver plans a variant. A job file may choose its operators by
 * the date, so a variant with another clock needs an instance that was evaluated under that clock.
 */
async function programFor(
  { check, monitor, instances }: Context,
  { isPlain, change }: Variant,
): Promise<Program> {
  const options = { auditor: monitor, isPlain };
  if (isPlain) return programOf(recompile(check.compiled, options), check.fileSystems);
  if (change === undefined || !instances.areFresh) return check.program;
  await instances.prepare(change, 1);
  const instance = await monitor.evaluate(change, async () => instances.take(options, change));
  return programOf(instance, check.fileSystems);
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
