import { expect, test } from 'vitest';
import { computeDigest, findDifference, type AppendSources } from './append-digest.ts';

function sourcesOf(size: number, kind: string, value: string): AppendSources {
  return {
    parameters: [['day', '2026-03-01']],
    listContents: async () => [[{ size, checksum: { kind, value } }]],
    listSizes: async () => [size],
  };
}

/** Tables hold such digests, so this value must never change. */
const STORED = 'uGx5av.b6yQRZMQDrW41vgb';

test('the digest of an input is the one that tables have stored', async () => {
  expect(await computeDigest(sourcesOf(10, 'sha256', 'a'))).toBe(STORED);
});

test.each([
  [10, 'sha256', 'a', null],
  [10, 'sha256', 'b', 'files'],
  [10, 'etag', 'b', null],
  [11, 'etag', 'b', 'files'],
])('%i bytes with the %s %s differ in: %s', async (size, kind, value, difference) => {
  expect(await findDifference(STORED, sourcesOf(size, kind, value))).toBe(difference);
});
