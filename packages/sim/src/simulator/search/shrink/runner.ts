/**
 * Runs the candidates for shrinking a failure of a MapReduce job, and charges their cost to the
 * budget.
 */
import { isLispingError } from '@lisping/core';
import { suppressSideEffects } from '@lisping/runtime/host/instruments';
import { type KeyGroup, recordsByKey } from '../../oracle/oracle.ts';
import { splitsOf } from '../../workload/job-workload.ts';
import { Simulation } from '../../run/simulate.ts';
import type { CheckedSchedule } from '../../run/verdict.ts';
import type { SimulationOptions } from '../../run/options.ts';
import { InputPieces } from './input-pieces.ts';
import type { ShrinkCase } from './shrink-case.ts';
import { matchesFailure, type FailureSignature } from './failure-signature.ts';
import { validFault } from '../../cluster/faults/parse.ts';
import { BudgetedRunner } from '../../faults/shrink/budgeted-runner.ts';
import type { Validator } from '../../faults/shrink/simpler-faults.ts';
import type { Fault } from '../../cluster/faults/fault.ts';

/** The setup cost of a run and of each replica, in events. */
const RUN_COST = 1_000;
const REPLICA_COST = 20;
/** The cost of preparing a new input, which the oracle reads several times. */
const WORKLOAD_COST = 4_000;
const BYTE_COST = 1;

export interface ShrinkRunnerOptions {
  /** The base options, which each candidate partly overrides. */
  readonly options: SimulationOptions;
  readonly failure: FailureSignature;
  /** In events. */
  readonly budget: number;
  /** Clears the task memo before every run, for jobs whose tasks are nondeterministic. */
  readonly clearMemo: boolean;
  /** Called after every run. Return `false` to stop. */
  readonly onRun: (runner: ShrinkRunner) => boolean;
}

export class ShrinkRunner extends BudgetedRunner<ShrinkCase> {
  runs = 0;
  private readonly config: ShrinkRunnerOptions;
  private latest: { readonly testCase: ShrinkCase; readonly simulation: Simulation } | null = null;

  constructor(first: ShrinkCase, config: ShrinkRunnerOptions) {
    super(first, config.budget);
    this.config = config;
  }

  readonly valid: Validator<Fault> = (fields) => validFault(fields, this.best.replicas);

  fails(candidate: ShrinkCase): boolean {
    try {
      return matchesFailure(this.run(candidate), this.config.failure);
    } catch (error) {
      // A job's own format may need a record that was removed, and a binary file may need its end.
      const code = isLispingError(error) ? error.code : undefined;
      if (code === 'LISPING_E_RECORD' || code === 'LISPING_E_INPUT_READ') return false;
      throw error;
    }
  }

  run(candidate: ShrinkCase): CheckedSchedule {
    const { clearMemo, onRun } = this.config;
    const simulation = this.simulationFor(candidate);
    if (clearMemo) simulation.clearMemo();
    const result = simulation.runTrial(candidate);
    this.runs++;
    this.spent += RUN_COST + REPLICA_COST * candidate.replicas + result.outcome.events;
    if (!onRun(this)) this.stopped = true;
    return result;
  }

  /** Divides the input of the best case into the pieces that can be removed. */
  inputPieces(): InputPieces {
    const { job, parameters } = this.config.options;
    return new InputPieces(job, this.best.inputs, parameters);
  }

  /** Groups the records of the best case by the keys that they emit. */
  recordsByKey(): readonly KeyGroup[] {
    const { job, parameters, files } = this.config.options;
    const { inputs, reduces, splitBytes } = this.best;
    const splits = splitsOf(job, inputs, splitBytes);
    return suppressSideEffects(() =>
      recordsByKey({ job, inputs, splits, reduces, parameters, files }),
    );
  }

  /** Reuses the previous simulation if possible: consecutive cases mostly differ only in faults. */
  private simulationFor(candidate: ShrinkCase): Simulation {
    const { latest } = this;
    const { seed, replicas, reduces, splitBytes, inputs } = candidate;
    const sibling =
      latest !== null && sameWorkload(latest.testCase, candidate) ? latest.simulation : null;
    if (sibling !== null && latest?.testCase.replicas === replicas) return sibling;
    if (sibling === null) {
      const bytes = inputs.reduce((sum, input) => sum + input.bytes.length, 0);
      this.spent += WORKLOAD_COST + BYTE_COST * bytes;
    }
    const { options } = this.config;
    const simulation = new Simulation(
      // The faults are explicit, so the makespan need not be measured.
      { ...options, seed, replicas, reduces, splitBytes, inputs, splits: undefined, makespan: 0 },
      sibling,
    );
    this.latest = { testCase: candidate, simulation };
    return simulation;
  }
}

function sameWorkload(a: ShrinkCase, b: ShrinkCase): boolean {
  return a.inputs === b.inputs && a.reduces === b.reduces && a.splitBytes === b.splitBytes;
}
