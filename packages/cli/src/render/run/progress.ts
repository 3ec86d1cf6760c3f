// Turns the progress of a run into updates with tasks, throughput and time left.
import { describePass, formatCount } from '@lisping/core';
import type { RunProgress } from '@lisping/driver';
import { formatBytes, formatDuration } from '../terminal/numbers.ts';
import type { ProgressUpdate } from '../terminal/progress.ts';

/** Rates over a shorter time are too noisy to show. */
const RATE_AFTER_MS = 500;

const PHASES = {
  upload: { label: 'Upload', items: 'files' },
  map: { label: 'Map', items: 'tasks' },
  reduce: { label: 'Reduce', items: 'tasks' },
  download: { label: 'Download', items: 'parts' },
} as const;

/** Returns a label such as `Map`, or `Pass 2: ranking · Map` if the program has several passes. */
export function phaseLabel({
  pass,
  phase,
}: {
  readonly pass?: RunProgress['pass'];
  readonly phase: RunProgress['phase'];
}): string {
  const { label } = PHASES[phase];
  return pass === undefined ? label : `Pass ${describePass(pass)} · ${label}`;
}

/** Describes a phase that has been running for `elapsedMs`. */
export function describeRunProgress(
  { pass, phase, tasks, bytes, phaseFraction: fraction }: Omit<RunProgress, 'fraction'>,
  elapsedMs: number,
): ProgressUpdate {
  const label = phaseLabel({ pass, phase });
  const { items } = PHASES[phase];
  const details = [`${formatCount(tasks.done)}/${formatCount(tasks.total)} ${items}`];
  if (bytes.total === 0) {
    if (fraction === undefined) return { label, ...tasks };
    return { label, done: fraction, total: 1, unit: 'percent', details };
  }
  const timing: string[] = [];
  if (elapsedMs >= RATE_AFTER_MS && bytes.done > 0) {
    const perSecond = (1000 * bytes.done) / elapsedMs;
    const seconds = Math.ceil((bytes.total - bytes.done) / perSecond);
    const left = seconds < 60 ? `${seconds}s` : formatDuration(1000 * seconds);
    timing.push(`${formatBytes(perSecond)}/s`, `${left} left`);
  }
  return { label, ...bytes, unit: 'bytes', details, timing };
}
