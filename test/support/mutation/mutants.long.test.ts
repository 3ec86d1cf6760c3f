// Checks that the mutants still apply to the sources.
import { expect, test } from 'vitest';
import { applyEdits } from './engine/build.ts';
import { MUTANTS } from './mutants/index.ts';

test('every anchor matches exactly once', () => {
  for (const { name, edits } of MUTANTS) expect.soft(() => applyEdits(edits), name).not.toThrow();
});

test('mutant names are unique', () => {
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
});
