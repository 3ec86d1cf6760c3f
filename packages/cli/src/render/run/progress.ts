// Turns the progress of a run into updates with tasks, throughput and time left.
import { describePass, formatCount } from '@lisping/core';
import type { RunProgress } from '@lisping/runtime/driver';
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
  isSampling = false,
}: {
  readonly pass?: RunProgress['pass'];
  readonly phase: RunProgress['phase'];
  readonly isSampling?: boolean;
}): string {
  const label = isSampling && phase === 'map' ? 'Sample' : PHASES[phase].label;
  return pass === undefined ? label : `Pass ${describePass(pass)} · ${label}`;
}

/**
 * Describes a run whose current phase has lasted `elapsedMs`, as in
 * `Run 85%, Reduce 1/4 tasks, 6s left, 50.0 MiB/s`. The rate of one phase says nothing about the
 * next, so only the last phase has a time left.
 */
export function describeRunProgress(progress: RunProgress, elapsedMs: number): ProgressUpdate {
  const { phase, tasks, bytes, fraction, isLastPhase = false } = progress;
  const counts = `${formatCount(tasks.done)}/${formatCount(tasks.total)} ${PHASES[phase].items}`;
  const timing: string[] = [];
  if (elapsedMs >= RATE_AFTER_MS && bytes.done > 0) {
    const perSecond = (1000 * bytes.done) / elapsedMs;
    const seconds = Math.ceil((bytes.total - bytes.done) / perSecond);
    const left = seconds < 60 ? `${seconds}s` : formatDuration(1000 * seconds);
    if (isLastPhase && seconds > 0) timing.push(`${left} left`);
    timing.push(`${formatBytes(perSecond)}/s`);
  }
  const details = [`${phaseLabel(progress)} ${counts}`];
  // A transfer does not advance the run's fraction, so it shows its own bytes.
  if (phase === 'upload' || phase === 'download')
    details.push(`${formatBytes(bytes.done)}/${formatBytes(bytes.total)}`);
  return { label: 'Run', done: fraction, total: 1, unit: 'percent', details, timing };
}
