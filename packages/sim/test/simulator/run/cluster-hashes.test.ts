// Runs a few schedules of the swarm on each small cluster. They must pass every check, and give the
// recorded trace hashes, which change with any change of the protocol's behavior in these
// schedules. After an intended change, record them again and say in the commit message why they
// changed:
//
//   REWRITE=1 npx vitest run packages/sim/test/simulator/run/cluster-hashes.test.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CLUSTERS, optionsFor } from '@lisping/test-support/clusters';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { swarmKnobs } from '../../../src/simulator/search/swarm/swarm-knobs.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';

const HASHES = new URL('../../../testdata/simulator/cluster-hashes.txt', import.meta.url);
const SCHEDULES = 8;

test('the swarm passes on every cluster, and gives the recorded hashes', () => {
  const hashes = CLUSTERS.map((cluster) => {
    const { checks, traceHash } = simulate({
      ...optionsFor(cluster),
      schedules: SCHEDULES,
      keepGoing: true,
      faults: swarmFaults,
      knobs: swarmKnobs,
    });
    expect(
      checks.filter(({ ok }) => !ok),
      cluster.name,
    ).toEqual([]);
    return `${traceHash}  ${cluster.name}\n`;
  }).join('');
  if (process.env['REWRITE'] === '1') writeFileSync(HASHES, hashes);
  expect(hashes, 'If the change is intended, rerun with REWRITE=1').toBe(
    readFileSync(HASHES, 'utf8'),
  );
});
