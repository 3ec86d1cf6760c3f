// Tests the rows that the summary of a run has only sometimes: the suggestion to sort by the
// partition columns, and the replicas that have failed.
import { expect, test } from 'vitest';
import { PLAIN } from '../terminal/output.ts';
import { clusterRows, smallFilesNote } from './summary.ts';

const MIB = 1024 * 1024;

function files(count: number, bytes: number): { bytes: number }[] {
  return Array.from({ length: count }, () => ({ bytes }));
}

test('the note counts the small files, and suggests sortBy()', () => {
  const parts = [...files(500, MIB - 1), ...files(3, MIB)];
  const note = smallFilesNote({ added: 200, replaced: 50 }, parts, PLAIN).join('\n');
  expect(note).toMatch(/Note +500 files are smaller than 1 MiB.*sortBy\(\)/s);
});

test('there is no note for fewer than 500 small files', () => {
  const parts = [...files(499, 1), ...files(500, MIB)];
  expect(smallFilesNote({ added: 1, replaced: 0 }, parts, PLAIN)).toEqual([]);
});

test('there is no note if sorting could not halve the number of files', () => {
  expect(smallFilesNote({ added: 200, replaced: 51 }, files(500, 1), PLAIN)).toEqual([]);
});

test('a run on a cluster names the replicas that have failed, if there are any', () => {
  expect(clusterRows({ jobId: 'j' }, PLAIN)).toEqual([expect.stringMatching(/Job +j$/)]);
  const failed = { lostReplicas: ['a:1', 'b:1'], suspectReplicas: ['c:1'] };
  expect(clusterRows({ jobId: 'j', ...failed }, PLAIN).slice(1)).toEqual([
    expect.stringMatching(/Lost +2 replicas stopped responding.*a:1.*b:1$/),
    expect.stringMatching(/Suspect +1 replica did not respond.*c:1$/),
  ]);
});
