// The property in crashes.test.ts finds faults that are planted in the commit.
import { checkProperty } from '@lisping/test-support/properties';
import { expect, test } from 'vitest';
import { racingCommits, type PlantedFault } from './support/racing-commits.ts';

test.each<[string, PlantedFault]>([
  [
    'the lock is not exclusive',
    (files) => ({
      async createExclusive(location, bytes) {
        await files.delete(location);
        return await files.createExclusive(location, bytes);
      },
    }),
  ],
  [
    'the intent is recorded after the backup',
    (files) => {
      let recordIntent = async (): Promise<void> => {};
      return {
        async create(location, content) {
          if (location.endsWith('/backed-up')) await recordIntent();
          if (location.endsWith('.intent')) recordIntent = () => files.create(location, content);
          else await files.create(location, content);
        },
      };
    },
  ],
  [
    'an undo does not record that old files are returning',
    (files) => ({
      delete: async (location) =>
        location.endsWith('/backed-up') ? undefined : await files.delete(location),
    }),
  ],
])('finds the planted fault: %s', async (_name, planted) => {
  const details = await checkProperty(racingCommits(planted), {
    seed: 1,
    numRuns: 5000,
    endOnFailure: true,
  });
  expect(details.errorInstance).toMatchObject({ name: 'AssertionError' });
});
