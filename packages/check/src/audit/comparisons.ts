// Runs a program several times on the first rows of its input, and compares the outputs. This shows what the
// audit of single calls cannot: a wrong optimization, functions that share a variable, and rows or formats that
// depend on the clock.
import { readFileSync } from 'node:fs';
import {
  compareStrings,
  errorAt,
  isLispingError,
  isOptimized,
  passAt,
  plural,
  type AnyJob,
  type Invocation,
  type LispingError,
  type PassOutline,
  type AuditedProgram,
  type UserFunction,
} from '@lisping/core';
import { programOf, runPasses, type PassOutput } from '@lisping/driver';
import type { Budget } from '../budget.ts';
import { compare, outputsOf } from '../difference.ts';
import { linesOf, unarchived, type Outcome } from '../harness.ts';
import { passed, skipped, type Finding } from '../properties/invariance.ts';
import { NEXT_YEAR_MS } from '../properties/retry.ts';
import { isWanted } from '../request.ts';
import type { PropertyName } from '../result.ts';
import { BudgetedEngine } from './engine.ts';
import { FOLD_HINT, hasCustomFold } from './groups.ts';
import type { Change } from './monitor.ts';
import type { AuditContext } from './pass-audit.ts';
import { differ, runProbe, show } from './probe.ts';
import { recordsAt, STATE_HINT } from './rules.ts';
import { RETRY_HINT } from './shadow-instances.ts';

/** The most rows of each input that a comparison reads. */
export const COMPARED_ROWS_MAX = 10_000;
/** The most runs that the comparisons take. */
export const RUNS_MAX = 5;
/** The most rounds of a loop that a comparison runs. */
const ROUNDS_MAX = 2;
const STATE_LABELS = ['with fresh variables for each task', 'with shared variables'] as const;
const OUTPUT_BYTES_MAX = 32 * 2 ** 20;

/** One way to run the program that must not change its output. */
interface Variant {
  readonly isPlain?: boolean;
  readonly change?: Change;
  readonly adapt?: (job: AnyJob) => AnyJob;
  /** Returns the instance of the program for a task. [default: a fresh instance] */
  readonly instanceOf?: () => AuditedProgram;
}

/** A run that has no output to compare. */
interface Unfinished {
  /** The text that follows "the program" in the message, such as "ran out of time". */
  readonly cause: string;
  readonly error?: LispingError;
}

type RunResult = Outcome | Unfinished;

interface Comparison {
  readonly name: PropertyName;
  readonly labels: readonly [string, string];
  readonly message: string;
  readonly hint: string;
  readonly run: () => Promise<RunResult>;
  /** Called if the outputs differ. Returns details for the finding, such as the function that caused the difference. */
  readonly explain?: () => Promise<Partial<Finding>>;
  /** The finding if the outputs agree. [default: the finding of the audit stands] */
  readonly agreed?: Finding;
  /** Returns the finding if the outputs could not be compared. [default: the finding of the audit stands] */
  readonly undecided?: (reason: string) => Finding;
}

type Run = (variant: Variant) => Promise<RunResult>;
type Context = Pick<AuditContext, 'check' | 'monitor' | 'instantiate' | 'findings'>;

/** Runs the comparisons on the first `rows` rows of each input, and records their findings up to the first failure. */
export async function compareRuns(context: Context, rows: number, budget: Budget): Promise<void> {
  const { check, findings } = context;
  const run: Run = (variant) => runOnHead(context, variant, rows, budget);
  const comparisons = comparisonsOf(context, run).filter(({ name }) =>
    isWanted(check.settings, name),
  );
  if (comparisons.length === 0) return;
  check.progress({ kind: 'testing', pass: 0, name: 'optimizer' });
  const usual = await run({});
  const sample = `the first ${plural(rows, 'row')} of each input`;
  for (const comparison of comparisons) {
    const finding = await decide(comparison, usual, sample);
    if (finding !== undefined) findings.add(comparison.name, finding);
    if (findings.hasFailed) return;
  }
}

async function decide(
  comparison: Comparison,
  usual: RunResult,
  sample: string,
): Promise<Finding | undefined> {
  const { labels, message, hint, run, explain, agreed, undecided } = comparison;
  if ('cause' in usual) return undecided?.(reasonOf(usual, sample));
  const other = await run();
  if ('cause' in other) return undecided?.(reasonOf(other, sample));
  const kind = compare(usual, other);
  if (kind === null)
    return usual.lines.length > 0 ? agreed : undecided?.(`${sample} give no output`);
  const counterexample = { records: [], outputs: outputsOf(kind, labels, [usual, other]) };
  return { status: 'failed', message, hint, counterexample, ...(await explain?.()) };
}

function reasonOf({ cause, error }: Unfinished, sample: string): string {
  return `the program ${cause} on ${sample}${error ? `: ${error.message}` : ''}`;
}

function comparisonsOf(context: Context, run: Run): Comparison[] {
  const { check, monitor, instantiate, findings } = context;
  const comparisons: Comparison[] = [];
  if (monitor.hasReadSource) {
    comparisons.push({
      name: 'retry',
      labels: ['first attempt', 'retry'],
      message: 'The output depends on the clock, on random numbers or on the default locale',
      hint: RETRY_HINT,
      run: () =>
        run({ change: { now: monitor.usual.now + NEXT_YEAR_MS, random: 1e-9, locale: 'da' } }),
    });
  }
  if (check.compiled.instantiate !== undefined) {
    let shared: AuditedProgram | undefined;
    const instanceOf = (): AuditedProgram => (shared ??= instantiate({ auditor: monitor }));
    comparisons.push({
      name: 'state',
      labels: STATE_LABELS,
      message: 'The output depends on variables that several functions or tasks share',
      hint: `${STATE_HINT} To look up the rows of one dataset in another, use join().`,
      // Run twice: the first run populates the shared variables, so the second sees them whichever function runs first.
      async run() {
        const first = await run({ instanceOf });
        return 'cause' in first ? first : await run({ instanceOf });
      },
      explain: () => findReader(context, instanceOf(), run),
    });
  }
  const { unorderedFold } = findings;
  if (unorderedFold !== undefined) {
    const { message, where } = unorderedFold;
    comparisons.push({
      name: 'fold',
      labels: ['rows added in order', 'rows added in reverse'],
      message,
      hint: FOLD_HINT,
      run: () => run({ adapt: withReversedFold }),
      explain: async () => ({ code: 'LISPING_E_COMBINE_RESULT', ...(where && { where }) }),
      agreed: passed('The order of a collected list does not reach the output'),
      undecided: (reason) => ({
        ...unorderedFold,
        status: 'warning',
        message: `The fold collects a list in any order. Whether a later step sorts it was not tested, since ${reason}`,
      }),
    });
  }
  if (isOptimized(check.program)) {
    comparisons.push({
      name: 'optimizer',
      labels: ['optimized', 'with --no-optimize'],
      message: 'The optimized plan gives another output than the plain one',
      hint: 'Run the program with `--no-optimize`, and please report this as a bug in Lisping.',
      run: () => run({ isPlain: true }),
      agreed: passed('The optimized plan and the plain one agree on a sample'),
      undecided: (reason) => skipped(`Not tested: ${reason}`),
    });
  }
  return comparisons;
}

/** Returns a job whose custom fold adds the rows in reverse order. */
function withReversedFold(job: AnyJob): AnyJob {
  const { combine } = job;
  if (combine.kind !== 'fold' || !hasCustomFold(job)) return job;
  const { fold } = combine;
  const add = (total: unknown, value: unknown): unknown =>
    fold.merge(fold.add(fold.start(), value), total);
  return { ...job, combine: { ...combine, fold: { ...fold, add } } };
}

/** Finds a call whose result differs between a fresh instance and `shared`, whose variables earlier runs have set. */
async function findReader(
  { check, monitor, instantiate }: Context,
  shared: AuditedProgram,
  run: Run,
): Promise<Partial<Finding>> {
  let found: Partial<Finding> | undefined;
  const compareCall = (
    own: UserFunction | undefined,
    id: number,
    invocation: Invocation,
  ): typeof found => {
    const other = shared.functions[id];
    if (own === undefined || other === undefined) return undefined;
    const fresh = runProbe(own, invocation);
    const filled = runProbe(other, invocation);
    if (!differ(fresh, filled)) return undefined;
    const where = check.locate(errorAt(own.site));
    const outputs = [
      { label: STATE_LABELS[0], lines: fresh.lines },
      { label: STATE_LABELS[1], lines: filled.lines },
    ];
    return {
      message: `${own.method}() depends on a variable that other calls change, for the ${own.unit} ${show(invocation.row)}`,
      counterexample: { records: recordsAt(monitor.where()), outputs },
      ...(where && { where }),
    };
  };
  const instanceOf = (): AuditedProgram => {
    const instance = instantiate({
      auditor: {
        watch: (id, invocation, call) =>
          monitor.watch(id, invocation, () => {
            found ??= compareCall(instance.functions[id], id, invocation);
            return call();
          }),
        outside: (work) => monitor.outside(work),
        onGrouped() {},
      },
    });
    return instance;
  };
  await run({ instanceOf });
  return found ?? {};
}

/**
 * Runs a variant of the program on the first `headRows` rows of each input. An error makes the run `Unfinished`, and is
 * not a finding, because a correct function may throw on partial input.
 */
async function runOnHead(
  { check, monitor, instantiate }: Context,
  { isPlain, change, instanceOf, adapt }: Variant,
  headRows: number,
  budget: Budget,
): Promise<RunResult> {
  const compile = (): AuditedProgram =>
    instanceOf?.() ?? instantiate({ auditor: monitor, isPlain });
  const engine = new BudgetedEngine(check, {
    monitor,
    budget,
    change,
    headRows,
    observe: ({ index }) => ({
      createJob() {
        const job = passAt(compile(), index);
        return unarchived(adapt?.(job) ?? job);
      },
    }),
  });
  try {
    const program = isPlain ? programOf(compile(), check.fileSystems) : check.program;
    const endsLoop = ({ round, isLast }: { round: number; isLast: boolean }): boolean =>
      isLast || round >= ROUNDS_MAX;
    const { outputs } = await runPasses(program, { ...check.request, endsLoop }, engine);
    if (outputs !== null) return readOutputs(outputs, program.passes);
    return engine.failure
      ? { cause: 'threw', error: engine.failure.error }
      : { cause: 'ran out of time' };
  } catch (error) {
    if (isLispingError(error)) return { cause: 'threw', error };
    throw error;
  }
}

function readOutputs(outputs: readonly PassOutput[], passes: readonly PassOutline[]): RunResult {
  const files = outputs.flatMap(({ parts }) => parts.map(({ file }) => file));
  if (files.reduce((sum, { size }) => sum + size, 0) > OUTPUT_BYTES_MAX)
    return { cause: 'wrote too much output to compare' };
  const lines = outputs.flatMap((output) => {
    const pass = passes.find(({ directory }) => directory === output.directory);
    const parts = output.parts.map(({ file }) => linesOf(readFileSync(file.location)));
    return pass?.join === undefined ? parts.flat() : asMultiset(parts, pass);
  });
  return { lines, parts: [], counters: {}, error: null, usesTaskContext: false };
}

/**
 * Sorts the lines of an output that a join writes, and drops the header of each part. The order of the rows and their
 * division into parts depend on the join's strategy (ADR 66), so they must not be compared.
 */
function asMultiset(parts: readonly string[][], { fileFormat }: PassOutline): string[] {
  const header = fileFormat.kind === 'text' ? fileFormat.header : '';
  const headerLines = linesOf(Buffer.from(header)).length;
  return parts.flatMap((lines) => lines.slice(headerLines)).sort(compareStrings);
}
