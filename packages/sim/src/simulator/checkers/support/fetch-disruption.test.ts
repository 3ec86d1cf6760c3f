import { expect, test } from 'vitest';
import type { Fault } from '../../cluster/faults/fault.ts';
import { FaultHistory } from './fault-history.ts';
import { measureFetchDisruption } from './fetch-disruption.ts';

const SECOND = 1_000_000;

const cut = (target: string, from: number, to: number) =>
  ({ at: from * SECOND, kind: 'cut', target, until: to * SECOND }) as const;
const cutAll = (from: number, to: number) => cut('*<->*', from, to);

/** Returns the disruption in seconds, on three replicas that recover within 10 s. */
function measure(acted: readonly (Fault & { until: number })[], end: number): number {
  const faults = new FaultHistory();
  for (const fault of acted) {
    faults.faultApplied(fault.at, fault);
    faults.faultEnded(fault.until, fault);
  }
  const context = { faults, replicas: 3, recovery: 10 * SECOND };
  return measureFetchDisruption(context, end * SECOND) / SECOND;
}

test.each([
  ['all links for a minute', [cutAll(0, 60)], 60, 60],
  ['all links for two half minutes', [cutAll(0, 30), cutAll(31, 61)], 65, 60],
  ['all links twice at once', [cutAll(0, 59), cutAll(1, 59)], 60, 59],
  ['all links, mostly after the failure', [cutAll(0, 110), cutAll(200, 400)], 7, 7],
  ['all links, long before the failure', [cutAll(0, 100)], 111, 0],
  ['all links, minutes apart', [cutAll(0, 50), cutAll(600, 650)], 650, 50],
  ['a minority', [cut('replica-1<->*', 0, 600)], 600, 0],
  ['the store', [cut('store<->*', 0, 600)], 600, 0],
])('a cut of %s', (_name, faults, end, expected) => {
  expect(measure(faults, end)).toBe(expected);
});

test.each<[Partial<Fault>, number]>([
  [{ kind: 'delay', by: 2_000_000, perMille: 1000 }, 60],
  [{ kind: 'delay', by: 1, perMille: 1000 }, 0],
  [{ kind: 'loss', perMille: 1 }, 0],
  [{ kind: 'hold', message: 'report' }, 0],
])('only a fault that can fail a fetch counts: %j', (fields, expected) => {
  const fault = { ...cutAll(0, 60), ...fields } as Fault & { until: number };
  expect(measure([fault], 60)).toBe(expected);
});
