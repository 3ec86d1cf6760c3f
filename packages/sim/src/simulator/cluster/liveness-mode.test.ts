// The two knobs that expose hidden hangs: liveness mode and speculation off.
import { expect, test } from 'vitest';
import { clusterOptions, runSchedule } from '../../../test/simulator/support/run-schedule.ts';
import type { Fault } from './faults/fault.ts';
import { simulate } from '../run/simulate.ts';
import { chooseMinority } from './liveness-mode.ts';

const briefly = { at: 2_000_000, until: 2_500_000 };
const pause = (target: string): Fault => ({ kind: 'pause', target, ...briefly });
const cut = (target: string): Fault => ({ kind: 'cut', target, ...briefly });

test('the primary and a majority of the replicas always heal', () => {
  const permanent = [pause('replica-3'), cut('replica-0->replica-3'), cut('replica-1<->*')];
  const hold: Fault = { kind: 'hold', target: 'replica-3->primary', message: 'report', ...briefly };
  const healing = [pause('primary'), cut('*->primary'), pause('replica-2'), hold];
  const minority = chooseMinority([...permanent, ...healing], 5);
  expect([...minority.replicas]).toEqual(['replica-3', 'replica-1']);
  expect([...minority.faults]).toEqual(permanent);
  expect(chooseMinority(permanent, 2).faults.size).toBe(0);
});

test.each([
  ['primary,replica-0<->store', []],
  ['primary,replica-0<->replica-1,replica-2,replica-3,replica-4', []],
  ['primary,replica-0<->replica-1,replica-2', ['replica-1', 'replica-2']],
])('the cut %s stays only if one whole end fits in the minority', (link, outside) => {
  const { replicas, faults } = chooseMinority([cut(link)], 5);
  expect([...replicas]).toEqual(outside);
  expect(faults.size).toBe(outside.length > 0 ? 1 : 0);
});

test('a replica that never restarts counts toward the minority', () => {
  const crash: Fault = {
    kind: 'crash',
    target: 'replica-0',
    at: 3_000_000,
    until: null,
    disk: 'kept',
  };
  expect([...chooseMinority([pause('replica-1'), crash], 3).faults]).toEqual([crash]);
});

test('a fault outside the core ends only after the job has finished', () => {
  const events: string[] = [];
  const { verdict } = simulate({
    ...clusterOptions('default'),
    faults: [pause('replica-0'), pause('primary')],
    knobs: { livenessMode: true },
    observe: () => [
      {
        faultEnded: (_now, { target }) => void events.push(`${target} healed`),
        jobCompleted: () => void events.push('job finished'),
      },
    ],
  });
  expect(verdict).toBe('passed');
  expect(events).toEqual(['primary healed', 'job finished', 'replica-0 healed']);
});

test('with speculation off, a straggler gets no second attempt', () => {
  const faults: Fault[] = [
    { kind: 'slow', target: 'replica-0', at: 1_000_000, until: 200_000_000, factor: 10 },
  ];
  const on = runSchedule('default', { faults }).tasks;
  const off = runSchedule('default', { faults, knobs: { noSpeculation: true } }).tasks;
  expect(on.map.attempts).toBeGreaterThan(on.map.total);
  expect(off.map.attempts).toBe(off.map.total);
});
