// Estimates how much of a pass is done, for progress reports. For example, a pass that is halfway through its reduce
// phase is 0.6 + 0.4 / 2 = 80% done. `PassCursor.fractionOfRun` turns that into the fraction of the whole run.
import type { OnProgress, PassPlan } from '../engine.ts';
import { doesMainWork } from '@lisping/core';

type PhaseProgress = Parameters<OnProgress>[0];

/** The share of the map phase in a pass that also has a reduce phase. */
const MAP_SHARE = 0.6;
/** The most progress that a pass shows while an auxiliary pass prepares it, such as one that measures a join's side. */
const PREPARING_SHARE = 0.25;

/** Returns the completed fraction of a pass. `plan` is that pass, or an auxiliary pass that prepares it. */
export function fractionOfPass(plan: PassPlan, progress: PhaseProgress): number {
  const own = weighPhase(plan, progress);
  return doesMainWork(plan) ? own : own * PREPARING_SHARE;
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
