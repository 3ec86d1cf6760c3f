/** Renders a snapshot of the cluster. Names and paths are untrusted, and stay text nodes. */
import { describeSource, formatCount, plural, splitSeconds } from '@lisping/core/strings';
import type {
  AttemptView,
  ClusterSnapshot,
  ClusterView,
  ErrorView,
  JobView,
  ReplicaView,
} from '../format/cluster.ts';
import { h, withInlineCode, type Child } from '../page/dom.ts';

const MAX_SLOTS_DRAWN = 32;
/** These counters name a dataset's operators by position, which means nothing to a reader. */
const ROW_COUNTER_PREFIX = 'lisping.rows.';

/** Returns the whole page. It shows the counters of `selectedJob`, or else of the first job. */
export function renderPage(
  { address, status, error }: ClusterSnapshot,
  selectedJob: string,
): Node[] {
  const updated = status === null ? '' : new Date(status.time).toLocaleTimeString();
  const header = h(
    'header',
    {},
    h(
      'div',
      { class: 'title' },
      h('h1', {}, 'Lisping cluster'),
      error === null
        ? h('span', { class: 'verdict passed' }, 'LIVE')
        : h('span', { class: 'verdict' }, 'UNREACHABLE'),
      h('span', { class: 'facts' }, address, status === null ? '' : ` · epoch ${status.epoch}`),
    ),
    h('a', { href: 'status.json' }, 'JSON'),
    h('a', { href: 'metrics' }, 'Metrics'),
  );
  const banner = h('div', { role: 'alert' });
  if (error !== null) {
    banner.append(h('strong', {}, error.message), h('p', {}, ...withInlineCode(error.hint)));
    if (status !== null)
      banner.append(h('p', {}, `Retrying. The status below is from ${updated}.`));
  }
  if (status === null) return [header, banner];
  const job = status.jobs.find(({ id }) => id === selectedJob) ?? status.jobs[0];
  const main = h(
    'main',
    error === null ? {} : { class: 'stale' },
    totals(status),
    jobs(status, job),
    counters(job),
    replicas(status),
    attempts(status),
    failures(status),
  );
  return [header, banner, main];
}

function totals(status: ClusterView): Node {
  const inState = (...states: readonly string[]): number =>
    status.replicas.filter(({ state }) => states.includes(state)).length;
  const withStatus = (name: string): number =>
    status.jobs.filter((job) => job.status === name).length;
  const members = status.replicas.filter(
    ({ state, running }) => state !== 'lost' && (state !== 'draining' || running > 0),
  );
  const sum = (key: 'slots' | 'running' | 'mapOutputs'): string =>
    formatCount(members.reduce((total, replica) => total + replica[key], 0));
  const tile = (label: string, value: string, detail: string, isBad = false): Node =>
    h(
      'div',
      {},
      h('dt', {}, label),
      h('dd', {}, h('b', {}, value), h('span', { class: isBad ? 'bad' : 'faint' }, detail)),
    );
  // A draining replica may have exited already, and a joining one may never register.
  const others = Object.entries({
    joining: inState('joining'),
    draining: inState('draining'),
    suspect: inState('suspect'),
    lost: inState('lost', 'newer-epoch'),
  }).filter(([, count]) => count > 0);
  return h(
    'dl',
    { id: 'totals' },
    tile(
      'Healthy replicas',
      formatCount(inState('idle', 'mapping', 'shuffling', 'reducing')),
      others.map(([state, count]) => `${count} ${state}`).join(', '),
      inState('suspect', 'lost', 'newer-epoch') > 0,
    ),
    tile('Slots in use', sum('running'), `of ${sum('slots')}`),
    tile('Map outputs', sum('mapOutputs'), ''),
    tile(
      'Running jobs',
      formatCount(withStatus('running')),
      `${withStatus('succeeded')} succeeded, ${withStatus('failed')} failed recently`,
    ),
  );
}

function jobs(status: ClusterView, selected: JobView | undefined): Node {
  const rows = status.jobs.map((job) => {
    const { maps, mapsDone, mapProgress, reduces, reducesDone, reduceProgress } = job.progress;
    const link = { href: `#${job.id}`, title: job.name, 'aria-current': String(job === selected) };
    return [
      h(
        'div',
        {},
        h('a', link, job.name),
        h('code', { class: 'faint id' }, job.id),
        h('div', { class: 'bad' }, job.error === null ? '' : describeError(job.error)),
        h('div', { class: 'wait' }, ...withInlineCode(job.wait?.message ?? '')),
      ),
      h('span', { class: `status ${job.status}` }, job.status),
      meter('map', mapProgress, `${formatCount(mapsDone)}/${formatCount(maps)}`),
      reduces === 0
        ? '–'
        : meter('reduce', reduceProgress, `${formatCount(reducesDone)}/${formatCount(reduces)}`),
    ];
  });
  const empty = 'No jobs. Start one with `lisping run --on`.';
  return section(
    'jobs',
    'Jobs',
    table(['Job', 'Status', 'Map', 'Reduce'], rows, empty),
    status.omitted.jobs,
  );
}

function counters(job: JobView | undefined): Node {
  const isBuiltIn = (name: string): number => Number(name.startsWith('lisping.'));
  const rows = Object.entries(job?.counters ?? {})
    .filter(([name]) => !name.startsWith(ROW_COUNTER_PREFIX))
    .sort(([a], [b]) => isBuiltIn(a) - isBuiltIn(b) || a.localeCompare(b))
    .map(([name, value]) => [name, formatCount(value)]);
  const content = table(['Counter', 'Value'], rows, 'No counters.');
  return section('counters', 'Counters', content, job?.omittedCounters ?? 0, job?.name);
}

function replicas(status: ClusterView): Node {
  const cards = status.replicas.map((replica) =>
    replicaCard(
      replica,
      status.attempts.filter((attempt) => attempt.replica === replica.id),
    ),
  );
  const content =
    cards.length === 0
      ? h(
          'p',
          { class: 'bad' },
          ...withInlineCode('No replicas. Jobs wait until `lisping replica --join` adds one.'),
        )
      : h('ul', {}, ...cards);
  return section('replicas', 'Replicas', content, status.omitted.replicas);
}

/** Draws one bar per slot, filled to the progress of the attempt in it. */
function replicaCard(replica: ReplicaView, running: readonly AttemptView[]): Node {
  const { id, address, state, slots, mapOutputs } = replica;
  const bars = Array.from({ length: Math.min(slots, MAX_SLOTS_DRAWN) }, (_, slot) => {
    const attempt = running[slot];
    return attempt === undefined ? h('i') : bar(attempt.kind, attempt.progress, attempt.id);
  });
  const heartbeat = describeHeartbeat(replica);
  let detail = `${replica.running}/${slots} slots · ${plural(mapOutputs, 'map output')}`;
  if (state === 'suspect' || state === 'lost') detail = heartbeat;
  if (state === 'newer-epoch') detail = 'predates a restore of the primary; restart it';
  return h(
    'li',
    { class: state, title: `Replica ${id} at ${address}, ${heartbeat}` },
    h('div', {}, h('b', {}, address), h('span', {}, state)),
    h('div', { class: 'slots' }, ...bars),
    h('small', {}, detail),
  );
}

function attempts(status: ClusterView): Node {
  const rows = status.attempts.map((attempt) => [
    h('code', {}, attempt.id),
    h('div', {}, jobName(status, attempt.job)),
    replicaName(status, attempt.replica),
    meter(attempt.kind, attempt.progress, `${Math.floor(100 * attempt.progress)}%`),
    duration(attempt.runningMilliseconds),
  ]);
  const content = table(
    ['Attempt', 'Job', 'Replica', 'Progress', 'Time'],
    rows,
    'No running tasks.',
  );
  return section('tasks', 'Running tasks', content, status.omitted.attempts);
}

/** Lists the replicas that are or were lost, and then the attempts that have failed. */
function failures(status: ClusterView): Node {
  const lostReplicas = status.replicas.flatMap((replica) => {
    const { address, state, lossAgeMilliseconds: age } = replica;
    const item = (text: string): Node =>
      h('li', {}, h('div', {}, `Replica ${address}`), h('div', { class: 'bad' }, text));
    if (state === 'lost') return item(`Lost, ${describeHeartbeat(replica)}`);
    return age === null ? [] : item(`Lost ${duration(age)} ago, and has returned`);
  });
  const failedAttempts = status.failures.map(({ attempt, job, replica, error }) => {
    const place = ` of ${jobName(status, job)} on ${replicaName(status, replica)}`;
    return h(
      'li',
      {},
      h('div', {}, h('code', {}, attempt), place),
      h('div', { class: 'bad' }, describeError(error)),
    );
  });
  const items = [...lostReplicas, ...failedAttempts];
  const content = items.length === 0 ? h('p', {}, 'No failed tasks.') : h('ul', {}, ...items);
  return section('failures', 'Recent failures', content, status.omitted.failures);
}

function describeHeartbeat({ heartbeatAgeMilliseconds: age }: ReplicaView): string {
  return age === null
    ? 'no heartbeat since the primary started'
    : `last heartbeat ${duration(age)} ago`;
}

function describeError({ code, exhausted, where, record }: ErrorView): string {
  return [
    code,
    exhausted ? ` in ${exhausted.kind} task ${exhausted.task}` : '',
    where ? ` at ${describeSource(where)}` : '',
    record ? ` (${record.input}, offset ${record.offset})` : '',
  ].join('');
}

function jobName(status: ClusterView, id: string): string {
  return status.jobs.find((job) => job.id === id)?.name ?? id;
}

function replicaName(status: ClusterView, id: string): string {
  return status.replicas.find((replica) => replica.id === id)?.address ?? id;
}

function section(id: string, title: string, content: Node, omitted: number, note = ''): Node {
  const more = omitted === 0 ? [] : [h('p', {}, `… and ${formatCount(omitted)} more`)];
  const heading = h('h2', {}, title, h('small', {}, note));
  return h('section', { id }, heading, h('div', {}, content, ...more));
}

function table(columns: readonly string[], rows: readonly Child[][], empty: string): Node {
  if (rows.length === 0) return h('p', {}, ...withInlineCode(empty));
  const row = (tag: 'th' | 'td', cells: readonly Child[]): Node =>
    h('tr', {}, ...cells.map((cell) => h(tag, {}, cell)));
  const body = rows.map((cells) => row('td', cells));
  return h('table', {}, h('thead', {}, row('th', columns)), h('tbody', {}, ...body));
}

function bar(kind: AttemptView['kind'], fraction: number, title: string): Node {
  return h('progress', { class: kind, value: String(fraction), title });
}

function meter(kind: AttemptView['kind'], fraction: number, label: string): Node {
  const title = `${Math.floor(100 * fraction)}%`;
  return h('div', { class: 'meter' }, bar(kind, fraction, title), h('span', {}, label));
}

/** Formats a duration as `41s`, `2m 3s` or `3h 5m`. */
function duration(milliseconds: number): string {
  const { hours, minutes, seconds } = splitSeconds(Math.floor(milliseconds / 1000));
  if (hours > 0) return `${hours}h ${minutes}m`;
  return minutes === 0 ? `${seconds}s` : `${minutes}m ${seconds}s`;
}
