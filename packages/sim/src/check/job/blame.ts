// Decides whether a difference between the two whole runs of a job is the job's fault, and which of
// its properties the job then violates.
//
// A cluster may split a file anywhere, and may give `reduce` its values in any order. But a map
// task always reads its records forward. So the second run, which reverses them, asks more of `map`
// than a cluster does. For example, a `map` that throws unless its timestamps ascend is correct,
// and fails only in that run.
//
// So it proves nothing if `map` has emitted other pairs in the second run. A third run then reads
// the records forward, but begins a task at each record whose pairs have differed. The job fails
// only if that run changes the output too, and is otherwise reported as not compared.
//
// For example, a `map` replaces a missing price by the price of the preceding record. In the third
// run, the record without a price is the first of its task, so `map` has no price to fill in.
import { ERRORS, passAt, type AnyJob, type ErrorCode } from '@lisping/core';
import type { Cause } from '../compare/causes.ts';
import type { Divergence } from '../compare/whole-runs.ts';
import { describeDivergence, describeSources } from '../compare/wording.ts';
import { hasCustomFold, type TaskFailure } from '../engine/engine.ts';
import type { Monitor } from '../engine/monitor.ts';
import { retriesAt, UNCHANGED } from '../properties/retry.ts';
import type { PropertyName, PropertyResult } from '../result.ts';
import type { ComparedJob } from './compared-job.ts';
import type { Step } from './digest.ts';
import { fractionsHints } from './hints.ts';
import { COMBINER_HINT } from './properties/combiner.ts';
import { ACCUMULATORS_HINT, TASK_STATE_HINT, VARIABLES_HINT } from './properties/splits.ts';

/** Why two runs could not be compared soundly. */
export interface Obstacle {
  readonly obstacle: string;
}

/** A property that a job violates, and how to fix the job. */
interface Fault {
  readonly name: PropertyName;
  readonly code: ErrorCode;
  readonly message: string;
  readonly advice: readonly string[];
}

const SORT_VALUES_HINT = 'To have the shuffle sort the values, set `sortValues: true`.';
const LATER_PASS_HINT =
  'This is the first pass in which the two runs differ. If a later pass removes that difference, as by sorting a list, the fault is in a later pass.';
const FOLD_HINT =
  'add() and merge() receive values in any order and grouping, and merge(a, b) must return what add() returns for the values of both. Break ties by comparing the values themselves. In reduce(), merge all accumulators, and sort a collected list.';

/** Returns the property that a divergence violates, or the reason why it proves nothing. */
export function blameDivergence(
  divergence: Divergence,
  job: ComparedJob,
): PropertyResult | Obstacle {
  const { cause, failure } = divergence;
  const hasCombinerFailed = cause !== 'sources' && failure !== undefined && isInCombiner(failure);
  const step = findFirstDifferingStep(divergence, job, hasCombinerFailed);
  if (step === undefined)
    return { obstacle: 'The output format has written the same pairs in two ways' };
  // Unless the failed task was the last, the sums of its pass are incomplete. They cannot show
  // whether the combiner is at fault, or has got other pairs from a `map` that relies on order.
  if (hasCombinerFailed && step.pass === (failure.pass?.index ?? 0) && step.phase !== 'reduce') {
    return {
      obstacle: `The combiner has failed only on reversed or incomplete input: ${failure.error.message}`,
    };
  }
  if (step.phase === 'input')
    return { obstacle: 'The input format or the source gives other records each time' };

  const pass = passAt(job.check.compiled, step.pass);
  const isInMap = step.phase === 'map' && cause !== 'sources';
  const obstacle = isInMap ? findObstacleInMap(cause, pass) : null;
  if (obstacle !== null) return { obstacle };

  const { name, code, message, advice } = findFault(cause, step, pass, job);
  const isLastPass = step.pass === job.check.compiled.passes.length - 1;
  const diagnosis = {
    message,
    advice: [
      ...advice,
      ...fractionsHints(name, divergence.lines),
      ...(isLastPass ? [] : [LATER_PASS_HINT]),
    ],
    mayKeepState: isInMap,
  };
  const finding = describeDivergence(divergence, diagnosis, { input: 'record', output: 'line' });
  // A job that is aware of its tasks may intend the difference, which `--allow` then accepts.
  const mayBeIntended = job.isAwareOfTasks && cause !== 'sources';
  const severity = mayBeIntended ? ({ status: 'warning', failsAs: code } as const) : { code };
  return { ...finding, ...severity, name, pass: step.pass };
}

/** A map task is at a key, and not at a record, only while it combines the values of that key. */
export function isInCombiner({ task, error }: TaskFailure): boolean {
  return task === 'map' && error.record?.kind === 'key';
}

function findFirstDifferingStep(
  { variants, failure }: Divergence,
  job: ComparedJob,
  hasCombinerFailed: boolean,
): Step | undefined {
  const [usual, changed] = variants;
  const failed: Step | undefined = failure && {
    pass: failure.pass?.index ?? 0,
    // Like `reduce`, a combiner works on the pairs that `map` has emitted.
    phase: hasCombinerFailed ? 'reduce' : (failure.task ?? 'map'),
  };
  return job.digestOf(usual).findFirstDifference(job.digestOf(changed), failed);
}

/** Returns why the other pairs of `map` prove no fault, or null if they do. */
function findObstacleInMap(cause: Cause, pass: AnyJob): string | null {
  if (pass.source !== null)
    return 'map() may rely on the identity of the records of its source, which the second run copies';
  if (cause === 'division') return null;
  if (cause === 'unknown')
    return 'map() emitted other pairs in reverse order, and no run in input order could confirm that as a fault';
  return 'map() relies on the order of its records, so they cannot be reversed';
}

function findFault(cause: Cause, { phase }: Step, pass: AnyJob, job: ComparedJob): Fault {
  if (cause === 'sources') return retryFault(job.monitor);
  if (phase === 'map') return splitsFault([job.isAwareOfTasks ? TASK_STATE_HINT : VARIABLES_HINT]);
  return cause === 'division' ? groupingFault(pass) : orderFault(pass);
}

function retryFault(monitor: Monitor): Fault {
  const sources = monitor.sourcesRead();
  const retries = retriesAt(monitor.usual.now);
  const hints = sources.flatMap(
    (read) => retries.find(({ source }) => source === read)?.hint ?? [],
  );
  return {
    name: 'retry',
    code: 'LISPING_E_NONDETERMINISTIC',
    message: `The output depends on ${describeSources(monitor)}`,
    advice: hints.length > 0 ? [...new Set(hints)] : [UNCHANGED.hint],
  };
}

function splitsFault(advice: readonly string[]): Fault {
  const code = 'LISPING_E_SPLIT_BOUNDARIES';
  return { name: 'splits', code, message: ERRORS[code].title, advice };
}

/** Returns the fault of a pass that gives another result if other tasks emit the same pairs. */
function groupingFault(pass: AnyJob): Fault {
  const code = 'LISPING_E_COMBINE_RESULT';
  switch (pass.combine.kind) {
    case 'none':
      return orderFault(pass);
    case 'function': {
      const message = 'Output depends on how often the combiner runs';
      return { name: 'combiner', code, message, advice: [COMBINER_HINT] };
    }
    case 'fold': {
      if (!hasCustomFold(pass)) return splitsFault([ACCUMULATORS_HINT]);
      const message = 'Output depends on how the fold groups values';
      return { name: 'fold', code, message, advice: [FOLD_HINT] };
    }
  }
}

/** Returns the fault of a pass that gives another result for the same pairs in another order. */
function orderFault(pass: AnyJob): Fault {
  if (hasCustomFold(pass)) {
    const message = 'Output depends on the order of values in the fold';
    return {
      name: 'fold',
      code: 'LISPING_E_COMBINE_RESULT',
      message,
      advice: [FOLD_HINT],
    };
  }
  const code = 'LISPING_E_VALUE_ORDER';
  const { title, hint } = ERRORS[code];
  return {
    name: 'value-order',
    code,
    message: title,
    advice: [`${hint} ${SORT_VALUES_HINT}`],
  };
}
