// Runs a program several times on the first rows of its input, and compares the outputs. This shows what the
// audit of single calls cannot: a wrong optimization, functions that share a variable, and rows or formats that
// depend on the clock.
import { readFileSync } from 'node:fs';
import {
  assert,
  errorAt,
  isLispingError,
  isOptimized,
  plural,
  type Invocation,
  type Recompiled,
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
import type { Change } from './monitor.ts';
import type { AuditContext } from './pass-audit.ts';
import { differ, outcomeOf, show } from './outcome.ts';
import { recordsAt, STATE_HINT } from './rules.ts';
import { RETRY_HINT } from './twins.ts';

/** Of each input. */
export const COMPARED_ROWS_MAX = 10_000;
/** The most runs that the comparisons take. */
export const RUNS_MAX = 5;
const ROUNDS_MAX = 2;
const STATE_LABELS = ['with fresh variables for each task', 'with shared variables'] as const;
const OUTPUT_BYTES_MAX = 32 * 2 ** 20;

/** One way to run the program that must not change its output. */
interface Variant {
  readonly isPlain?: boolean;
  readonly change?: Change;
  /** Returns the instance for a task. [default: a fresh one] */
  readonly instanceOf?: () => Recompiled;
}

interface Comparison {
  readonly name: PropertyName;
  readonly labels: readonly [string, string];
  readonly message: string;
  readonly hint: string;
  /** Returns null if there is no outcome to compare. */
  readonly run: () => Promise<Outcome | null>;
  /** After a difference: looks for the function that has caused it. */
  readonly explain?: () => Promise<Partial<Finding>>;
}

type Run = (variant: Variant) => Promise<Outcome | null>;
type Context = Pick<AuditContext, 'check' | 'monitor' | 'instantiate'>;

/** Returns the first difference, or else the result of `optimizer` if that is wanted. */
export async function compareRuns(
  context: Context,
  rows: number,
  budget: Budget,
): Promise<readonly [PropertyName, Finding] | null> {
  const { settings, progress } = context.check;
  const run = (variant: Variant) => runOnHead(context, variant, rows, budget);
  const comparisons = comparisonsOf(context, run).filter(({ name }) => isWanted(settings, name));
  if (comparisons.length === 0) return null;
  progress({ kind: 'testing', pass: 0, name: 'optimizer' });
  const usual = await run({});
  let isCompared = false;
  for (const { name, labels, message, hint, run: runOther, explain } of comparisons) {
    const other = usual && (await runOther());
    isCompared = other !== null;
    const kind = usual && other && compare(usual, other);
    if (!kind) continue;
    const counterexample = { records: [], outputs: outputsOf(kind, labels, [usual, other]) };
    return [name, { status: 'failed', message, hint, counterexample, ...(await explain?.()) }];
  }
  if (comparisons.at(-1)?.name !== 'optimizer') return null;
  const sample = `the first ${plural(rows, 'row')} of each input`;
  if (!isCompared)
    return ['optimizer', skipped(`Not tested: the program did not finish on ${sample}`)];
  if (usual?.lines.length === 0)
    return ['optimizer', skipped(`Not tested: ${sample} give no output`)];
  return ['optimizer', passed('The optimized plan and the plain one agree on a sample')];
}

function comparisonsOf(context: Context, run: Run): Comparison[] {
  const { check, monitor, instantiate } = context;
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
  if (check.jobs[0]?.instantiate !== undefined) {
    let shared: Recompiled | undefined;
    const instanceOf = (): Recompiled => (shared ??= instantiate({ auditor: monitor }));
    comparisons.push({
      name: 'state',
      labels: STATE_LABELS,
      message: 'The output depends on variables that several functions or tasks share',
      hint: `${STATE_HINT} To look up the rows of one dataset in another, use join().`,
      // The first run fills the variables, whichever of the functions runs first.
      run: async () => (await run({ instanceOf })) && (await run({ instanceOf })),
      explain: () => findReader(context, instanceOf(), run),
    });
  }
  if (check.program.passes.some(isOptimized)) {
    comparisons.push({
      name: 'optimizer',
      labels: ['optimized', 'with --no-optimize'],
      message: 'The optimized plan gives another output than the plain one',
      hint: 'Run the program with `--no-optimize`, and please report this as a bug in Lisping.',
      run: () => run({ isPlain: true }),
    });
  }
  return comparisons;
}

/** Finds a call that gives another result in an instance whose variables the whole program has filled. */
async function findReader(
  { check, monitor, instantiate }: Context,
  shared: Recompiled,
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
    const [fresh, filled] = [outcomeOf(own, invocation), outcomeOf(other, invocation)];
    if (!differ(fresh, filled)) return undefined;
    const where = check.locate(errorAt(own.site));
    const outputs = [
      { label: STATE_LABELS[0], lines: fresh.lines },
      { label: STATE_LABELS[1], lines: filled.lines },
    ];
    return {
      message: `${own.method}() reads a variable that another function or task writes, for the ${own.unit} ${show(invocation.row)}`,
      counterexample: { records: recordsAt(monitor.where()), outputs },
      ...(where && { where }),
    };
  };
  const instanceOf = (): Recompiled => {
    const instance = instantiate({
      auditor: {
        watch: (id, invocation, call) =>
          monitor.watch(id, invocation, () => {
            found ??= compareCall(instance.functions[id], id, invocation);
            return call();
          }),
        pass: (row, push) => monitor.pass(row, push),
        onGrouped() {},
      },
    });
    return instance;
  };
  await run({ instanceOf });
  return found ?? {};
}

/** Returns null if the run fails or runs out of time. A function may well throw on a part of the input. */
async function runOnHead(
  { check, monitor, instantiate }: Context,
  { isPlain, change, instanceOf }: Variant,
  headRows: number,
  budget: Budget,
): Promise<Outcome | null> {
  const compile = (): Recompiled => instanceOf?.() ?? instantiate({ auditor: monitor, isPlain });
  const engine = new BudgetedEngine(check, {
    monitor,
    budget,
    change,
    headRows,
    observe: ({ index }) => ({
      createJob() {
        const job = compile().jobs[index];
        assert(job !== undefined, 'every instance has the same passes');
        return unarchived(job);
      },
    }),
  });
  try {
    const program = isPlain ? programOf(compile().jobs, check.fileSystems) : check.program;
    const endsLoop = ({ round, isLast }: { round: number; isLast: boolean }): boolean =>
      isLast || round >= ROUNDS_MAX;
    const { outputs } = await runPasses(program, { ...check.request, endsLoop }, engine);
    return outputs && readOutputs(outputs);
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}

function readOutputs(outputs: readonly PassOutput[]): Outcome | null {
  const files = outputs.flatMap(({ parts }) => parts.map(({ file }) => file));
  if (files.reduce((sum, { size }) => sum + size, 0) > OUTPUT_BYTES_MAX) return null;
  const lines = files.flatMap(({ location }) => linesOf(readFileSync(location)));
  return { lines, parts: [], counters: {}, error: null, usesTaskContext: false };
}
