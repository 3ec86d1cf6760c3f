// Checks that the mutants still apply to the sources, and that the engine tells a bug from no bug.
import { expect, test } from 'vitest';
import { applyEdits } from './engine/build.ts';
import { findKill } from './engine/search.ts';
import { mutantNamed, MUTANTS } from './mutants/index.ts';

test('every anchor matches exactly once', () => {
  for (const { name, edits } of MUTANTS) expect.soft(() => applyEdits(edits), name).not.toThrow();
});

test('mutant names are unique', () => {
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
});

test('a copy without edits survives', { tags: 'long' }, async () => {
  expect(await findKill({ edits: [] }, { schedules: 90 })).toBeNull();
});

// The program that this project descends from merged the partial results of its peers with a
// dictionary update, so a word that two replicas had mapped lost one of its counts.
test('overwriting partial results is detected as wrong output', { tags: 'long' }, async () => {
  const kill = await findKill(mutantNamed('partial-results-overwrite'), { schedules: 10 });
  expect(kill?.failedChecks.map(({ detail }) => detail)).toEqual([
    expect.stringMatching(/part \d differs/i),
  ]);
});
