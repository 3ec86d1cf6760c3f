// Compiles the logical plan that the API has built: rules rewrite the plan, the planner cuts it
// into passes, and each pass becomes a job of operators. The result is the program that the driver
// and the engines run.
//
// For example, `read(…).filter(f).groupBy('shop').aggregate(…)` becomes one main pass, whose map
// tasks read and filter, and whose reduce tasks finish the aggregates. A program also has auxiliary
// passes, which run only if the driver chooses them. One is a join's trial, which stores and
// measures one side to see whether it can be broadcast.
import {
  doesMainWork,
  linkPass,
  linkPasses,
  type CompiledPass,
  type AuditedProgram,
  type CountedBroadcast,
  type DatasetProgram,
  type FinalShuffle,
  assert,
  type AdaptiveJoin,
  type AnyJob,
  type InputAlternative,
  type JoinRef,
  type OperatorRef,
  type Origin,
  type PassDefinition,
  type PassDestination,
  type PassLoop,
  type PassOperators,
  type PassRole,
  type ProgramFacts,
  type ProgramHost,
  type ProgramOperator,
  type RecompileOptions,
  type RowCodec,
} from '@lisping/core';
import { createRowCodec } from '@lisping/core/formats';
import {
  analysisOf,
  readFindings,
  writeFindings,
  type Analysis,
  type Findings,
} from './analysis.ts';
import type { MethodCall } from './logical/call.ts';
import { listCarriedInputs } from './logical/carried-inputs.ts';
import { mergeWarnings } from './warnings/merge-warnings.ts';
import { identityWarningsOf } from './warnings/identity-comparisons.ts';
import { listOperators } from './logical/program-operators.ts';
import { describeNode, nameOfJoin } from './logical/describe.ts';
import { sortWarningsOf } from './warnings/ignored-sorts.ts';
import { keyWarningsOf } from './warnings/key-comparisons.ts';
import { assertNoVariableEscapes } from './logical/loop-variables.ts';
import { listChangeColumns } from './logical/merge-changes.ts';
import { columnWarningsOf } from './warnings/missing-columns.ts';
import type { Node, Plan, VariableNode } from './logical/nodes.ts';
import { listOptionalInputs } from './logical/optional-inputs.ts';
import { groupsOf, isOneToOne } from './logical/properties.ts';
import { timeWarningsOf } from './warnings/time-comparisons.ts';
import { nodesOf } from './logical/traverse.ts';
import { updateFactsOf } from './logical/update-path.ts';
import {
  findWrittenColumns,
  withWrittenColumns,
  type WrittenColumns,
} from './logical/written-columns.ts';
import { FunctionRegistry } from './operators/function-registry.ts';
import { buildSideOf } from './operators/joins/matching.ts';
import { createJob, type JobOptions } from './operators/job.ts';
import { partitionColumnsOf } from './operators/output.ts';
import { createPartitionFilters } from './partition-filters.ts';
import {
  auxiliaryPassesOf,
  branchesOf,
  branchReading,
  firstReadsOf,
  isDefault,
  visibleSteps,
  listLoops,
  listPasses,
  sidesOf,
  type AuxiliaryPass,
  type Block,
  type Branch,
  type FusedStep,
  type Loop,
  type Pass,
  type Source,
} from './planner/pass.ts';
import { planPasses } from './planner/planner.ts';
import { applyRules } from './rules/index.ts';

/** The facts that follow from the declarations of the job file, and not from the plan. */
type Declared = Pick<ProgramFacts, 'declaredInputs' | 'declaredSideFiles' | 'warnings'>;

export function compile(written: Plan, host: ProgramHost, declared: Declared): DatasetProgram {
  assertNoVariableEscapes(written);
  const { plan, writtenColumns, findings } = completePlan(written, host);
  const prepare = (given: ProgramHost, replayed?: Findings) => {
    const physical = createPhysicalPlan(plan, given, replayed);
    const linker = new Linker(physical, given);
    // This comes first, since the tasks must verify what the analysis finds for it.
    const partitionFilters = createPartitionFilters(linker.passes, given);
    const facts: ProgramFacts = {
      ...listFacts(plan, physical, given, declared),
      analysis: writeFindings({ writtenColumns, recording: physical.analysis?.recording }),
    };
    return { linker, facts, partitionFilters };
  };
  const usual = prepare(host, findings);
  const link = (
    { linker, ...rest }: typeof usual,
    registry?: FunctionRegistry,
  ): DatasetProgram => ({
    kind: 'dataset',
    ...rest,
    passes: linker.linkAll(registry),
    recompile,
  });
  const recompile = ({ auditor, isPlain }: RecompileOptions): AuditedProgram => {
    const chosen = isPlain ? prepare({ ...host, analyzer: undefined }) : usual;
    const registry = new FunctionRegistry(auditor);
    const groupingOf = (pass: number): AnyJob => chosen.linker.groupingOf(pass);
    return { ...link(chosen, registry), functions: registry.functions, groupingOf };
  };
  return link(usual);
}

/** Compiles one pass of a plan that `compile` has accepted, without the facts about the program. */
export function compileOnePass(written: Plan, host: ProgramHost, index: number): CompiledPass {
  const { plan, findings } = completePlan(written, host);
  return new Linker(createPhysicalPlan(plan, host, findings), host).linkOne(index);
}

/** Completes the outputs that name no columns. In a task, the client's `findings` have them. */
function completePlan(
  written: Plan,
  host: ProgramHost,
): { plan: Plan; writtenColumns: WrittenColumns; findings: Findings | undefined } {
  const findings = readFindings(host);
  const writtenColumns = findings?.writtenColumns ?? findWrittenColumns(written, host.analyzer);
  return { plan: withWrittenColumns(written, writtenColumns), writtenColumns, findings };
}

/** The passes of a program, and what they need from the plan as the API has built it. */
interface PhysicalPlan {
  readonly block: Block;
  /** Null if the optimizer is off. */
  readonly analysis: Analysis | null;
  readonly codec: RowCodec;
  readonly operators: ReadonlyMap<MethodCall, ProgramOperator>;
}

function createPhysicalPlan(
  plan: Plan,
  host: ProgramHost,
  findings: Findings | undefined,
): PhysicalPlan {
  const analysis = analysisOf(plan, host, findings);
  const { analyzer, parameter, isPreview, searchedInput, updatedInput = searchedInput } = host;
  const context = {
    analysis: analysis ?? undefined,
    analyzer,
    parameter,
    isPreview,
    searchedInput,
    updatedInput,
  };
  return {
    block: planPasses(applyRules(plan, context)),
    analysis,
    codec: createRowCodec(columnsOf(plan)),
    operators: listOperators(plan),
  };
}

function listFacts(
  plan: Plan,
  { block, analysis, operators }: PhysicalPlan,
  host: ProgramHost,
  declared: Declared,
): Omit<ProgramFacts, 'analysis'> {
  return {
    name: host.name ?? 'dataset',
    parametersRead: host.parametersRead,
    ...declared,
    warnings: [
      ...declared.warnings,
      ...mergeWarnings(sortWarningsOf(plan)),
      ...columnWarningsOf(plan, host),
      ...mergeWarnings(timeWarningsOf(plan, host)),
      ...mergeWarnings(keyWarningsOf(plan, host.analyzer)),
      ...mergeWarnings(identityWarningsOf(plan, host)),
    ],
    hasExpectations: nodesOf(plan).some(isExpectation),
    ...(analysis !== null && { isOptimized: true }),
    ...(analysis?.mayShareInstance === true && { mayShareInstance: true }),
    changeColumns: listChangeColumns(plan, host.analyzer),
    updates: updateFactsOf(plan),
    carried: listCarriedInputs(plan),
    optionalInputs: listOptionalInputs(plan),
    joins: joinsOf(listPasses(block)),
    operators: withRejectionLimits(operators, listPasses(block)),
  };
}

/** Lists the operators. One whose verdict the driver may skip gets a `rejectionLimit`. */
function withRejectionLimits(
  operators: PhysicalPlan['operators'],
  passes: readonly Pass[],
): ProgramOperator[] {
  const limits = new Map<MethodCall, ProgramOperator['rejectionLimit']>();
  for (const [verdictPass, { rejectionLimit: limit }] of passes.entries())
    if (limit !== undefined) limits.set(limit.call, { fraction: limit.fraction, verdictPass });
  return [...operators].map(([call, operator]) => ({
    ...operator,
    ...(limits.has(call) && { rejectionLimit: limits.get(call) }),
  }));
}

/**
 * Lists the columns of all input schemas, for the row codec. `plan` must be the plan before any
 * rule, so that the encoding of rows does not depend on the rules.
 */
function columnsOf(plan: Plan): string[] {
  const reads = nodesOf(plan).filter((node) => node.kind === 'read');
  return [...new Set(reads.flatMap(({ format }) => format.table?.prunable ?? []))];
}

/**
 * Returns true for an expectation, and for a lookup or a merge, which expect a number of matches.
 */
function isExpectation(node: Node): boolean {
  return (
    node.kind === 'expect' ||
    node.kind === 'attach' ||
    (node.kind === 'join' && node.type === 'merge')
  );
}

/** Lists each join once, with the first pass in which it runs by default. */
function joinsOf(passes: readonly Pass[]): JoinRef[] {
  const joins = new Map<Node['call'], JoinRef>();
  for (const [index, pass] of passes.entries()) {
    const inMap = branchesOf(pass)
      .filter(isDefault)
      .flatMap(({ steps }) => steps.map(({ node }) => node));
    const inReduce =
      pass.kind === 'shuffle' ? [pass.shuffle, ...pass.steps.map(({ node }) => node)] : [];
    for (const node of [...inMap, ...inReduce]) {
      if ((node.kind !== 'join' && node.kind !== 'broadcastJoin') || joins.has(node.call)) continue;
      const strategy = node.kind === 'join' ? node.strategy : 'broadcast';
      joins.set(node.call, { name: nameOfJoin(node), pass: index, strategy });
    }
  }
  return [...joins.values()];
}

/**
 * Returns the trial of a join if the driver can skip it for a side whose rows an earlier pass has
 * already stored. A join that leads to an output (`fixed`) must give the same order on every host.
 * It always runs a trial that also sorts the rows.
 */
function skippableTrialOf(pass: Pass): Pass[] {
  return pass.kind === 'shuffle' && pass.join?.fixed === null ? [pass.join.trial] : [];
}

/**
 * Turns the physical plan into compiled passes: creates each pass's job, and refers to passes by
 * index.
 */
class Linker {
  readonly passes: readonly Pass[];
  readonly #indexes: ReadonlyMap<Pass, number>;
  /** The index of the first pass with each shuffle. */
  readonly #shuffleIndexes = new Map<Node, number>();
  /** The loops that end with each pass, inner loops first. */
  readonly #endingLoops: ReadonlyMap<Pass | undefined, readonly Loop[]>;
  readonly #loops: ReadonlyMap<VariableNode, Loop>;
  readonly #auxiliary: ReadonlyMap<Pass, AuxiliaryPass>;
  /**
   * Thousands of branches may run one node. They share its description, so that a message to
   * another thread has only one copy of its stack trace.
   */
  readonly #described = new Map<Node, OperatorRef>();
  readonly #host: ProgramHost;
  readonly #analysis: Analysis | null;
  readonly #codec: RowCodec;
  readonly #operatorCalls: readonly MethodCall[];
  readonly #operatorIndexes: ReadonlyMap<MethodCall, number>;

  constructor({ block, analysis, codec, operators }: PhysicalPlan, host: ProgramHost) {
    const main = listPasses(block);
    this.#auxiliary = new Map(main.flatMap(auxiliaryPassesOf).map((each) => [each.pass, each]));
    this.passes = [...main, ...this.#auxiliary.keys()];
    this.#indexes = new Map(this.passes.map((pass, index) => [pass, index]));
    for (const [index, pass] of this.passes.entries()) {
      if (pass.kind === 'shuffle') this.#shuffleIndexes.getOrInsert(pass.shuffle, index);
    }
    this.#loops = new Map(listLoops(block).map((loop) => [loop.node.variable, loop]));
    this.#endingLoops = Map.groupBy(this.#loops.values(), ({ body }) => listPasses(body).at(-1));
    this.#host = host;
    this.#analysis = analysis;
    this.#codec = codec;
    this.#operatorCalls = [...operators.keys()];
    this.#operatorIndexes = new Map(this.#operatorCalls.map((call, index) => [call, index]));
  }

  /**
   * Links every pass. For `lisping check`, the jobs register the user's functions in `registry`, to
   * be watched.
   */
  linkAll(registry?: FunctionRegistry): CompiledPass[] {
    const options = this.#jobOptions(registry);
    return linkPasses(this.passes.map((pass) => this.#define(pass, options)));
  }

  linkOne(index: number): CompiledPass {
    const pass = this.passes[index];
    assert(pass !== undefined, 'every instance of a program has the same passes');
    return linkPass(this.#define(pass, this.#jobOptions(undefined)), index);
  }

  /**
   * Returns the job of a shuffle pass without its map-side steps. Implements
   * `AuditedProgram.groupingOf`.
   */
  groupingOf(index: number): AnyJob {
    const pass = this.passes[index];
    assert(pass?.kind === 'shuffle', 'a pass that groups rows has a shuffle');
    const alone = { ...pass, inputs: [[branchReading(pass)]] };
    return createJob(alone, this.#jobOptions(undefined)).job;
  }

  #jobOptions(registry: JobOptions['registry']): JobOptions {
    const sideFileOf = (side: Pass): string => this.#sideFileOf(side);
    const measured = this.#findMeasured();
    const isMeasured = (pass: Pass): boolean =>
      doesMainWork({ role: this.#roleOf(pass) }) && measured.has(this.#mainIndexOf(pass));
    const firstReads = firstReadsOf(this.passes);
    const isCounted = (source: Source): boolean =>
      source.kind === 'input' && !source.isRepeated && firstReads.has(source.node);
    return {
      host: this.#host,
      codec: this.#codec,
      isOptimized: this.#analysis !== null,
      findOtherConstant: this.#analysis?.findOtherConstant,
      sideFileOf,
      isMeasured,
      isCounted,
      operatorCalls: this.#operatorCalls,
      operatorIndexes: this.#operatorIndexes,
      registry,
    };
  }

  /**
   * Returns the indexes of the passes that must report the in-memory size of their output. That
   * output is a side of an adaptive join with no step in between, so the driver may broadcast it
   * without a trial.
   */
  #findMeasured(): ReadonlySet<number | undefined> {
    const copied = this.passes
      .flatMap(skippableTrialOf)
      .flatMap(branchesOf)
      .filter(({ steps }) => visibleSteps(steps).length === 0)
      .map(({ source }) => this.#originOf(source));
    return new Set(
      copied.flatMap((origin) => (origin.pass === undefined ? [] : [origin.pass, origin.carried])),
    );
  }

  #define(pass: Pass, options: JobOptions): PassDefinition {
    const { job, mappers, counted, chains } = createJob(pass, options);
    const branches = branchesOf(pass);
    const sides = [...new Set(sidesOf(pass))].map(
      (side) => [this.#sideFileOf(side), this.#indexOf(side)] as const,
    );
    return {
      job,
      role: this.#roleOf(pass),
      mainIndex: this.#mainIndexOf(pass),
      inputs: mappers.map((mapper, at) => ({
        mapper,
        origin: this.#originOf(branches[at]?.source),
      })),
      alternatives: branches.map((branch) => this.#describeAlternative(branch)),
      join: this.#describeJoin(pass),
      finalShuffle: pass.finalShuffle && this.#describeFinalShuffle(pass.finalShuffle),
      sample: pass.kind === 'shuffle' && pass.sample ? this.#indexOf(pass.sample) : undefined,
      sideFiles: Object.fromEntries(sides),
      destination: destinationOf(pass),
      partitionBy: pass.output ? partitionColumnsOf(pass.output) : undefined,
      loops: (this.#endingLoops.get(pass) ?? []).map((loop) => this.#describeLoop(loop)),
      operators: {
        ...this.#describeOperators(pass),
        counted: counted.map((call) => this.#operatorIndexes.get(call) ?? -1),
        chains,
        broadcasts: this.#describeBroadcasts(pass),
      },
    };
  }

  /**
   * Returns where a mapper gets its input. The name is empty for a mapper that has its own records,
   * as in `fromRows`.
   */
  #originOf(source: Source | undefined): Origin {
    if (source === undefined) return { input: '' };
    switch (source.kind) {
      case 'input':
        if (source.node.kind !== 'read') return { input: '' };
        return {
          input: source.node.name,
          ...(source.node.update === 'rewrite' && { onlyChanged: true }),
        };
      case 'pass':
        return { pass: this.#indexOf(source.pass) };
      case 'variable': {
        const loop = this.#loops.get(source.variable);
        assert(loop !== undefined, 'no variable escapes its loop');
        return { pass: this.#indexOf(loop.initial), carried: this.#indexOf(loop.next) };
      }
    }
  }

  #describeAlternative({ steps, choices }: Branch): InputAlternative {
    const passOf = (join: Node): number => this.#shuffleIndexes.get(join) ?? -1;
    const nodes = visibleSteps(steps).map(({ node }) => node);
    const effect = nodes.every(isOneToOne) ? 'one-to-one' : 'any';
    return {
      choices: choices.map(({ join, loaded }) => ({ join: passOf(join), loaded })),
      steps: nodes.length === 0 ? 'none' : effect,
    };
  }

  #describeJoin(pass: Pass): AdaptiveJoin | undefined {
    if (pass.kind === 'map-only' || pass.join === null) return undefined;
    const { trial, merge, filter, fixed, standIn, orderingStandIn } = pass.join;
    return {
      ...pass.join,
      trial: this.#indexOf(trial),
      merge: this.#indexOf(merge),
      filter: this.#indexOf(filter),
      fixed: fixed && { ...fixed, exactTrial: this.#indexOf(fixed.exactTrial) },
      standIn: standIn && this.#indexOf(standIn),
      orderingStandIn: orderingStandIn && this.#indexOf(orderingStandIn),
    };
  }

  #describeFinalShuffle({ store, write }: FinalShuffle<Pass>): FinalShuffle {
    return { store: store && this.#indexOf(store), write: this.#indexOf(write) };
  }

  #describeLoop({ node, body, next, changes }: Loop): PassLoop {
    return {
      first: Math.min(...listPasses(body).map((pass) => this.#indexOf(pass))),
      next: this.#indexOf(next),
      changes: changes && this.#indexOf(changes),
      rounds: node.rounds,
      site: node.call.site,
    };
  }

  #describeBroadcasts(pass: Pass): CountedBroadcast[] {
    const ofSteps = (steps: readonly FusedStep[], input: number | null): CountedBroadcast[] =>
      steps.flatMap(({ node, isRepeated, side }) => {
        if (node.kind !== 'broadcastJoin' || isRepeated || side === null) return [];
        const operator = this.#operatorIndexes.get(node.call) ?? -1;
        return { operator, input, side: buildSideOf(node), pass: this.#indexOf(side) };
      });
    return [
      ...branchesOf(pass).flatMap(({ steps }, input) => ofSteps(steps, input)),
      ...(pass.kind === 'shuffle' ? ofSteps(pass.steps, null) : []),
    ];
  }

  #describeOperators(pass: Pass): Omit<PassOperators, 'counted' | 'chains' | 'broadcasts'> {
    const ofStep = ({ node, side }: FusedStep): OperatorRef => this.#describe(node, side);
    const ofShuffle = (node: Node): OperatorRef => ({
      ...this.#describe(node, null),
      ...(pass.rejectionLimit && {
        text: 'verdict, skipped if an earlier pass has counted few enough',
      }),
    });
    const ofBranch = ({ source, steps }: Branch): OperatorRef[] => [
      ...(source.kind === 'input' ? [this.#describe(source.node, null)] : []),
      ...visibleSteps(steps).map(ofStep),
    ];
    return {
      inputs: branchesOf(pass).map((branch) => (isDefault(branch) ? ofBranch(branch) : [])),
      reduce:
        pass.kind === 'shuffle'
          ? [ofShuffle(pass.shuffle), ...visibleSteps(pass.steps).map(ofStep)]
          : [],
      groupsByKey: pass.kind === 'shuffle' && groupsOf(pass.shuffle) !== null,
      format: pass.output && (pass.output.format.builtIn ?? 'custom'),
    };
  }

  #describe(node: Node, side: Pass | null): OperatorRef {
    const operator = this.#described.getOrInsertComputed(node, () => describeOperator(node));
    return side ? { ...operator, side: this.#indexOf(side) } : operator;
  }

  #sideFileOf(pass: Pass): string {
    return `lisping-pass-${this.#indexOf(pass)}`;
  }

  #roleOf(pass: Pass): PassRole {
    return this.#auxiliary.get(pass)?.role ?? 'main';
  }

  #mainIndexOf(pass: Pass): number {
    return this.#indexOf(this.#auxiliary.get(pass)?.main ?? pass);
  }

  #indexOf(pass: Pass): number {
    return this.#indexes.get(pass) ?? -1;
  }
}

function describeOperator(node: Node): OperatorRef {
  const cause = node.kind === 'read' ? node.needsAllColumns : undefined;
  return {
    text: describeNode(node),
    site: node.call.site,
    side: undefined,
    needsAllColumns: cause && {
      text: cause.kind === 'write' ? 'the output' : `${cause.call.method}()`,
      site: cause.call.site,
    },
  };
}

function destinationOf({ output, isSearch }: Pass): PassDestination {
  if (output) return { kind: 'output', directory: output.directory };
  return { kind: isSearch ? 'search' : 'intermediate' };
}
