// Formats the jobs, replicas and recent failures of a live cluster for `lisping status`.
import { describeSource, formatCount, plural } from '@lisping/core';
import type { ClusterView, JobView } from '@lisping/sim/report';
import { escapeLine } from './terminal/escape.ts';
import { header, table, wrap } from './terminal/layout.ts';
import { formatDuration } from './terminal/numbers.ts';
import type { Output } from './terminal/output.ts';

const MAX_ENDED_JOBS = 5;
const MAX_FAILURES = 3;
const MAX_NAME_LENGTH = 24;

const ENDED = ['succeeded', 'failed', 'cancelled'];
const COLORS: Readonly<Record<string, 'green' | 'yellow' | 'red'>> = {
  succeeded: 'green',
  suspect: 'yellow',
  failing: 'red',
  failed: 'red',
  lost: 'red',
  'newer-epoch': 'red',
};

export function formatStatus(address: string, status: ClusterView, output: Output): string {
  const members = status.replicas.filter(
    ({ state }) => state !== 'lost' && state !== 'newer-epoch',
  );
  const sum = (key: 'slots' | 'running'): string =>
    formatCount(members.reduce((total, replica) => total + replica[key], 0));
  const others = (['lost', 'newer-epoch'] as const).flatMap((state) => {
    const count = status.replicas.filter((replica) => replica.state === state).length;
    return count === 0 ? [] : [`${count} ${state}`];
  });
  const facts = [
    address,
    `epoch ${status.epoch}`,
    plural(members.length, 'replica') + (others.length === 0 ? '' : ` (and ${others.join(', ')})`),
    `${sum('running')}/${sum('slots')} slots in use`,
  ];
  const blocks = [
    jobs(status, output),
    waits(status, output),
    replicas(status, output),
    ...failures(status, output),
  ];
  if (status.replicas.some(({ state }) => state === 'newer-epoch')) {
    const problem =
      'Some replicas follow a newer epoch than the primary, as after a restore from a backup.';
    blocks.push(`${output.style('yellow', problem)}\nThey get no work until you restart them.`);
  } else if (members.length === 0) {
    const join = `lisping replica --join ${address} --secret-file FILE --data-dir DIR`;
    blocks.push(`${output.style('yellow', 'No replicas.')} Jobs wait until one joins:\n  ${join}`);
  }
  const text = blocks.filter((block) => block !== '').join('\n\n');
  return `${header('lisping status', facts, output)}${text}\n`;
}

function jobs(status: ClusterView, output: Output): string {
  if (status.jobs.length === 0) return 'No jobs.';
  const running = status.jobs.filter((job) => !ENDED.includes(job.status));
  const shown = status.jobs.slice(0, running.length + MAX_ENDED_JOBS);
  const rows = shown.map(({ id, name, status: state, progress }: JobView) => [
    id,
    escapeLine(name.length > MAX_NAME_LENGTH ? `${name.slice(0, MAX_NAME_LENGTH - 1)}…` : name),
    colored(state, output),
    phase(progress.mapProgress, progress.mapsDone, progress.maps),
    phase(progress.reduceProgress, progress.reducesDone, progress.reduces),
  ]);
  const text = table(['JOB', 'NAME', 'STATUS', 'MAP', 'REDUCE'], rows, output);
  const unlisted = status.jobs.length + status.omitted.jobs - shown.length;
  if (unlisted === 0) return text;
  return `${text}\n${output.style('dim', `… and ${plural(unlisted, 'more job')}`)}`;
}

function waits(status: ClusterView, { style, width }: Output): string {
  const lines = status.jobs.flatMap(({ id, wait }) => {
    if (wait === null) return [];
    const cause = wait.error === null ? '' : `: ${wait.error.message}`;
    return `${id}\n  ${wrap(wait.message + cause, 2, width)}`;
  });
  return lines.length === 0 ? '' : [style('dim', 'WAITING'), ...lines].join('\n');
}

function phase(fraction: number, done: number, total: number): string {
  if (total === 0) return '–';
  return `${`${Math.floor(100 * fraction)}%`.padEnd(4)} ${formatCount(done)}/${formatCount(total)}`;
}

function replicas(status: ClusterView, output: Output): string {
  if (status.replicas.length === 0) return '';
  const rows = status.replicas.map((replica) => [
    replica.id,
    escapeLine(replica.address),
    colored(replica.state, output),
    `${replica.running}/${replica.slots}`,
    formatCount(replica.mapOutputs),
    replica.heartbeatAgeMilliseconds === null
      ? 'none yet'
      : `${formatDuration(replica.heartbeatAgeMilliseconds)} ago`,
  ]);
  return table(['REPLICA', 'ADDRESS', 'STATE', 'SLOTS', 'MAP OUTPUTS', 'HEARTBEAT'], rows, output);
}

function failures(status: ClusterView, { style, width }: Output): string[] {
  const lines = status.failures.slice(0, MAX_FAILURES).map(({ attempt, job, replica, error }) => {
    const { code, message = code, where } = error;
    const source = where === undefined ? '' : ` (${describeSource(where)})`;
    return `${attempt} of ${job} on ${replica}\n  ${wrap(message + source, 2, width)}`;
  });
  return lines.length === 0 ? [] : [[style('dim', 'RECENT FAILURES'), ...lines].join('\n')];
}

function colored(state: string, { style }: Output): string {
  const color = COLORS[state];
  return color === undefined ? state : style(color, state);
}
