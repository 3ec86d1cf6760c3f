import { describe, expect, test } from 'vitest';
import type { LinkFault } from './link-faults.ts';
import { Network } from './network.ts';

const FROM = 4;
const TO = 2;
const always = { at: 0, until: 10, target: 'a->b', perMille: 1000 } as const;

/** Routes five packets over the faulty link, each after one in the opposite direction. */
function routeFive(fault: LinkFault): { fate: string; delay: number; duplicateDelay: number }[] {
  const network = new Network('a', { latency: 100, jitter: 1, bytesPerMicrosecond: 100 });
  network.addFault(fault, FROM, TO);
  return [1, 2, 3, 4, 5].map((key) => {
    network.route(TO, FROM, key, 0);
    network.route(FROM, TO, key, 0);
    const { fate, delay, duplicateDelay } = network;
    return { fate, delay, duplicateDelay };
  });
}

describe('a link fault with a packet number', () => {
  test('drops only that packet', () => {
    const lost = routeFive({ ...always, kind: 'loss', packet: 3 }).map(
      (one) => one.fate === 'lost',
    );
    expect(lost).toEqual([false, false, true, false, false]);
  });

  test('delays only that packet', () => {
    const packets = routeFive({ ...always, kind: 'delay', by: 5_000, packet: 1 });
    expect(packets.map(({ delay }) => delay)).toEqual([5_100, 100, 100, 100, 100]);
  });

  test('duplicates only that packet, after the given delay', () => {
    const packets = routeFive({ ...always, kind: 'duplication', by: 700, packet: 2 });
    expect(packets.map(({ duplicateDelay }) => duplicateDelay)).toEqual([-1, 800, -1, -1, -1]);
  });
});
