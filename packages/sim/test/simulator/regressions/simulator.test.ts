// Bugs in the simulator's model of transfers and of long or overlapping faults.
import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { simulateModel, type ModelResult } from '../support/model/simulate-model.ts';
import { runSchedule } from '../support/run-schedule.ts';

// The idle timeout once included the transfer time, so no segment over 100 MB ever arrived.
describe('large transfers', () => {
  const GB = 1e9;

  function sort(shuffleBytes: number, outputBytes: number, faults: Fault[] = []): ModelResult {
    const tasks = (count: number) => ({ count, durations: [1_000_000] });
    const reduces = tasks(shuffleBytes === 0 ? 0 : 1);
    const job = { id: 'sort', after: 0, maps: tasks(2), reduces, inputBytes: GB };
    return simulateModel({
      workload: { name: 'large', jobs: [{ ...job, shuffleBytes, outputBytes }] },
      replicas: 3,
      slots: 1,
      failRate: 0,
      seed: 'large',
      schedules: 1,
      keepGoing: false,
      faults,
    });
  }

  test.each([
    { data: 'segments of 5 GB', shuffle: 10 * GB, output: 0, seconds: 50 },
    { data: 'a part of 50 GB', shuffle: 1_000, output: 50 * GB, seconds: 500 },
    { data: 'map-only parts of 1 GB', shuffle: 0, output: 2 * GB, seconds: 10 },
  ])('transferring $data runs at 100 MB/s without a timeout', ({ shuffle, output, seconds }) => {
    const { verdict, model, tasks } = sort(shuffle, output);
    expect(verdict).toBe('passed');
    expect(model.makespan / 1e6).toBeGreaterThan(seconds);
    expect(model.makespan / 1e6).toBeLessThan(seconds + 5);
    expect(tasks.map.attempts).toBe(2);
  });

  test('an upload over a cut link times out without waiting for the transfer time', () => {
    const cuts = [0, 1, 2].map((index): Fault => ({
      at: 0,
      kind: 'cut',
      target: `replica-${index}->store`,
      until: 1_500_000,
    }));
    const { verdict, model } = sort(0, 100 * GB, cuts);
    expect(verdict).toBe('passed');
    expect(model.makespan / 1e6).toBeGreaterThan(503);
    expect(model.makespan / 1e6).toBeLessThan(510);
  });
});

describe('long faults', () => {
  const runAlone = (...faults: Fault[]) => runSchedule('two replicas', { replicas: 1, faults });
  const slowDisk = { kind: 'disk-slow', target: 'replica-0', at: 0 } as const;
  const stalledDisk = { ...slowDisk, factor: 10_000, until: 10_000_000 };

  test('a write to a stalled disk speeds up when the fault ends', () => {
    expect(runAlone(stalledDisk).finishedAt).toBeLessThan(50_000_000);
  });

  test('a write speeds up to the rate of a second fault that is still active', () => {
    const { finishedAt } = runAlone(stalledDisk, { ...slowDisk, factor: 2, until: 300_000_000 });
    expect(finishedAt).toBeLessThan(50_000_000);
  });

  test('the deadline starts after a slow journal has drained its backlog', () => {
    const { statuses, finishedAt } = runAlone({
      kind: 'journal-slow',
      target: 'journal',
      at: 1_000_000,
      until: 13_000_000,
      by: 80_000_000,
    });
    expect(statuses).toEqual(['succeeded']);
    expect(finishedAt).toBeGreaterThan(80_000_000);
  });
});

// The deadline counted a foreign job's part as finished work, and left no time for the upload.
test('a job that finds a foreign part has time to upload its own', () => {
  const { statuses } = runSchedule('default', {
    replicas: 1,
    reduces: 1,
    splitBytes: 1 << 20,
    seed: 'eaac0d21d0d763b4',
    knobs: { page: 1, extraTransferTime: 25_000_000, outputExists: 'part' },
    faults: [{ at: 11_003_659, kind: 'cut', target: 'replica-0<->primary', until: 18_988_038 }],
  });
  expect(statuses).toEqual(['failed']);
});
