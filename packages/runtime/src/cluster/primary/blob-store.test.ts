// Tests that the blob store returns the bytes that it was given, or else reports corruption.
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { sha256Of } from '@lisping/runtime/bundle';
import { expect, test } from 'vitest';
import { createStores, putBlob, streamOf } from '../../../test/cluster/support/fixtures.ts';
import { readVerified } from './checksums.ts';

/** The bytes that one checksum covers. */
const BLOCK = 256 * 1024;
const CORRUPT = { code: 'LISPING_E_CLUSTER_CORRUPT' };

async function storeBlob(text: string) {
  const stores = createStores();
  const name = await putBlob(stores, text);
  const path = join(stores.blobs.directory, name);
  return { blobs: stores.blobs, name, path, stored: readFileSync(path) };
}

test.each([0, 1, BLOCK, BLOCK + 1, 2 * BLOCK + 9])(
  'returns a blob of %i bytes, and a range of it',
  async (size) => {
    const { blobs } = createStores();
    const data = randomBytes(size);
    const name = sha256Of(data);
    await blobs.put(name, streamOf(data.subarray(0, 7), data.subarray(7)));
    expect(sha256Of(await blobs.read(name))).toBe(name);
    const start = Math.floor(size / 3);
    const length = Math.floor(size / 2);
    const range = await buffer(readVerified({ ...blobs.get(name), start, length }));
    expect(sha256Of(range)).toBe(sha256Of(data.subarray(start, start + length)));
  },
);

test('deletes a blob that is cut at any length', async () => {
  const { blobs, name, path, stored } = await storeBlob('content');
  for (let length = 0; length < stored.length; length++) {
    writeFileSync(path, stored.subarray(0, length));
    await expect(blobs.read(name), `${length} bytes`).rejects.toMatchObject(CORRUPT);
    expect(readdirSync(blobs.directory)).toEqual([]);
  }
});

test('deletes a blob in which any byte has changed', async () => {
  const { blobs, name, path, stored } = await storeBlob('content');
  for (const [at, byte] of stored.entries()) {
    writeFileSync(path, stored.with(at, byte ^ 1));
    await expect(blobs.read(name), `byte ${at}`).rejects.toMatchObject(CORRUPT);
    expect(readdirSync(blobs.directory)).toEqual([]);
  }
});

test('keeps nothing of a body with another hash', async () => {
  const { blobs, staging } = createStores();
  await expect(blobs.put(sha256Of('a'), streamOf('b'))).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_CHANGED',
  });
  expect([...readdirSync(blobs.directory), ...readdirSync(staging)]).toEqual([]);
});
