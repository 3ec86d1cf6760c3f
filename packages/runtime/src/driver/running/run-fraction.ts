// Estimates how much of a pass is done, for progress reports. For example, a pass that is halfway
// through its reduce phase is 0.6 + 0.4 / 2 = 80% done. `PassCursor.fractionOfRun` turns that into
// the fraction of the whole run.
import type { OnProgress, PassPlan, RunProgress } from '../engine.ts';
import { doesMainWork, isSample } from '@lisping/core';

type PhaseProgress = Parameters<OnProgress>[0];

/** The share of the map phase in a pass that also has a reduce phase. */
const MAP_SHARE = 0.6;
/**
 * The most progress that a pass shows while an auxiliary pass prepares it, such as one that
 * measures a join's side.
 */
const PREPARING_SHARE = 0.25;
/** The most progress that a pass shows while it stores its rows for a final shuffle. */
const STORING_SHARE = 0.75;

/**
 * Returns the fraction of a main pass that is done once `plan` has ended, which is that pass or one
 * of its auxiliary passes.
 */
export function fractionAfter(plan: PassPlan): number {
  if (plan.role === 'store') return STORING_SHARE;
  return doesMainWork(plan) || plan.destination.kind === 'output' ? 1 : PREPARING_SHARE;
}

/**
 * Describes a pass's progress in terms of the run, whose completed fraction the pass raises from
 * `start` to `end`.
 */
export function relateToRun(
  plan: PassPlan,
  progress: PhaseProgress,
  { start, end }: { readonly start: number; readonly end: number },
): Pick<RunProgress, 'fraction' | 'isSampling' | 'isLastPhase'> {
  const lastPhase = plan.reduces === 0 ? 'map' : 'reduce';
  return {
    fraction: end - (end - start) * (1 - weighPhase(plan, progress)),
    ...(isSample(plan) && { isSampling: true }),
    ...(end === 1 && progress.phase === lastPhase && { isLastPhase: true }),
  };
}

function weighPhase({ reduces }: PassPlan, progress: PhaseProgress): number {
  const mapShare = reduces === 0 ? 1 : MAP_SHARE;
  switch (progress.phase) {
    case 'upload':
      return 0;
    case 'map':
      return mapShare * fractionOfPhase(progress);
    case 'reduce':
      return mapShare + (1 - mapShare) * fractionOfPhase(progress);
    case 'download':
      return 1;
  }
}

function fractionOfPhase({ phaseFraction, bytes, tasks }: PhaseProgress): number {
  const { done, total } = bytes.total > 0 ? bytes : tasks;
  return phaseFraction ?? (total === 0 ? 0 : done / total);
}
