// Presents a dataset program to the compared runs of `compare/`.
import { passAt, type AnyJob, type AuditedProgram } from '@lisping/core';
import { loadAnalyzer } from '@lisping/runtime/bundle/load-analyzer';
import { programOf, type Program, type ResolvedInputs } from '@lisping/runtime/driver';
import type { ComparedProgram, Variant } from '../compare/variants.ts';
import type { Layout } from '../compare/whole-runs.ts';
import { isDivided } from '../engine/head.ts';
import { recompile } from './audited-instances.ts';
import type { AuditContext } from './pass-audit.ts';

/** The ways in which a compared run of a dataset may differ from the audited one. */
export interface DatasetOptions {
  /** Turns the optimizer off. */
  readonly isPlain?: boolean;
  /** [default: the inputs of the audit] */
  readonly inputs?: ResolvedInputs;
  /** Returns the instance of the program for a task. [default: a fresh instance] */
  readonly instanceOf?: () => AuditedProgram;
}

export function comparedDataset(
  context: AuditContext,
  options: DatasetOptions = {},
): ComparedProgram {
  const { check, monitor, instances } = context;
  const { isPlain, inputs = check.request.inputs, instanceOf } = options;
  return {
    check,
    monitor,
    inputs,
    plan: (variant) => programFor(context, options, variant),
    observe: ({ index }, { change, layout = 'one-task' }) => ({
      prepare: () => instances.prepare(change),
      createJob() {
        const instance =
          instanceOf?.() ?? instances.takeAudited({ auditor: monitor, isPlain }, change);
        const job = passAt(instance, index);
        return isDivided(layout) ? mergingEveryKey(job) : job;
      },
    }),
  };
}

/**
 * Returns the layouts to compare after the reversed one. Small tasks are slow, and show only what a
 * function keeps in the variables of its instance. So a program that has no state needs none. A
 * limit in rows allows none either, since it does not bound the time to start a task.
 */
export async function findFurtherLayouts({
  check,
  functions,
  instances,
}: AuditContext): Promise<Layout[]> {
  if (!instances.areFresh || check.budget.meter.countsRows) return ['shuffled'];
  const analyzer = await loadAnalyzer(check.compiled);
  const mayKeepState = functions.some(({ callee }) => analyzer?.mayShareState(callee));
  return mayKeepState ? ['shuffled', 'small-tasks'] : ['shuffled'];
}

/**
 * Returns the program from which the driver plans a variant. A job file may choose its operators by
 * the date, so a variant with another clock needs an instance that was evaluated under that clock.
 */
async function programFor(
  { check, monitor, instances }: AuditContext,
  { isPlain }: DatasetOptions,
  { change }: Variant,
): Promise<Program> {
  const options = { auditor: monitor, isPlain };
  if (isPlain) return programOf(recompile(check.compiled, options), check.fileSystems);
  if (change === undefined || !instances.areFresh) return check.program;
  await instances.prepare(change, 1);
  const instance = await monitor.evaluate(change, async () =>
    instances.takeAudited(options, change),
  );
  return programOf(instance, check.fileSystems);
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
