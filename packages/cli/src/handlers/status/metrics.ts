// Renders a snapshot of a cluster in Prometheus's text format
// (https://prometheus.io/docs/instrumenting/exposition_formats/).
import { REPLICA_STATES } from '@lisping/core/protocol';
import type { ClusterSnapshot, ClusterView, JobView } from '@lisping/sim/report';

type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];
type AddGauge = (name: string, help: string, samples: readonly Sample[]) => void;

export const METRICS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/**
 * Returns the metrics. While the primary is unreachable, they are only `lisping_up 0`, rather than
 * outdated values.
 */
export function formatMetrics({ status, error }: ClusterSnapshot): string {
  const lines: string[] = [];
  const addGauge: AddGauge = (suffix, help, samples) => {
    if (samples.length === 0) return;
    const name = `lisping_${suffix}`;
    lines.push(`# HELP ${name} ${help}`, `# TYPE ${name} gauge`);
    for (const [labels, value] of samples) lines.push(`${name}${formatLabels(labels)} ${value}`);
  };
  const isUp = status !== null && error === null;
  addGauge('up', 'Whether the primary answered the latest request.', [[{}, Number(isUp)]]);
  if (isUp) {
    addGauge('primary_epoch', "The primary's epoch. A restart raises it.", [[{}, status.epoch]]);
    addReplicas(addGauge, status);
    addJobs(addGauge, status);
  }
  return lines.map((line) => `${line}\n`).join('');
}

/** Returns text such as `{phase="map"}`, or nothing if there are no labels. */
function formatLabels(labels: Sample[0]): string {
  const pairs = Object.entries(labels).map(([name, value]) => {
    const escaped = value.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
    return `${name}="${escaped}"`;
  });
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

function addReplicas(addGauge: AddGauge, { replicas }: ClusterView): void {
  const each = (key: 'slots' | 'running' | 'mapOutputs' | 'heartbeatAgeMilliseconds', unit = 1) =>
    replicas.flatMap(({ id, address, [key]: value }): Sample[] =>
      value === null ? [] : [[{ replica: id, address }, value / unit]],
    );
  addGauge(
    'replicas',
    'Replicas by state.',
    REPLICA_STATES.map((state) => [{ state }, replicas.filter((it) => it.state === state).length]),
  );
  addGauge('replica_slots', 'Attempts that the replica can run at once.', each('slots'));
  addGauge('replica_running_attempts', 'Attempts that the replica runs.', each('running'));
  addGauge('replica_map_outputs', 'Map outputs that the replica holds.', each('mapOutputs'));
  addGauge(
    'replica_heartbeat_age_seconds',
    "Time since the replica's last heartbeat.",
    each('heartbeatAgeMilliseconds', 1000),
  );
}

function addJobs(addGauge: AddGauge, { jobs }: ClusterView): void {
  type Field = keyof JobView['progress'];
  // Prometheus reserves the label `job` for the scrape target.
  const perPhase = (map: Field, reduce: Field): Sample[] =>
    jobs.flatMap(({ id, progress }): Sample[] => [
      [{ job_id: id, phase: 'map' }, progress[map]],
      [{ job_id: id, phase: 'reduce' }, progress[reduce]],
    ]);
  addGauge(
    'job_info',
    'Running and recently ended jobs. The value is always 1.',
    jobs.map(({ id, name, status }) => [{ job_id: id, name, status }, 1]),
  );
  addGauge('job_tasks', "The job's tasks.", perPhase('maps', 'reduces'));
  addGauge('job_tasks_done', "The job's completed tasks.", perPhase('mapsDone', 'reducesDone'));
  addGauge(
    'job_progress_ratio',
    "The job's progress from 0 to 1, including running attempts.",
    perPhase('mapProgress', 'reduceProgress'),
  );
  addGauge(
    'job_counter',
    "The job's counters.",
    jobs.flatMap(({ id, counters }) =>
      Object.entries(counters).map(([name, value]): Sample => [{ job_id: id, name }, value]),
    ),
  );
}
