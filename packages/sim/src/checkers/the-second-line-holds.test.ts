// A rule that stands behind another one is tested with both broken. That proves something only if the promise is kept
// when the first line alone is broken: then it is the second one that keeps it.
// @module-tag long
import { expect, test } from 'vitest';
import { hunt } from '../../mutants/hunting/hunt.ts';
import { loadMutant, mutantNames } from '../../mutants/hunting/corpus.ts';

const mutants = await Promise.all(
  mutantNames().map(async (name) => ({ name, ...(await loadMutant(name)) })),
);
const behind = mutants.flatMap(({ secondLine, ...mutant }) =>
  secondLine === undefined ? [] : [{ ...mutant, secondLine, promise: secondLine.promise }],
);

test('there are such rules', () => {
  expect(behind).not.toEqual([]);
});

test.each(behind)(
  '$name: $promise is broken with both lines, and not with the first alone',
  { timeout: 600_000 },
  async ({ promise: _, ...mutant }) => {
    const kill = await hunt(mutant);
    if (kill === null) return expect.unreachable('it breaks where both do');
    const onlyFirst = { ...mutant, edits: mutant.secondLine.first };
    expect(await hunt(onlyFirst, { schedules: 3 * kill.schedules })).toBeNull();
  },
);
