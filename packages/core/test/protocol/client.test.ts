// What the client sends for each status that it receives, and that it reports each result once.
import { expect, test } from 'vitest';
import {
  createClient,
  epoch,
  incarnation,
  jobId,
  NO_PROGRESS,
  type Client,
  type Effect,
  type JobStatus,
} from '../../src/protocol/index.ts';
import {
  EPOCH,
  ERROR,
  nameOfNode,
  NODES,
  specOf,
  START,
  TIMING,
  type NodeName,
} from './support/fixtures.ts';
import { assertMessageRoundTrip } from './support/round-trips.ts';

const job = jobId('a');
const envelope = { epoch: EPOCH, incarnation: incarnation(0) };

function newClient(): Client {
  return createClient({
    self: NODES.client,
    primaries: [NODES.primary, NODES.successor],
    timing: TIMING,
  });
}

function describe(effect: Effect): string[] {
  if (effect.kind === 'set-timer') return [];
  if (effect.kind === 'job-completed')
    return [`${effect.status} ${effect.error?.code ?? ''}`.trim()];
  if (effect.kind !== 'send') return [effect.kind];
  const { message, to } = effect;
  assertMessageRoundTrip(message, 'client-to-primary');
  const since = 'since' in message ? ` since ${message.since}` : '';
  return [`${message.kind}${since} to ${nameOfNode(to)}`];
}

/** Describes the effects since the previous call. */
function take(client: Client): string[] {
  return client.effects.splice(0).flatMap(describe);
}

function poll(client: Client): string[] {
  take(client);
  client.timer(START, 1);
  return take(client);
}

function respond(client: Client, fields: Partial<JobStatus>, from: NodeName = 'primary'): string[] {
  take(client);
  const empty = {
    error: null,
    counters: null,
    partsDigest: null,
    wait: null,
    progress: NO_PROGRESS,
  };
  const status = { kind: 'job-status', job, status: 'running', endedJobs: 4 } as const;
  client.receive(START, NODES[from], { ...envelope, ...status, ...empty, ...fields });
  return take(client);
}

function submitting(): Client {
  const client = newClient();
  client.submit(START, specOf('a', 1));
  return client;
}

test('a job is submitted with the first count of ended jobs, until it is acknowledged', () => {
  const client = submitting();
  expect(take(client)).toEqual(['get-job-status since null to primary']);
  expect(respond(client, { status: 'unknown' })).toEqual(['submit since 4 to primary']);
  expect(respond(client, { status: 'unknown', endedJobs: 9 })).toEqual([]);
  expect(poll(client)).toEqual(['submit since 4 to primary']);
  respond(client, { endedJobs: 9 });
  expect(poll(client)).toEqual(['get-job-status since 4 to primary']);
});

test('a count of zero is kept, and a repeated submission assumes it', () => {
  const client = newClient();
  client.submit(START, specOf('a', 1), true);
  expect(take(client)).toEqual(['submit since 0 to primary']);
  respond(client, { status: 'unknown' });
  expect(poll(client)).toEqual(['submit since 0 to primary']);
});

test.each([
  ['succeeded', 'succeeded'],
  ['failed', 'failed'],
  ['cancelled', 'cancelled'],
  ['expired', 'failed LISPING_E_JOB_EXPIRED'],
] as const)('the status %s completes the job once', (status, expected) => {
  const client = submitting();
  expect(respond(client, { status })).toEqual([expected]);
  expect(respond(client, { status })).toEqual([]);
  client.cancel(START, job);
  expect([...take(client), ...poll(client)]).toEqual([]);
});

test('a status is ignored if it is not final, for another job, or of an older epoch', () => {
  const client = submitting();
  for (const status of ['succeeding', 'failing', 'cancelling'] as const) {
    expect(respond(client, { status })).toEqual([]);
  }
  expect(respond(client, { status: 'failed', job: jobId('b') })).toEqual([]);
  expect(respond(client, { status: 'failed', epoch: epoch(EPOCH - 1) }, 'successor')).toEqual([]);
  expect(poll(client)).toEqual(['get-job-status since 4 to primary']);
  expect(respond(client, { status: 'failed', error: ERROR })).toEqual([`failed ${ERROR.code}`]);
});

test.each([
  ['unknown', 'failed LISPING_E_JOB_UNKNOWN'],
  ['running', 'cancel since 4 to primary'],
] as const)('an attached job is cancelled only if it exists: %s', (status, expected) => {
  const client = newClient();
  client.attach(START, job);
  client.cancel(START, job);
  expect(poll(client)).toEqual(['get-job-status since null to primary']);
  expect(respond(client, { status })).toEqual([expected]);
});

test('a cancellation replaces the submission, and is repeated until the job ends', () => {
  const client = submitting();
  respond(client, { status: 'unknown' });
  client.cancel(START, job);
  client.cancel(START, jobId('b'), 2);
  const requests = ['cancel since 4 to primary', 'cancel since 2 to primary'];
  expect(take(client)).toEqual(requests);
  respond(client, {});
  expect(poll(client)).toEqual(requests);
});

test('no part of the progress falls when responses are reordered', () => {
  const client = submitting();
  const progress = {
    maps: 6,
    mapsDone: 5,
    reduces: 4,
    reducesDone: 3,
    mapProgress: 0.9,
    reduceProgress: 0.8,
  };
  respond(client, { progress });
  respond(client, {});
  expect(client.progress(job)).toEqual(progress);
});

test('the client tries the next address after two unanswered polls, and follows a response', () => {
  const client = submitting();
  const receiver = (): string | undefined => poll(client)[0]?.split(' ').at(-1);
  expect(Array.from({ length: 4 }, receiver)).toEqual([
    'primary',
    'primary',
    'successor',
    'successor',
  ]);
  respond(client, {});
  expect(Array.from({ length: 3 }, receiver)).toEqual(['primary', 'primary', 'successor']);
});

test('one timer serves all requests, and is set again after the client was idle', () => {
  const client = submitting();
  const timers = () => client.effects.filter(({ kind }) => kind === 'set-timer');
  client.submit(START, specOf('b', 1));
  expect(timers()).toMatchObject([{ after: TIMING.clientPollInterval }]);
  for (const name of ['a', 'b']) respond(client, { job: jobId(name), status: 'failed' });
  poll(client);
  client.requestStatus(START);
  expect(timers()).toHaveLength(1);
});

test('a request for the cluster status is repeated until one response is delivered', () => {
  const client = submitting();
  const lists = { replicas: [], jobs: [], attempts: [], failures: [] };
  const status = {
    epoch: EPOCH,
    ...lists,
    omitted: { replicas: 0, jobs: 0, attempts: 0, failures: 0 },
  };
  client.requestStatus(START);
  expect(poll(client)).toContain('get-cluster-status to primary');
  for (const expected of [['status-received'], []]) {
    client.receive(START, NODES.successor, { kind: 'cluster-status', ...envelope, status });
    expect(take(client)).toEqual(expected);
  }
  expect(respond(client, { status: 'failed', epoch: epoch(EPOCH - 1) })).toEqual([]);
  expect(poll(client)).toEqual(['get-job-status since null to successor']);
});
