// Runs a program several times on a small sample of its input, in ways that must not change its
// output, and compares the outputs. For example, `fromRows([Date.now()])` gives another row under
// another clock.
//
// The comparisons follow the audit, which tests single calls of the user's functions. They find
// what single calls cannot show: a wrong optimization, functions that share a variable, and rows or
// formats that depend on the clock or the host.
import {
  compareStrings,
  errorAt,
  isOptimized,
  type AuditedProgram,
  type Invocation,
  type LispingError,
  type UserFunction,
} from '@lisping/core';
import { Budget } from '../budget.ts';
import { readLines } from '../compare/output-difference.ts';
import {
  otherSources,
  runVariant,
  type Output,
  type Variant as RunVariant,
} from '../compare/variants.ts';
import {
  compareTwoRuns,
  FURTHER_RUN_MS,
  type Allowance,
  type Layout,
} from '../compare/whole-runs.ts';
import { describeHead } from '../engine/head.ts';
import { compare, outputsOf } from '../harness/difference.ts';
import type { Outcome } from '../harness/harness.ts';
import { LARGE_HOST } from '../instrument/host.ts';
import { errorFinding } from '../properties/errors.ts';
import { passed, skipped, type Finding } from '../properties/invariance.ts';
import { HOST_CAUSE, HOST_HINT, HOST_LABELS } from '../properties/retry.ts';
import { recordsAt } from '../records.ts';
import { isWanted } from '../request.ts';
import type { PropertyName } from '../result.ts';
import { reportDivergence } from './blame.ts';
import { comparedDataset, type DatasetOptions } from './compared-dataset.ts';
import { FOLD_HINT } from './groups.ts';
import type { AuditContext } from './pass-audit.ts';
import { differ, runProbe, show } from './probe.ts';
import { STATE_HINT } from './rules.ts';
import { RETRY_HINT } from './shadow-instances.ts';

/** The most rows of each input in the sample. */
const SAMPLE_ROWS_MAX = 10_000;
/** The work of all comparisons, in multiples of the audit's work on the rows of the sample. */
const COMPARISONS_COST_FACTOR = 7;
const STATE_LABELS = ['with fresh variables for each task', 'with shared variables'] as const;
const OUTPUT_BYTES_MAX = 32 * 2 ** 20;
/** A sample has rows of several files, so that it can include some that the optimizer skips. */
const SELECTION = 'several-files';
/** The hint if the plans differ, and the rows could not be reversed to find out why. */
const UNKNOWN_CAUSE_HINT = `The two plans may order the rows differently, so first make sure that your functions do not depend on that order. ${FOLD_HINT} If they do not, run the program with \`--no-optimize\`, and please report this as a bug in Lisping.`;

/** One way to run a dataset program that must not change its output. */
type Variant = RunVariant & DatasetOptions;

/** A run that has no output to compare. */
interface Incomparable {
  /** The text that follows "the program" in the message, such as "ran out of time". */
  readonly cause: string;
  readonly error?: LispingError;
}

type RunResult = Outcome | Incomparable;

/**
 * Two runs whose outputs must agree, and what to report. `labels` name the baseline and the other
 * run.
 */
interface Comparison {
  readonly name: PropertyName;
  readonly labels: readonly [string, string];
  readonly message: string;
  readonly hint: string;
  /** The run to compare with. [default: the program as it is] */
  readonly baseline?: Variant | undefined;
  readonly run: (run: Run) => Promise<RunResult>;
  /**
   * Called if the outputs differ. Returns details for the finding, such as the function that caused
   * the difference.
   */
  readonly explain?: (run: Run) => Promise<Partial<Finding>>;
  /** The finding if the outputs agree. [default: the finding of the audit stands] */
  readonly agreed?: Finding;
  /**
   * Returns the finding if the outputs could not be compared.
   * [default: the finding of the audit stands]
   */
  readonly undecided?: (reason: string, error?: LispingError) => Finding | undefined;
}

type Run = (variant: Variant) => Promise<RunResult>;

/** The first rows of each input, on which programs are compared. */
interface Sample {
  readonly rows: number;
  readonly description: string;
  readonly run: Run;
  /** The result of the unchanged program, once it has run. */
  unchanged?: RunResult;
}

/**
 * Runs the comparisons, and records their findings up to the first failure. The sample is sized to
 * cost about `planned`. `isHostTested` is true if `agreesWithAudit`.
 */
export async function compareOnSample(
  context: AuditContext,
  allowance: Allowance,
  { planned, isHostTested }: { readonly planned: number; readonly isHostTested: boolean },
): Promise<void> {
  const { check, findings } = context;
  const sample = createSample(context, allowance, planned);
  for (const comparison of [
    ...comparisonsOf(context),
    ...(isHostTested ? [] : [HOST_COMPARISON]),
  ]) {
    const { name } = comparison;
    if (!isWanted(check.settings, name)) continue;
    check.progress({ kind: 'testing', pass: 0, name });
    const finding = await decide(comparison, sample);
    if (finding === undefined) continue;
    if (name === 'optimizer' && finding.status === 'failed')
      await reportDifferingPlans(context, sample, finding);
    else findings.add(name, finding);
    if (findings.hasFailed) return;
  }
}

/**
 * Reports that the two plans have given different outputs, which need not be the optimizer's fault.
 * The plain plan gives the rows of a join in another order, so a fold that keeps the first of two
 * tied rows may keep another one. The optimizer is therefore blamed only after each plan has given
 * the same output for the sample in order and in reverse.
 */
async function reportDifferingPlans(
  context: AuditContext,
  { rows }: Sample,
  plansDiffer: Finding,
): Promise<void> {
  const { check, findings, functions } = context;
  const plain = { isPlain: true, inputs: await check.findPlainInputs() };
  // The check fails in any case, and the sample is small, so these runs may exceed the limit.
  const unlimited = new Budget(check.budget.meter, Infinity);
  let isOrderTested = true;
  for (const plan of functions.length === 0 ? [] : [{}, plain]) {
    const result = await compareTwoRuns(
      comparedDataset(context, plan),
      { rows, layout: 'reversed', selection: SELECTION },
      unlimited,
    );
    if (result.kind === 'differed') return reportDivergence(context, result);
    isOrderTested &&= result.kind === 'agreed';
  }
  findings.add(
    'optimizer',
    isOrderTested ? plansDiffer : { ...plansDiffer, hint: UNKNOWN_CAUSE_HINT },
  );
}

/**
 * A shortcut for a small input, where starting a run costs more than its rows. It changes the host,
 * the sources, the tasks and the order of the rows all at once, and compares the output with the
 * audit's. If they agree, and so does a run in each further layout, neither `HOST_COMPARISON` nor
 * the runs of `whole-runs.ts` are needed.
 *
 * `audited` must be the output of a run with one task for each input.
 */
export async function agreesWithAudit(
  context: AuditContext,
  budget: Budget,
  audited: readonly Output[],
  furtherLayouts: readonly Layout[],
): Promise<boolean> {
  const usual = readOutputs(audited);
  if ('cause' in usual) return false;
  const compareWith = async (variant: Variant, own: Budget = budget) => {
    const other = await runAndRead(context, variant, Infinity, own);
    return 'cause' in other ? 'error' : compare(usual, other);
  };
  const onOtherHost = { host: LARGE_HOST };
  const change = { ...otherSources(context.monitor), ...onOtherHost };
  const hasFunctions = context.functions.length > 0;
  let kind = hasFunctions ? await compareWith({ layout: 'reversed', change }) : 'order';
  // A reversed run may change the order of the output, but another host must not.
  if (kind === 'order') kind = await compareWith({ layout: 'one-task', change: onOtherHost });
  if (kind !== null) return false;
  for (const layout of furtherLayouts) {
    const own = budget.part(1 / 2).take(FURTHER_RUN_MS);
    const further = await compareWith({ layout }, own);
    if (further !== null && further !== 'order' && !own.isSpent()) return false;
  }
  return true;
}

/** Returns a sample of as many rows as all comparisons can run on for the cost `planned`. */
function createSample(context: AuditContext, allowance: Allowance, planned: number): Sample {
  const { budget, costPerRow, measuredRows, hasMeasuredAll } = allowance;
  const affordable = planned / (COMPARISONS_COST_FACTOR * costPerRow);
  const available = hasMeasuredAll ? measuredRows : Infinity;
  const rows = Math.max(1, Math.floor(Math.min(SAMPLE_ROWS_MAX, affordable, available)));
  return {
    rows,
    description: describeHead({ rows, selection: SELECTION }, context.check.request.inputs),
    run: (variant) => runAndRead(context, { ...variant, selection: SELECTION }, rows, budget),
  };
}

/**
 * Performs both runs of a comparison. Returns its finding, or undefined if it adds nothing to the
 * audit's finding.
 */
async function decide(comparison: Comparison, sample: Sample): Promise<Finding | undefined> {
  const { labels, message, hint, baseline, explain, agreed, undecided } = comparison;
  const { run, description } = sample;
  const usual = baseline ? await run(baseline) : (sample.unchanged ??= await run({}));
  if ('cause' in usual) return undecided?.(reasonOf(usual, description));
  const other = await comparison.run(run);
  if ('cause' in other && other.error?.code === 'LISPING_E_TASK_STUCK')
    return errorFinding(other.error, recordsAt(other.error.record), { mayBeIncomplete: false });
  if ('cause' in other) return undecided?.(reasonOf(other, description), other.error);
  const kind = compare(usual, other);
  if (kind === null)
    return usual.lines.length > 0 ? agreed : undecided?.(`${description} give no output`);
  const counterexample = { records: [], outputs: outputsOf(kind, labels, [usual, other]) };
  return { status: 'failed', message, hint, counterexample, ...(await explain?.(run)) };
}

function reasonOf({ cause, error }: Incomparable, sample: string): string {
  return `the program ${cause} on ${sample}${error ? `: ${error.message}` : ''}`;
}

/** Returns the comparisons that apply to the program, given what the audit has observed. */
function comparisonsOf(context: AuditContext): Comparison[] {
  const { check, monitor, instances } = context;
  const comparisons: Comparison[] = [];
  if (monitor.hasReadSource) {
    comparisons.push({
      name: 'retry',
      labels: ['first attempt', 'retry'],
      message: 'The output depends on the clock, on random numbers or on the default locale',
      hint: RETRY_HINT,
      run: (run) => run({ change: otherSources(monitor) }),
      agreed: passed('No result depends on the clock, randomness, locale or host'),
      undecided: undecidedRetry,
    });
  }
  if (instances.areFresh) {
    let shared: AuditedProgram | undefined;
    const instanceOf = (): AuditedProgram =>
      (shared ??= instances.takeAudited({ auditor: monitor }));
    comparisons.push({
      name: 'state',
      labels: STATE_LABELS,
      message: 'The output depends on variables that several functions or tasks share',
      hint: `${STATE_HINT} To look up the rows of one dataset in another, use join().`,
      // Run twice: the first run populates the shared variables, so the second sees them whichever
      // function runs first.
      async run(run) {
        const first = await run({ instanceOf });
        return 'cause' in first ? first : await run({ instanceOf });
      },
      explain: (run) => findReader(context, instanceOf(), run),
    });
  }
  if (isOptimized(check.program)) {
    // If the filters skip every file, the audit has read the skipped files, so as to have rows to
    // test. The baseline must show what the optimizer really does, so it gets the inputs without
    // those files.
    const skipsAll = check.optimizedInputs !== check.request.inputs;
    comparisons.push({
      name: 'optimizer',
      labels: ['optimized', 'with --no-optimize'],
      message: 'The optimized plan gives another output than the plain one',
      hint: 'Run the program with `--no-optimize`, and please report this as a bug in Lisping.',
      baseline: skipsAll ? { inputs: check.optimizedInputs } : undefined,
      run: async (run) => run({ isPlain: true, inputs: await check.findPlainInputs() }),
      agreed: passed('The optimized plan and the plain one agree on a sample'),
      undecided: (reason) => skipped(`Not tested: ${reason}`),
    });
  }
  return comparisons;
}

/**
 * Runs the program on another host. It applies to every program, since the reads of an imported
 * `pid` cannot be observed.
 */
const HOST_COMPARISON: Comparison = {
  name: 'retry',
  labels: HOST_LABELS,
  message: `The output depends on ${HOST_CAUSE}`,
  hint: HOST_HINT,
  run: (run) => run({ change: { host: LARGE_HOST } }),
  undecided(_reason, error) {
    if (error?.code !== 'LISPING_E_JOB_SHAPE') return undefined;
    return {
      status: 'failed',
      message: `The program's operators depend on ${HOST_CAUSE}`,
      hint: HOST_HINT,
    };
  },
};

/** Returns the finding for a program that gave no output to compare under another clock. */
function undecidedRetry(reason: string, error?: LispingError): Finding {
  if (error?.code === 'LISPING_E_JOB_SHAPE') {
    const message =
      "The program's operators depend on the clock, on random numbers or on the default locale";
    return { status: 'failed', message, hint: RETRY_HINT };
  }
  return passed(
    `No probed call depends on the clock, randomness or the locale. Whole runs were not compared, since ${reason}`,
  );
}

/**
 * Finds a call whose result differs between a fresh instance and `shared`, whose variables earlier
 * runs have set.
 */
async function findReader(
  { check, monitor, instances }: AuditContext,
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
      { label: STATE_LABELS[0], ...fresh.excerpt },
      { label: STATE_LABELS[1], ...filled.excerpt },
    ];
    return {
      message: `${own.method}() depends on a variable that other calls change, for the ${own.unit} ${show(invocation.row)}`,
      counterexample: { records: recordsAt(monitor.where()), outputs },
      ...(where && { where }),
    };
  };
  const instanceOf = (): AuditedProgram => {
    const instance = instances.takeAudited({
      auditor: {
        watch: (id, invocation, call) =>
          monitor.watch(id, invocation, () => {
            found ??= compareCall(instance.functions[id], id, invocation);
            return call();
          }),
        asUserCode: (site, call) => monitor.asUserCode(site, call),
        outside: (work) => monitor.outside(work),
        onGrouped() {},
      },
    });
    return instance;
  };
  await run({ instanceOf });
  return found ?? {};
}

async function runAndRead(
  context: AuditContext,
  variant: Variant,
  rows: number,
  budget: Budget,
): Promise<RunResult> {
  const result = await runVariant(comparedDataset(context, variant), variant, rows, budget);
  switch (result.kind) {
    case 'finished':
      return readOutputs(result.outputs);
    case 'late':
      return { cause: 'ran out of time' };
    case 'threw':
      return { cause: 'threw', error: result.error };
  }
}

/** Reads outputs into memory, where the order of their lines can be compared too. */
function readOutputs(outputs: readonly Output[]): RunResult {
  const bytes = outputs.flatMap(({ files }) => files).reduce((sum, { size }) => sum + size, 0);
  if (bytes > OUTPUT_BYTES_MAX) return { cause: 'wrote too much output to compare' };
  const lines = outputs.flatMap(({ files, isJoined }) => {
    const rows = [...readLines(files)];
    return isJoined ? rows.sort(compareStrings) : rows;
  });
  return { lines, parts: [], counters: {}, error: null, usesTaskContext: false };
}
