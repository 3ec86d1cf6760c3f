// Tests the user's functions while one pass (a MapReduce job) of `lisping check` runs. Each task
// gets a fresh evaluation of the job file, whose function calls go through the rules of `rules.ts`.
// When the pass has ended, a sample of its groups is tested by `groups.ts`.
import {
  assert,
  errorAt,
  LispingError,
  mainPassesOf,
  passAt,
  type AnyJob,
  type Auditor,
  type CompiledPass,
  type UserFunction,
} from '@lisping/core';
import type { PassPlan } from '@lisping/runtime/driver';
import type { Budget } from '../budget.ts';
import { hasCustomFold, type PassObserver, type StageShares } from '../engine/engine.ts';
import type { Monitor } from '../engine/monitor.ts';
import type { Finding } from '../properties/invariance.ts';
import { isWanted, type Check } from '../request.ts';
import type { PropertyName } from '../result.ts';
import type { AuditedInstances } from './audited-instances.ts';
import type { RowCounts } from './coverage.ts';
import type { Findings } from './findings.ts';
import { GroupSample } from './groups.ts';
import { FunctionAudit, REPEATED_ROWS, type RuleContext } from './rules.ts';
import type { ShadowInstances } from './shadow-instances.ts';
import { SkewCounter } from './skew.ts';

/** What the passes of an audit share. */
export interface AuditContext {
  readonly check: Check;
  readonly monitor: Monitor;
  readonly shadows: ShadowInstances;
  readonly budget: Budget;
  readonly instances: AuditedInstances;
  /** The functions of the program, by id. */
  readonly functions: readonly UserFunction[];
  readonly findings: Findings;
  readonly rowCounts: RowCounts;
}

/** The fraction of the remaining budget that the test of a custom fold may spend. */
const GROUP_TEST_SHARE = 0.3;

export class PassAudit implements PassObserver {
  readonly skew: SkewCounter = new SkewCounter();
  readonly #context: AuditContext;
  readonly #plan: PassPlan;
  readonly #job: CompiledPass;
  readonly #rules: RuleContext;
  readonly #groups: GroupSample;
  /**
   * The row count of each function, by its id, in the current stage: the map tasks of one input, or
   * the reduce tasks.
   */
  #rows: number[] = [];
  /**
   * The rows that each function got while an attempt of the current stage built its broadcast
   * tables.
   */
  #broadcastRows: number[] = [];

  constructor(context: AuditContext, plan: PassPlan) {
    const { check, monitor, shadows, findings } = context;
    const job = passAt(check.compiled, plan.index);
    this.#context = context;
    this.#plan = plan;
    this.#job = job;
    this.#groups = new GroupSample(job, monitor);
    const fail = (name: PropertyName, finding: Finding): never => {
      findings.add(name, finding, plan.pass);
      throw new LispingError('LISPING_E_NONDETERMINISTIC', finding.message);
    };
    const repeatedRows = check.settings.sample === 'all' ? Infinity : REPEATED_ROWS;
    this.#rules = { monitor, shadows, locate: check.locate, calls: [], repeatedRows, fail };
  }

  async prepare(): Promise<void> {
    const { instances, shadows, functions } = this.#context;
    await instances.prepare();
    await shadows.prepare(functions);
  }

  createJob(): AnyJob {
    const { monitor, instances } = this.#context;
    const auditor: Auditor = {
      watch(id, invocation, call) {
        const audit = audits[id];
        assert(audit !== undefined, 'every function is registered when its program is compiled');
        return audit.watch(invocation, call);
      },
      asUserCode: (site, call) => monitor.asUserCode(site, call),
      outside: (work) => monitor.outside(work),
      onGrouped: (key, row) => this.#groups.add(key, row),
    };
    const instance = instances.takeAudited({ auditor });
    const audits = instance.functions.map((each, id) => new FunctionAudit(id, each, this.#rules));
    const job = passAt(instance, this.#plan.index);
    return this.#withHooks(this.skew.observe(job, monitor.meter), audits);
  }

  /**
   * Adds hooks that count the rows of each function. At the end of the attempt, they also call each
   * function on its first rows again, to detect state.
   */
  #withHooks(job: AnyJob, audits: readonly FunctionAudit[]): AnyJob {
    const { budget } = this.#context;
    const afterSetup = (): void => {
      for (const [id, audit] of audits.entries())
        this.#broadcastRows[id] = Math.max(this.#broadcastRows[id] ?? 0, audit.takeRows());
    };
    const atEnd = (): void => {
      for (const [id, audit] of audits.entries())
        this.#rows[id] = (this.#rows[id] ?? 0) + audit.takeRows();
      if (!budget.isSpent()) for (const audit of audits) audit.replay();
    };
    const withMapHooks = (mapper: Pick<AnyJob, 'mapSetup' | 'mapCleanup'>) => ({
      mapSetup: andThen(mapper.mapSetup, afterSetup),
      mapCleanup: andThen(mapper.mapCleanup, atEnd),
    });
    return {
      ...job,
      ...withMapHooks(job),
      mappers: job.mappers?.map((mapper) => ({ ...mapper, ...withMapHooks(mapper) })),
      reduceSetup: andThen(job.reduceSetup, afterSetup),
      reduceCleanup: andThen(job.reduceCleanup, atEnd),
    };
  }

  endStage({ ofRows, ofBroadcasts }: StageShares): void {
    const { rowCounts } = this.#context;
    for (const [id, rows] of this.#rows.entries())
      if (rows > 0) rowCounts.add(this.#plan.index, id, { rows, share: ofRows });
    for (const [id, rows] of this.#broadcastRows.entries())
      rowCounts.addRepeated(id, { rows, share: ofBroadcasts });
    this.#rows = [];
    this.#broadcastRows = [];
  }

  /**
   * Tests the keys and the custom fold of the pass on the sampled groups. Returns false if the
   * check has failed.
   */
  finish(files: Readonly<Record<string, string>>): boolean {
    const { check, monitor, budget, instances, findings } = this.#context;
    const { calls, repeatedRows } = this.#rules;
    if (calls.some((count) => count > repeatedRows)) findings.hasUnrepeatedRows = true;
    if (this.#groups.isEmpty) return true;
    const { compiled, settings, locate, progress, onLate } = check;
    const plan = this.#plan;
    const pass = plan.mainIndex;
    const testsFold = hasCustomFold(this.#job) && isWanted(settings, 'fold');
    const { links } = this.#job;
    const options = {
      seed: settings.seed,
      taskTimeoutMs: settings.taskTimeoutMs,
      env: settings.run.env,
      job: { ...instances.takeAudited({ auditor: monitor }).groupingOf(plan.index), links },
      later: mainPassesOf(compiled).slice(pass + 1),
      pass,
      reduces: 1,
      parameters: plan.parameters,
      files,
      locate,
      progress,
      onLate,
    };
    if (isWanted(settings, 'key-equality'))
      findings.add('key-equality', this.#groups.testKeys(options), plan.pass);
    if (!testsFold) return true;
    const { mayBeSortedLater, ...finding } = this.#groups.testFold(
      options,
      budget.part(GROUP_TEST_SHARE),
    );
    const shuffle = plan.operators?.reduce[0];
    const where = finding.status !== 'passed' && shuffle && locate(errorAt(shuffle.site));
    const located = { ...(where && { where }), ...finding };
    if (mayBeSortedLater) findings.unorderedFold ??= located;
    else if (finding.warningCode === 'LISPING_W_INTERMEDIATE_ORDER')
      findings.intermediateOrder ??= located;
    else findings.add('fold', located, plan.pass);
    return !findings.hasFailed;
  }
}

function andThen<A extends unknown[]>(
  hook: ((...args: A) => unknown) | null,
  after: () => void,
): (...args: A) => undefined {
  return (...args) => {
    hook?.(...args);
    after();
  };
}
