// The fast-check arbitrary of fault schedules generates valid schedules, and shrinks them.
import { checkProperty } from '@lisping/test-support/properties';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { faultsArbitrary } from '../../../src/simulator/arbitraries.ts';
import { parseFaults } from '../../../src/simulator/cluster/faults/parse.ts';
import { referenceWorkload } from '../../../src/simulator/workload/reference/workload.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';

const REPLICAS = 3;
const setting = { replicas: REPLICAS, makespan: 20_000_000, maps: 6, reduces: 2 };
const reference = referenceWorkload();

test('generated schedules are valid, pass all checks, and mostly let the job succeed', async () => {
  const numRuns = caseCount(200, { quick: 6, ci: 50 });
  let succeeded = 0;
  await fc.assert(
    fc.property(faultsArbitrary(setting), (faults) => {
      expect(parseFaults(JSON.parse(JSON.stringify(faults)), REPLICAS)).toEqual(faults);
      const result = simulate({
        ...reference,
        inputs: reference.inputs.map(({ path, bytes }) => ({
          path,
          bytes: bytes.subarray(0, 6000),
        })),
        reduces: setting.reduces,
        jobName: 'word-count',
        replicas: REPLICAS,
        slots: 2,
        failRate: 0,
        seed: 'drawn',
        schedules: 1,
        keepGoing: false,
        faults: () => faults,
        parameters: {},
        memo: true,
        taskTimeoutMs: Infinity,
      });
      expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
      if (result.output.records > 0) succeeded++;
    }),
    { numRuns },
  );
  // A tenth of the jobs may fail. The constant allows for chance in a small sample.
  expect(numRuns - succeeded).toBeLessThanOrEqual(0.1 * numRuns + 4);
});

test('fast-check shrinks a counterexample to the one relevant fault', async () => {
  const isAboutPrimary = (target: string): boolean => target === 'primary';
  const found = await checkProperty(
    fc.property(
      faultsArbitrary(setting),
      (faults) => !faults.some(({ kind, target }) => kind === 'pause' && isAboutPrimary(target)),
    ),
    { numRuns: 2000, seed: 1 },
  );
  expect(found.counterexample).toEqual([[{ at: 0, kind: 'pause', target: 'primary', until: 1 }]]);
});
