// Checks a dataset program by auditing a real run of it, which writes no output (ADR 72).
import {
  assert,
  createWarning,
  errorAt,
  LispingError,
  shorten,
  withSite,
  type PassRef,
  type Recompiled,
  type RecompileOptions,
} from '@lisping/core';
import { runPasses, type EndsLoop, type PassPlan, type RunSummary } from '@lisping/driver';
import type { Budget } from '../budget.ts';
import { unpassedVariableWarning, userReads } from '../properties/environment.ts';
import { passed, skipped, type Finding } from '../properties/invariance.ts';
import { errorFinding } from '../properties/runs.ts';
import { sideEffectFinding } from '../properties/side-effects.ts';
import { isWanted, totalBytes, type Check } from '../request.ts';
import type {
  CheckedFunction,
  CheckedPass,
  CheckResult,
  PropertyName,
  PropertyResult,
} from '../result.ts';
import { inconclusiveError, noRecordsError, propertyError, propertyWarnings } from '../verdict.ts';
import { compareRuns, COMPARED_ROWS_MAX, RUNS_MAX } from './comparisons.ts';
import { BudgetedEngine, type TaskFailure } from './engine.ts';
import { Monitor } from './monitor.ts';
import { PassAudit, type AuditContext } from './pass-audit.ts';
import { recordsAt } from './rules.ts';
import { Twins } from './twins.ts';

/** The rest of the budget is for the comparisons. */
const RUN_SHARE = 0.85;
/** A loop ends once less than this share of the run's budget is left, so that later passes have some. */
const AFTER_LOOP_SHARE = 0.2;
const SOURCE_LENGTH_MAX = 60;

const NO_CALLS = skipped('No function was called');

/** The result of each property if nothing else is reported, given that some function was called. */
const PROPERTIES: readonly (readonly [PropertyName, Finding])[] = [
  ['runs', passed('The passes run without an error')],
  ['purity', passed('Functions give one result for a row, and do not modify it')],
  ['retry', passed('No result depends on the clock, random numbers or the locale')],
  ['state', passed('No function keeps state that changes its results')],
  ['environment', passed('No function reads an environment variable that was not passed')],
  ['side-effects', passed('No function writes a file, or opens a socket or process')],
  ['fold', skipped('No row reached an a.fold()')],
  ['key-equality', skipped('No rows were grouped')],
  ['optimizer', skipped('The optimizer is off')],
];

export function auditDataset(check: Check): Promise<CheckResult> {
  return new Audit(check).run();
}

interface AuditedStep {
  readonly plan: PassPlan;
  readonly audit: PassAudit;
}

class Audit {
  readonly #check: Check;
  readonly #context: AuditContext;
  readonly #engine: BudgetedEngine;
  readonly #findings = new Map<PropertyName, PropertyResult>();
  /** The rows of each function, by the index of the pass. */
  readonly #rows = new Map<number, number[]>();
  readonly #skew = new Map<number, PassAudit['skew']>();
  readonly #functions: Recompiled['functions'];
  #current: AuditedStep | undefined;
  /** The pass of the failure that has ended the audit. */
  #failedPass: PassRef | undefined;
  /** The rounds of a loop that was ended early. */
  #rounds: number | undefined;

  constructor(check: Check) {
    const [first] = check.jobs;
    const monitor = new Monitor(check.budget.meter, check.settings);
    const instantiate = (options: RecompileOptions): Recompiled => {
      const { recompile } =
        monitor.as(monitor.usesOfLoad, () => first?.instantiate?.() ?? first) ?? {};
      assert(recompile !== undefined, 'the program is a dataset');
      return recompile(options);
    };
    const budget = check.budget.part(RUN_SHARE);
    this.#check = check;
    this.#functions = first?.recompile?.({ auditor: monitor }).functions ?? [];
    this.#context = {
      check,
      monitor,
      budget,
      instantiate,
      twins: new Twins(check, monitor, () => instantiate({ auditor: monitor })),
      report: (name, finding, plan) => this.#report(name, finding, plan.pass),
    };
    this.#engine = new BudgetedEngine(check, {
      monitor,
      budget,
      observe: (plan) => this.#observe(plan),
    });
  }

  async run(): Promise<CheckResult> {
    const { program, request, settings, locate } = this.#check;
    const { monitor, budget } = this.#context;
    const endsLoop: EndsLoop = (after) => this.#endsLoop(after, budget);
    const { summary, outputs } = await runPasses(program, { ...request, endsLoop }, this.#engine);
    this.#countRows();
    this.#reportErrors();
    const [read] = userReads(monitor.variablesRead, locate);
    if (read !== undefined && isWanted(settings, 'environment'))
      this.#report('environment', unpassedVariableWarning(read), undefined);
    const isComplete = outputs !== null && this.#failed() === undefined;
    if (isComplete && this.#inputRows().every((rows) => rows === 0))
      throw noRecordsError(summary.job, { hasSource: false });
    if (isComplete) await this.#compare();
    return this.#resultOf(summary, isComplete);
  }

  #observe(plan: PassPlan): PassAudit {
    this.#countRows();
    const audit = new PassAudit(this.#context, plan);
    this.#current = { plan, audit };
    if (!this.#skew.has(plan.index)) this.#skew.set(plan.index, audit.skew);
    return audit;
  }

  /** Adds up the rounds of a pass. */
  #countRows(): void {
    if (this.#current === undefined) return;
    const { plan, audit } = this.#current;
    const before = this.#rows.get(plan.index) ?? [];
    this.#rows.set(
      plan.index,
      this.#functions.map((_, id) => (before[id] ?? 0) + audit.rowsOf(id)),
    );
    this.#current = undefined;
  }

  /** On a part of its input, a loop need not converge. */
  #endsLoop({ round, isLast }: Parameters<EndsLoop>[0], budget: Budget): boolean {
    if (isLast) return this.#engine.isPartial;
    budget.meter.read();
    if (budget.left >= AFTER_LOOP_SHARE * (budget.spent + budget.left)) return false;
    this.#engine.isPartial = true;
    this.#rounds = round;
    return true;
  }

  /** Keeps the worst result of each property, and of equal ones the first. */
  #report(name: PropertyName, finding: Finding, pass: PassRef | undefined): void {
    const rank = (status: Finding['status']): number =>
      ['skipped', 'passed', 'warning', 'failed'].indexOf(status);
    const known = this.#findings.get(name);
    if (known !== undefined && rank(known.status) >= rank(finding.status)) return;
    this.#findings.set(name, { ...finding, name, pass: pass?.index ?? 0 });
    if (finding.status === 'failed') this.#failedPass ??= pass;
  }

  #failed(): PropertyResult | undefined {
    return [...this.#findings.values()].find(({ status }) => status === 'failed');
  }

  /** A blocked call or a broken rule ends its task with an error, which then says nothing more. */
  #reportErrors(): void {
    const { monitor } = this.#context;
    const { failure } = this.#engine;
    if (monitor.sideEffect !== undefined) {
      const { effect, record } = monitor.sideEffect;
      const counterexample = { records: recordsAt(record), outputs: [] };
      this.#findings.clear();
      this.#report(
        'side-effects',
        { ...sideEffectFinding(effect, this.#check.locate), counterexample },
        failure?.pass,
      );
    } else if (failure !== undefined && this.#failed() === undefined) {
      this.#report('runs', this.#findingOf(failure), failure.pass);
      this.#failedPass = failure.pass;
    }
  }

  #findingOf({ error, isCertain }: TaskFailure): Finding {
    const { locate, watchers } = this.#check;
    const site = this.#context.monitor.running?.site;
    const isStuck = error.code === 'LISPING_E_TASK_STUCK';
    const atFunction = isStuck && site ? withSite(error, site) : error;
    const located = watchers.explainUnbundled(
      atFunction.with({ where: locate(atFunction) }),
      locate,
    );
    // Outside a function, the cause of a timeout may be a slow disk.
    const mayBeIncomplete = !isCertain || (isStuck && !site);
    return errorFinding(located, recordsAt(error.record), { mayBeIncomplete });
  }

  #inputRows(): number[] {
    return [...this.#engine.inputs.values()].map(({ rows }) => rows);
  }

  async #compare(): Promise<void> {
    const { budget } = this.#check;
    const spent = Math.max(1, this.#context.budget.spent);
    const affordable = (Math.max(...this.#inputRows()) * budget.left) / (RUNS_MAX * spent);
    const rows = Math.max(1, Math.floor(Math.min(COMPARED_ROWS_MAX, affordable)));
    const found = await compareRuns(this.#context, rows, budget);
    if (found !== null) this.#report(...found, undefined);
  }

  #resultOf(summary: RunSummary, isComplete: boolean): CheckResult {
    const functions = this.#checkedFunctions();
    const properties = this.#properties(isComplete, functions);
    const unreached = isComplete ? functions.filter(({ rows }) => rows === 0) : [];
    const isWhole = isComplete && !this.#engine.isPartial;
    const error = this.#errorOf(isWhole ? [] : unreached);
    const passes = this.#checkedPasses(summary);
    const failed = this.#failed();
    return {
      job: summary.job,
      hasRows: true,
      seed: this.#check.settings.seed,
      verdict: error === undefined ? 'passed' : failed ? 'failed' : 'inconclusive',
      sample: this.#sample(isWhole),
      passes,
      functions,
      properties,
      skew: passes.flatMap(
        ({ index, recordsIn }) => this.#skew.get(index)?.skewOf(index, recordsIn) ?? [],
      ),
      warnings: [
        ...summary.warnings,
        ...propertyWarnings(properties),
        ...(isWhole ? unreached : []).map((each) =>
          createWarning(
            'LISPING_W_UNTESTED_FUNCTION',
            `No row reached ${describeFunction(each)}, so it was not tested`,
          ),
        ),
      ],
      ...(error && { error: error.toJSON() }),
    };
  }

  /** An audit that has ended early can vouch for no property. The one that has ended it comes last. */
  #properties(isComplete: boolean, functions: readonly CheckedFunction[]): PropertyResult[] {
    if (!isComplete) {
      const found = [...this.#findings.values()].filter(
        ({ status }) => status === 'warning' || status === 'failed',
      );
      return found.toSorted((a, b) => Number(a.name === 'runs') - Number(b.name === 'runs'));
    }
    const hasCalls = functions.some(({ rows }) => rows > 0);
    return PROPERTIES.filter(
      ([name]) => name === 'runs' || isWanted(this.#check.settings, name),
    ).map(([name, usual]) => {
      const isVacuous = !hasCalls && usual.status === 'passed' && name !== 'runs';
      return this.#findings.get(name) ?? { ...(isVacuous ? NO_CALLS : usual), name, pass: 0 };
    });
  }

  #errorOf(untested: readonly CheckedFunction[]): LispingError | undefined {
    const [failed, stopped] = [this.#failed(), this.#findings.get('runs')];
    if (failed !== undefined) return propertyError(failed).with({ pass: this.#failedPass });
    if (stopped !== undefined) return inconclusiveError(stopped).with({ pass: this.#failedPass });
    if (untested.length === 0) return undefined;
    const message = `No row reached ${untested.map(describeFunction).join(' or ')} in the part of the input that was read`;
    return new LispingError('LISPING_E_INCONCLUSIVE', message, { where: untested[0]?.where });
  }

  #sample(isWhole: boolean): CheckResult['sample'] {
    const { inputs } = this.#check.request;
    const inputBytes = totalBytes(inputs);
    let [records, bytes] = [0, 0];
    for (const [name, { rows, share }] of this.#engine.inputs) {
      records += rows;
      bytes += share * totalBytes({ files: new Map([[name, inputs.files.get(name) ?? []]]) });
    }
    const share = inputBytes === 0 ? Number(isWhole) : bytes / inputBytes;
    const rounds = this.#rounds;
    return {
      records,
      bytes: Math.round(bytes),
      inputBytes,
      share,
      isWhole,
      ...(rounds && { rounds }),
    };
  }

  /** Several passes may run a function on the same rows, as a trial and its join do. */
  #checkedFunctions(): CheckedFunction[] {
    const all = this.#functions.map(({ method, site, source, unit }, id): CheckedFunction => {
      const where = this.#check.locate(errorAt(site));
      const rows = Math.max(0, ...[...this.#rows.values()].map((counts) => counts[id] ?? 0));
      const text = shorten(source.replaceAll(/\s+/g, ' '), SOURCE_LENGTH_MAX);
      return { name: method, source: text, ...(where && { where }), rows, unit };
    });
    return all.toSorted(({ where: a }, { where: b }) =>
      a && b && a.file === b.file ? a.line - b.line || a.column - b.column : 0,
    );
  }

  #checkedPasses({ passes }: RunSummary): CheckedPass[] {
    const checked = new Map<number, CheckedPass>();
    for (const { index, name, counters, trial, isFinalShuffle } of passes) {
      const { facts, operators } = this.#check.program.passes[index] ?? {};
      if (trial || isFinalShuffle || facts?.isSample || checked.get(index)?.recordsIn) continue;
      const operator = operators?.reduce[0] ?? operators?.inputs[0]?.at(-1);
      const where = operator && this.#check.locate(errorAt(operator.site));
      const recordsIn = counters['lisping.map_input_records'] ?? 0;
      const recordsOut =
        counters['lisping.reduce_output_records'] ?? counters['lisping.map_output_records'] ?? 0;
      checked.set(index, { index, name, ...(where && { where }), recordsIn, recordsOut });
    }
    return [...checked.values()];
  }
}

function describeFunction({ name, where }: CheckedFunction): string {
  return `the function of ${name}()${where ? ` at ${where.file}:${where.line}` : ''}`;
}
