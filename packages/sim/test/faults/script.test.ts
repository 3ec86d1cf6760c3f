import { expect, test } from 'vitest';
import { parseFaults } from '../../src/cluster/faults/parse.ts';
import { faultScript } from '../../src/faults/script.ts';
import { referenceWorkload } from '../../src/workload/reference/workload.ts';
import { simulate } from '../../src/run/simulate.ts';

test('a script produces a valid fault schedule', { tags: 'long' }, () => {
  const faults = faultScript()
    .after(2_000_000)
    .partition('replica-1', 'primary')
    .crash('replica-2', 'wiped')
    .hold('replica-0', 'store')
    .after(5_000_000)
    .repair('primary', 'replica-1')
    .bounce('replica-2')
    .release('replica-0', 'store')
    .pause('primary', 10_000)
    .slow('replica-0', 10, 3_000_000)
    .bounce('replica-0')
    .faults();
  expect(faults).toEqual([
    { at: 2_000_000, kind: 'cut', target: 'replica-1<->primary', until: 7_000_000 },
    { at: 2_000_000, kind: 'crash', target: 'replica-2', disk: 'wiped', until: 7_000_000 },
    { at: 2_000_000, kind: 'hold', target: 'replica-0<->store', until: 7_000_000 },
    { at: 7_000_000, kind: 'pause', target: 'primary', until: 7_010_000 },
    { at: 7_000_000, kind: 'slow', target: 'replica-0', until: 10_000_000, factor: 10 },
    { at: 7_000_000, kind: 'crash', target: 'replica-0', disk: 'kept', until: 7_000_001 },
  ]);
  expect(parseFaults(JSON.parse(JSON.stringify(faults)), 3)).toEqual(faults);
  const result = simulate({
    ...referenceWorkload(),
    jobName: 'word-count',
    replicas: 10,
    slots: 2,
    failRate: 0,
    seed: 'script',
    schedules: 1,
    keepGoing: false,
    faults,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
  });
  expect(result).toMatchObject({
    verdict: 'passed',
    faults: { crash: 2, cut: 1, hold: 1, pause: 1, slow: 1 },
  });
});

test('open partitions end with the script, and crashed nodes stay down', () => {
  const script = faultScript().partitionOneway('primary', 'replica-0').crash('replica-1').after(9);
  expect(script.faults()).toEqual([
    { at: 0, kind: 'cut', target: 'primary->replica-0', until: 9 },
    { at: 0, kind: 'crash', target: 'replica-1', disk: 'kept', until: null },
  ]);
});

test('rejects repair() and release() on a healthy link', () => {
  expect(() => faultScript().repair('replica-1', 'primary')).toThrow(/No partition between/);
  expect(() => faultScript().release('replica-1', 'primary')).toThrow(/No hold between/);
});

test('rejects a partition without a duration', () => {
  const script = faultScript().after(5).partition('replica-1', 'primary');
  expect(() => script.faults()).toThrow('The partition of replica-1<->primary has no duration');
});
