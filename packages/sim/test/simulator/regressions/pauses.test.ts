// Bugs in which the primary counted its own pause, or a jump of its clock, as part of a duration.
import { expect, test } from 'vitest';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { entriesOf, runSchedule } from '../support/run-schedule.ts';

/** Longer than the shuffle timeout. */
const GAP = 310_000_000;

function jump(at: number): Fault {
  return { at, kind: 'clock', target: 'primary', until: at + 1, offset: GAP, drift: 0 };
}

function pause(at: number): Fault {
  return { at, kind: 'pause', target: 'primary', until: at + GAP };
}

// The whole gap between two reports counted as a stall, so the job failed.
test.each([jump(14_000_000), pause(14_000_000)])(
  'a $kind fault between two failed fetches does not fail the job',
  (fault) => {
    const target = 'replica-0<->replica-1,replica-2,replica-3';
    const cut: Fault = { at: 3_000_000, kind: 'cut', target, until: 25_000_000 };
    expect(runSchedule('default', { faults: [cut, fault] }).statuses).toEqual(['succeeded']);
  },
);

// The attempts that ran during the jump raised the mean duration, so no attempt counted as a
// straggler.
test('a straggler gets a speculative attempt after a clock jump', () => {
  const slow: Fault = {
    at: 5_000_000,
    kind: 'slow',
    target: 'replica-1',
    until: 100_000_000,
    factor: 10,
  };
  const usual = runSchedule('default', { faults: [slow] });
  const jumped = runSchedule('default', { faults: [slow, jump(2_000_000)] });
  expect(jumped.finishedAt).toBeLessThan(1.2 * usual.finishedAt);
});

test('the error of an outage does not count a clock jump', () => {
  const fullDisks = ['replica-0', 'replica-1'].map((target): Fault => ({
    at: 0,
    kind: 'disk-full',
    target,
    until: 100_000_000,
  }));
  const history = runSchedule('two replicas', { faults: [...fullDisks, jump(15_000_000)] });
  expect(entriesOf(history, 'job-outcome')).toMatchObject([
    { error: { message: expect.stringMatching(/ for \d\d s/) } },
  ]);
});

test('a clock jump does not bring the second cleanup forward', () => {
  const { finishedAt } = runSchedule('default', {});
  // The run lasts until the fault ends.
  const fault = { ...jump(finishedAt + 1_000_000), until: finishedAt + 60_000_000 };
  const deletions = runSchedule('default', { faults: [fault] }).effects.filter(
    ({ effect }) => effect.kind === 'store' && effect.operation.kind === 'delete-temporary',
  );
  expect(deletions.at(-1)?.at).toBeGreaterThan(finishedAt + 25_000_000);
});
