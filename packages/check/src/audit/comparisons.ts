// Runs a program several times on the first rows of its input, and compares the outputs. This shows what the
// audit of single calls cannot: a wrong optimization, functions that share a variable, and rows or formats that
// depend on the clock.
import { readFileSync } from 'node:fs';
import { assert, isLispingError, isOptimized, plural, type Recompiled } from '@lisping/core';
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
import { STATE_HINT } from './rules.ts';
import { RETRY_HINT } from './twins.ts';

/** Of each input. */
export const COMPARED_ROWS_MAX = 10_000;
/** The most runs that the comparisons take. */
export const RUNS_MAX = 5;
const ROUNDS_MAX = 2;
const OUTPUT_BYTES_MAX = 32 * 2 ** 20;

/** One way to run the program that must not change its output. */
interface Variant {
  readonly isPlain?: boolean;
  readonly change?: Change;
  /** One instance for all tasks. [default: a fresh one for each] */
  readonly instance?: Recompiled;
}

interface Comparison {
  readonly name: PropertyName;
  readonly labels: readonly [string, string];
  readonly message: string;
  readonly hint: string;
  /** Returns null if there is no outcome to compare. */
  readonly run: () => Promise<Outcome | null>;
}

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
  for (const { name, labels, message, hint, run: runOther } of comparisons) {
    const other = usual && (await runOther());
    isCompared = other !== null;
    const kind = usual && other && compare(usual, other);
    if (!kind) continue;
    const counterexample = { records: [], outputs: outputsOf(kind, labels, [usual, other]) };
    return [name, { status: 'failed', message, hint, counterexample }];
  }
  if (comparisons.at(-1)?.name !== 'optimizer') return null;
  const sample = `the first ${plural(rows, 'row')} of each input`;
  if (!isCompared)
    return ['optimizer', skipped(`Not tested: the program did not finish on ${sample}`)];
  if (usual?.lines.length === 0)
    return ['optimizer', skipped(`Not tested: ${sample} give no output`)];
  return ['optimizer', passed('The optimized plan and the plain one agree on a sample')];
}

function comparisonsOf(
  { check, monitor, instantiate }: Context,
  run: (variant: Variant) => Promise<Outcome | null>,
): Comparison[] {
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
    comparisons.push({
      name: 'state',
      labels: ['with fresh variables for each task', 'with shared variables'],
      message: 'The output depends on variables that several functions or tasks share',
      hint: `${STATE_HINT} To look up the rows of one dataset in another, use join().`,
      // The first run fills the variables, whichever of the functions runs first.
      async run() {
        const instance = instantiate({ auditor: monitor });
        return (await run({ instance })) && (await run({ instance }));
      },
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

/** Returns null if the run fails or runs out of time. A function may well throw on a part of the input. */
async function runOnHead(
  { check, monitor, instantiate }: Context,
  { isPlain, change, instance }: Variant,
  headRows: number,
  budget: Budget,
): Promise<Outcome | null> {
  const compile = (): Recompiled => instance ?? instantiate({ auditor: monitor, isPlain });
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
