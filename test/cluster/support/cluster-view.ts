// Makes up the status of a busy cluster and serves it, for the tests of the dashboard and the
// metrics.
import type { ClusterSnapshot, ClusterView, JobView } from '@lisping/sim/report';
import { onTestFinished } from 'vitest';
import { serveStatus } from '../../../packages/cli/src/handlers/status/web.ts';

const progress = (mapsDone: number, reducesDone: number): JobView['progress'] => ({
  maps: 240,
  mapsDone,
  mapProgress: mapsDone / 240,
  reduces: 16,
  reducesDone,
  reduceProgress: reducesDone / 16,
});

/** The third replica is suspect, and the 17th is lost. The others run up to four attempts each. */
export function busyCluster(
  size: number,
  name = 'sessions',
  message = 'Invalid date',
): ClusterView {
  const replicas = Array.from({ length: size }, (_, index) => {
    const active = index % 5 === 1 ? 'shuffling' : 'mapping';
    const state = index === 2 ? 'suspect' : index === 16 ? 'lost' : active;
    return {
      id: (0x3fa9_1c20_77e1 + index * 0x1_9e37_79b9).toString(16),
      address: `10.0.0.${11 + index}:7071`,
      state,
      slots: 4,
      running: state === 'lost' ? 0 : 4 - (index % 3),
      mapOutputs: state === 'lost' ? 0 : Math.ceil(150 / size) + (index % 2),
      heartbeatAgeMilliseconds: state === active ? 400 : 3200 * index,
      lossAgeMilliseconds: state === 'lost' ? 36_000 : null,
    } as const;
  });
  const attempts = replicas.flatMap((replica, index) =>
    Array.from({ length: replica.running }, (_, slot) => {
      const kind = replica.state === 'shuffling' ? 'reduce' : 'map';
      const task = 4 * index + slot;
      return {
        id: `${kind}-${task}/2.0`,
        kind,
        job: 'job-c',
        replica: replica.id,
        progress: ((37 * task + 81) % 100) / 100,
        runningMilliseconds: 64_000 - 300 * task,
      } as const;
    }),
  );
  const error = {
    code: 'LISPING_E_JOB_THREW',
    message,
    where: { file: 'sessions.ts', line: 14, column: 11 },
    record: { input: 'logs/03.log', offset: 48_211, text: '31/Feb GET /cart' },
  };
  const counters = {
    bots: 18_204,
    'lisping.rows.2.out': 41_261_909,
    'lisping.map_input_records': 41_280_113,
    'lisping.map_output_records': 41_261_909,
  };
  return {
    time: '2026-01-01T12:00:00.000Z',
    epoch: 2,
    replicas,
    jobs: [
      {
        id: 'job-c',
        name,
        status: 'running',
        progress: progress(152, 0),
        counters,
        omittedCounters: 0,
        wait: { kind: 'retrying', message: 'Retrying map task 7 after LISPING_E_JOB_THREW', error },
        error: null,
      },
      {
        id: 'job-b',
        name,
        status: 'failed',
        progress: progress(31, 0),
        counters: {},
        omittedCounters: 0,
        wait: null,
        error,
      },
      {
        id: 'job-a',
        name: 'word-count',
        status: 'succeeded',
        progress: progress(240, 16),
        counters: { words: 7 },
        omittedCounters: 0,
        wait: null,
        error: null,
      },
    ],
    attempts,
    omitted: { replicas: 0, jobs: 0, attempts: 0, failures: 0 },
    failures: [{ attempt: 'map-33/1.3', job: 'job-b', replica: replicas[0]?.id ?? '', error }],
  };
}

export const PRIMARY_DOWN = { message: 'Cannot reach the primary', hint: 'Start it.' };

/**
 * Starts the server of `lisping status --web` for the current test. Assign to `snapshot` to change
 * what it serves.
 */
export async function serveCluster(status: ClusterSnapshot['status']) {
  const snapshot: ClusterSnapshot = { address: 'primary:7070', status, error: null };
  const state = { snapshot };
  const server = await serveStatus(0, () => state.snapshot);
  onTestFinished(() => server.close());
  return Object.assign(state, server);
}
