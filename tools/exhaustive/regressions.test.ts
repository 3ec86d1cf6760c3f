// Schedules with which the exhaustive search found protocol bugs.
import { describe, expect, test } from 'vitest';
import { VARIANTS } from '@lisping/test-support/variants';
import { parseFaults } from '../../packages/sim/src/simulator/cluster/faults/parse.ts';
import { failedCheck, VariantRunner } from './variant-runner.ts';

function violation(variant: string, json: readonly object[]): string | null {
  const found = VARIANTS.find(({ name }) => name === variant);
  if (found === undefined) throw new Error(`Unknown variant ${variant}`);
  const run = new VariantRunner(found).prepare(parseFaults(json, found.replicas));
  return failedCheck(run, run.schedule.run(run.checks.observers));
}

const duplicate = { kind: 'duplication', until: 22_001, perMille: 1000, packet: 1, by: 4_600_000 };
const permanentCrash = { kind: 'crash', disk: 'wiped', until: null };

describe('bugs found by the exhaustive search', () => {
  test('a duplicate store request does not recreate _temporary after the job has ended', () => {
    expect(
      violation('baseline', [{ ...duplicate, at: 22_000, target: 'primary->store' }]),
    ).toBeNull();
  });

  test('a reduce does not keep the only slot from a map whose output was lost', () => {
    const faults = [
      { ...permanentCrash, at: 1_519_000, target: 'replica-0' },
      { kind: 'pause', at: 2_008_000, target: 'primary', until: 6_608_000 },
    ];
    expect(violation('nondeterministic', faults)).toBeNull();
  });

  test('a reduce does not use a stale segment that arrives after a newer version is announced', () => {
    const faults = [
      {
        kind: 'crash',
        disk: 'unsynced-lost',
        at: 1_010_000,
        target: 'replica-0',
        until: 5_610_000,
      },
      { kind: 'journal-slow', at: 4_515_000, target: 'primary', until: 4_515_001, by: 4_000_000 },
    ];
    expect(violation('three-replicas', faults)).toBeNull();
  });

  test('the job finishes when one replica cannot reach the other', () => {
    const cut = { kind: 'cut', at: 7_428_000, target: 'replica-0->replica-1', until: 37_428_000 };
    expect(violation('slow-map-one-slot', [cut])).toBeNull();
  });

  test('the job finishes when a replica re-registers with several pages of reports', () => {
    const faults = [
      { kind: 'journal-slow', at: 529_000, target: 'primary', until: 529_001, by: 4_000_000 },
      { kind: 'cut', at: 1_028_000, target: 'replica-0->primary', until: 5_628_000 },
    ];
    expect(violation('paged', faults)).toBeNull();
  });
});
