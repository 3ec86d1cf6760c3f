// Tests the size limit of the cluster status. The transcripts cover its contents.
import { expect, test } from 'vitest';
import { assert, encodeUtf8 } from '@lisping/core';
import type { ClusterStatus } from '../cluster-status.ts';
import { DEFAULT_TIMING } from '../config.ts';
import { jobId, nodeId } from '../ids.ts';
import type { TaskError } from '../plan.ts';
import { apply } from './apply.ts';
import { replicaRecord } from './replica-records.ts';
import { assign } from './scheduler.ts';
import { createState } from './state.ts';
import { recordFailure, sendClusterStatus } from './status.ts';

const SLOTS = 8;
/** Takes three bytes per character in UTF-8, and six for a control character in JSON. */
const LONG = '語\u0001'.repeat(10_000);
const ERROR: TaskError = {
  code: 'LISPING_E_JOB_THREW',
  message: LONG,
  record: { kind: 'record', input: LONG, offset: 0, text: LONG },
  where: { file: LONG, line: 1, column: 1 },
};
const COUNTERS = Object.fromEntries(Array.from({ length: 1_000 }, (_, i) => [`counter-${i}`, i]));

/** Returns the status of a full cluster. Each replica runs a job of its own, which is failing. */
function statusOf(replicas: number): { status: ClusterStatus; bytes: number } {
  const state = createState(nodeId(1), DEFAULT_TIMING);
  for (let i = 0; i < replicas; i++) {
    const replica = replicaRecord(state, nodeId(2 ** 47 + i));
    replica.endpoint = `${'h'.repeat(250)}:7070`;
    const job = jobId(`${i}`.padStart(100, 'j'));
    const split = { file: 0, start: 0, length: 1, identity: 0 };
    const splits = Array.from({ length: SLOTS }, () => split);
    const spec = { job, name: LONG, input: '', splitBytes: 1, reduces: 1, output: job, code: '' };
    const plan = { ...spec, pass: 0, parameters: {}, splits };
    apply(state, { kind: 'job-submitted', plan, client: nodeId(2) }, true);
    for (const task of state.jobsById.get(job)?.maps ?? []) {
      const live = assign(state, 0, task, replica);
      live.fraction = 1 / 3;
      recordFailure(state, live, ERROR);
      if (task.index > 0) continue;
      const output = { version: 1, checksums: [0], lengths: [0], counters: COUNTERS };
      apply(state, { kind: 'map-committed', attempt: live.attempt, ...output }, true);
    }
    apply(state, { kind: 'job-outcome', job, outcome: 'failing', error: ERROR }, true);
  }
  sendClusterStatus(state, 3_600_000_000, nodeId(2));
  const effect = state.effects.at(-1);
  assert(effect?.kind === 'send' && effect.message.kind === 'cluster-status', 'no status was sent');
  const bytes = encodeUtf8(JSON.stringify(effect.message)).length;
  return { status: effect.message.status, bytes };
}

test.each([50, 500])('the status of %i replicas fits into 256 KB, and counts the rest', (count) => {
  const { status, bytes } = statusOf(count);
  expect(bytes).toBeLessThan(256_000);
  const totals = { replicas: count, jobs: count, attempts: count * SLOTS, failures: count * SLOTS };
  for (const list of ['replicas', 'jobs', 'attempts', 'failures'] as const) {
    expect(status[list].length).toBeGreaterThan(0);
    expect(status[list].length + status.omitted[list]).toBe(totals[list]);
  }
  const [job] = status.jobs;
  expect(Object.keys(job?.counters ?? {}).length + (job?.omittedCounters ?? 0)).toBe(1_000);
  expect(job?.error?.message).toMatch(/…$/);
});

test('every attempt of 50 replicas with 8 slots is listed', () => {
  expect(statusOf(50).status.omitted).toMatchObject({ replicas: 0, attempts: 0 });
});
