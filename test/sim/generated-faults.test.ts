// The matcher `toSurviveFaults` with lists of faults, as a job's own property tests use it.
import { caseCount } from '../support/cases.ts';
import * as fc from 'fast-check';
import { job, sum, type Emit } from 'lisping';
import { faultsArbitrary, matchers } from 'lisping/testing';
import { expect, test } from 'vitest';

expect.extend(matchers);

const input = { lines: ['b', 'a', 'b'] };
const lineCount = job({
  map: (line, emit: Emit<string, number>) => emit(line, 1),
  reduce: (line, ones, emit) => emit(line, sum(ones)),
});

test('a job survives generated fault lists', async () => {
  const property = fc.asyncProperty(faultsArbitrary({ replicas: 3, makespan: 5e6 }), (faults) =>
    expect(lineCount).toSurviveFaults({
      input,
      replicas: 3,
      faults,
      allowFatalFaults: true,
      seed: 's',
    }),
  );
  await fc.assert(property, { numRuns: caseCount(8, { quick: 2 }) });
});
