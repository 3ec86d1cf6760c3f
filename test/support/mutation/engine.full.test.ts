// Checks that the mutation engine tells a bug from no bug.
import { expect, test } from 'vitest';
import { findKill } from './engine/search.ts';
import { mutantNamed } from './mutants/index.ts';

test('a copy without edits survives', async () => {
  expect(await findKill({ edits: [] }, { schedules: 90 })).toBeNull();
});

// The program that this project descends from merged the partial results of its peers with a
// dictionary update, so a word that two replicas had mapped lost one of its counts.
test('overwriting partial results is detected as wrong output', async () => {
  const kill = await findKill(mutantNamed('partial-results-overwrite'), { schedules: 10 });
  expect(kill?.failedChecks.map(({ detail }) => detail)).toEqual([
    expect.stringMatching(/part \d differs/i),
  ]);
});
