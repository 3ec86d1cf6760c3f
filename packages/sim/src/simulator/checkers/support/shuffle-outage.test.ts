import { expect, test } from 'vitest';
import type { Fault } from '../../cluster/faults/fault.ts';
import { hasShuffleOutage } from './shuffle-outage.ts';

const cut = (target: string, from: number, to: number): Fault => ({
  at: from * 1_000_000,
  kind: 'cut',
  target,
  until: to * 1_000_000,
});

test.each<[string, Fault[], boolean]>([
  ['all links for a minute', [cut('*<->*', 0, 60)], true],
  ['all links for two half minutes', [cut('*<->*', 0, 30), cut('*<->*', 31, 61)], true],
  ['all links for less, twice at once', [cut('*<->*', 0, 59), cut('*<->*', 1, 59)], false],
  ['a minority', [cut('replica-1<->*', 0, 600)], false],
  ['the store', [cut('store<->*', 0, 600)], false],
])('a cut of %s', (_name, faults, expected) => {
  expect(hasShuffleOutage({ lease: 10_000_000 }, faults, 3)).toBe(expected);
  expect(hasShuffleOutage({}, faults, 3)).toBe(false);
});

test.each<[Partial<Fault>, boolean]>([
  [{ kind: 'delay', by: 2_000_000, perMille: 1000 }, true],
  [{ kind: 'delay', by: 1, perMille: 1000 }, false],
  [{ kind: 'loss', perMille: 1 }, false],
  [{ kind: 'hold', message: 'report' }, false],
])('only a fault that can fail a fetch counts: %j', (fields, expected) => {
  const fault = { ...cut('*<->*', 0, 60), ...fields } as Fault;
  expect(hasShuffleOutage({ lease: 10_000_000 }, [fault], 3)).toBe(expected);
});
