// A whole property test, with its search and shrinking. property.test.ts tests what one of its
// calls does.
import { checkProperty } from '../support/properties.ts';
import * as fc from 'fast-check';
import { job, sum, type Emit } from 'lisping';
import { matchers } from 'lisping/testing';
import { expect, test } from 'vitest';

expect.extend(matchers);

test("a property finds a job that is wrong only in a reduce's third attempt", async () => {
  const wrong = job({
    map: (line, emit: Emit<string, number>) => emit(line, 1),
    reduce(line, ones, emit, { attempt }) {
      if (attempt !== 2) emit(line, sum(ones));
    },
  });
  const inputs = fc.array(fc.constant('a'));
  const property = fc.asyncProperty(inputs, fc.noShrink(fc.nat()), (lines, seed) =>
    expect(wrong).toSurviveFaults({ input: { lines }, seed, schedules: 1, shrink: false }),
  );
  const { counterexample, errorInstance } = await checkProperty(property, { seed: 1 });
  expect(counterexample?.[0]).toEqual(['a']);
  expect(String(errorInstance)).toMatch(/Replay id: \S+/);
});
