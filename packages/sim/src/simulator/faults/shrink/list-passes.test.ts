import { expect, test } from 'vitest';
import type { Fault } from '../../cluster/faults/fault.ts';
import { advanceLaterFault, removeFaults, replaceLastFault, type Trials } from './list-passes.ts';

// The cluster heals when the last fault ends, so a fault can be needed only for its end time.
test('replaceLastFault extends another fault in place of one that only postpones healing', () => {
  const cut = { at: 0, kind: 'cut', target: 'client->primary' } as const;
  const faults: readonly Fault[] = [
    { ...cut, until: 1_000_000 },
    { at: 2, kind: 'slow', target: 'replica-0', until: 5_000_000, factor: 2 },
  ];
  const trials: Trials<Fault> & { best: Trials<Fault>['best'] } = {
    best: { seed: 'a', faults },
    exhausted: false,
    valid: (fault) => fault as unknown as Fault,
    improves({ faults: tried = [] }) {
      const hasCut = tried.some(({ kind }) => kind === 'cut');
      const healsLate = tried.some((fault) => 'until' in fault && fault.until === 5_000_000);
      if (hasCut && healsLate) this.best = { seed: 'a', faults: tried };
      return hasCut && healsLate;
    },
  };
  replaceLastFault(trials);
  expect(trials.best.faults).toEqual([{ ...cut, until: 5_000_000 }]);
});

test('advanceLaterFault starts a fault earlier in place of one that only stalls until then', () => {
  const pause = { kind: 'pause', target: 'primary', until: 9_000_000 } as const;
  const faults: readonly Fault[] = [
    { at: 1_000, kind: 'journal-slow', target: 'primary', until: 3_000_000, by: 300_000 },
    { ...pause, at: 2_000_000 },
  ];
  const trials: Trials<Fault> & { best: Trials<Fault>['best'] } = {
    best: { seed: 'a', faults },
    exhausted: false,
    valid: (fault) => fault as unknown as Fault,
    improves({ faults: tried = [] }) {
      const pausesEarly = tried.some(({ kind, at }) => kind === 'pause' && at === 1_000);
      if (pausesEarly) this.best = { seed: 'a', faults: tried };
      return pausesEarly;
    },
  };
  expect(advanceLaterFault(trials)).toBe(true);
  expect(trials.best.faults).toEqual([{ ...pause, at: 1_000 }]);
});

test('the passes do no more work on a long schedule once the budget is spent', () => {
  const faults = Array.from({ length: 20_000 }, (_, at) => ({
    at,
    kind: 'pause',
    target: 'a',
    until: 1e6,
  }));
  const best = { seed: 's', faults };
  const trials = { best, exhausted: true, improves: () => false, valid: () => faults[0]! };
  removeFaults(trials, 0);
  replaceLastFault(trials);
  expect(advanceLaterFault(trials)).toBe(false);
});
