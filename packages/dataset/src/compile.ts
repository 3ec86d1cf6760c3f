// Takes the logical plan that the API has built through the other three stages: rules rewrite it, the
// planner cuts it into passes, and each pass becomes a job of operators. The result is a graph of jobs, as
// the driver and the engines run it.
import {
  assert,
  createWarning,
  graph,
  type AnyJob,
  type OperatorRef,
  type Origin,
  type PartitionFilter,
  type PassDefinition,
  type PassLoop,
  type PassOperators,
  type Pipeline,
  type ProgramFacts,
  type ProgramHost,
  type Warning,
} from '@lisping/core';
import { describeNode } from './logical/describe.ts';
import { findIgnoredSorts } from './logical/ignored-sorts.ts';
import { assertNoVariableEscapes } from './logical/loop-variables.ts';
import type { Node, Plan } from './logical/nodes.ts';
import { callsUserCode } from './logical/properties.ts';
import { createJob, type JobOptions } from './operators/job.ts';
import { partitionColumnsOf } from './operators/output.ts';
import { createPartitionFilters } from './partition-filters.ts';
import {
  branchesOf,
  listLoops,
  listPasses,
  sidesOf,
  type Block,
  type Branch,
  type FusedStep,
  type Loop,
  type Pass,
  type Source,
} from './planner/pass.ts';
import { planPasses } from './planner/planner.ts';
import { applyRules } from './rules/index.ts';

/** `declaredInputs` has the names that `read()` was called with, also for datasets that no output uses. */
export function compile(
  plan: Plan,
  host: ProgramHost,
  declaredInputs: readonly string[],
): Pipeline {
  assertNoVariableEscapes(plan);
  const { parametersRead } = host;
  const program = { name: 'dataset', warnings: warningsOf(plan), parametersRead, declaredInputs };
  return new Linker(planPasses(applyRules(plan, host)), host, program).link({ isAudited: false });
}

function warningsOf(plan: Plan): Warning[] {
  const messages = findIgnoredSorts(plan);
  const [first] = messages;
  if (first === undefined) return [];
  return [{ ...createWarning('LISPING_W_SORT_IGNORED', first), count: messages.length }];
}

/** Replaces the references between passes by their indexes. */
class Linker {
  readonly #passes: readonly Pass[];
  readonly #loops: readonly Loop[];
  readonly #host: ProgramHost;
  readonly #program: ProgramFacts;
  readonly #partitionFilters: ReadonlyMap<string, PartitionFilter>;

  constructor(block: Block, host: ProgramHost, program: ProgramFacts) {
    this.#passes = listPasses(block);
    this.#loops = listLoops(block);
    this.#host = host;
    this.#program = program;
    this.#partitionFilters = createPartitionFilters(this.#passes, host);
  }

  link({ isAudited }: Pick<JobOptions, 'isAudited'>): Pipeline {
    const sideFileOf = (side: Pass): string => this.#sideFileOf(side);
    const options = { host: this.#host, sideFileOf, isAudited };
    return graph(this.#passes.map((pass) => this.#define(pass, options)));
  }

  #audited(pass: Pass): AnyJob {
    const job = this.link({ isAudited: true }).jobs[this.#indexOf(pass)];
    assert(job !== undefined, 'each pass has a job');
    return job;
  }

  #define(pass: Pass, options: JobOptions): PassDefinition {
    const { job, mappers } = createJob(pass, options);
    const branches = branchesOf(pass);
    const sides = sidesOf(pass).map(
      (side) => [this.#sideFileOf(side), this.#indexOf(side)] as const,
    );
    return {
      job: { ...job, audited: () => this.#audited(pass), partitionFilters: this.#partitionFilters },
      inputs: mappers.map((mapper, at) => ({
        mapper,
        origin: this.#originOf(branches[at]?.source),
      })),
      sideFiles: Object.fromEntries(sides),
      directory: pass.output?.directory ?? null,
      partitionBy: pass.output ? partitionColumnsOf(pass.output) : undefined,
      loops: this.#loops
        .filter(({ body }) => listPasses(body).at(-1) === pass)
        .map((loop) => this.#describeLoop(loop)),
      operators: this.#describeOperators(pass),
      program: this.#program,
    };
  }

  /** A mapper with its own records needs no input name. */
  #originOf(source: Source | undefined): Origin {
    if (source === undefined) return { input: '' };
    switch (source.kind) {
      case 'input':
        return { input: source.node.kind === 'read' ? source.node.name : '' };
      case 'pass':
        return { pass: this.#indexOf(source.pass) };
      case 'variable': {
        const loop = this.#loops.find(({ node }) => node.variable === source.variable);
        assert(loop !== undefined, 'no variable escapes its loop');
        return { pass: this.#indexOf(loop.initial), carried: this.#indexOf(loop.next) };
      }
    }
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

  #describeOperators(pass: Pass): PassOperators {
    const ofStep = ({ node, side }: FusedStep): OperatorRef => this.#describe(node, side);
    const ofBranch = ({ source, steps }: Branch): OperatorRef[] => [
      ...(source.kind === 'input' ? [this.#describe(source.node, null)] : []),
      ...steps.map(ofStep),
    ];
    return {
      inputs: branchesOf(pass).map(ofBranch),
      reduce:
        pass.kind === 'shuffle'
          ? [this.#describe(pass.shuffle, pass.sample), ...pass.steps.map(ofStep)]
          : [],
      format: pass.output && (pass.output.format.builtIn ?? 'custom'),
    };
  }

  #describe(node: Node, side: Pass | null): OperatorRef {
    return {
      text: describeNode(node),
      site: node.call.site,
      callsUserCode: callsUserCode(node),
      side: side ? this.#indexOf(side) : undefined,
    };
  }

  #sideFileOf(pass: Pass): string {
    return `lisping-pass-${this.#indexOf(pass)}`;
  }

  #indexOf(pass: Pass): number {
    return this.#passes.indexOf(pass);
  }
}
