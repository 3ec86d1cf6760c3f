import { NO_WATCHERS } from '@lisping/bundle/host';
import { job, pipeline, sum, type AnyJob } from '@lisping/core';
import { programOf } from '@lisping/driver';
import { FileSystems } from '@lisping/io';
import { NO_KNOBS, parseFaults, type FaultGenerator } from '@lisping/sim';
import { expect, test } from 'vitest';
import { simulatePasses } from './engine.ts';

const counting = (name: string): AnyJob =>
  job({
    name,
    map(record: unknown, emit) {
      emit(String(record), 1);
    },
    combine: sum,
    reduce(line, counts, emit) {
      emit(line, sum(counts));
    },
  });

const at = 4_000_000;
const cancelled = parseFaults([{ at, kind: 'cancel', target: 'client' }], 3);
const full = parseFaults([{ at, kind: 'store-full', target: 'store', until: 900_000_000 }], 3);

/** Injects faults into schedule 0 only, which is the one that runs with the base seed. */
const firstScheduleOnly =
  (faults: typeof full): FaultGenerator =>
  (seed) =>
    seed === 'first' ? faults : [];

test('sums canceled and failed jobs over all passes', async () => {
  const { jobs } = pipeline(['one', 'two', 'three'].map(counting));
  const fileSystems = new FileSystems(() => expect.unreachable());
  const loaded = {
    jobs,
    program: programOf(jobs, fileSystems),
    fileSystems,
    inputs: [{ name: '', path: 'in', bytes: Buffer.from('a\nb\n'), isEmbedded: true }],
    jobHash: null,
    splitBytes: null,
    reduces: 1,
    locator: null,
    fingerprint: '',
    loadAnew: null,
    sideFiles: {},
    watchers: NO_WATCHERS,
  };
  const environment = { passed: { TZ: 'UTC' }, unpassed: [] };
  const options = {
    environment,
    strict: false,
    warnings: [],
    directory: () => expect.unreachable(),
    makespans: [],
    traceOf: () => null,
    replicas: 3,
    slots: 2,
    failRate: 0,
    seed: 'first',
    schedules: 3,
    keepGoing: true,
    parameters: {},
    memo: true,
    knobsOf: () => NO_KNOBS,
    faultsOf: (pass: number) => firstScheduleOnly(pass === 1 ? full : cancelled),
  };
  const { total, results } = await simulatePasses(loaded, options);
  expect(results).toHaveLength(3);
  expect(total).toMatchObject({ verdict: 'passed', cancelled: 2, failedJobs: 1 });
});
