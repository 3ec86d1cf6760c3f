// Fetching the output is all or nothing. When one part fails, the concurrent downloads must stop
// before the directory is removed, and the original error must be the one reported.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { LispingError } from '@lisping/core';
import {
  DEFAULT_NAMING,
  localFileSystem,
  OutputCommitter,
  toLocation,
  type FileRef,
} from '@lisping/storage/io';
import { beforeEach, expect, test } from 'vitest';
import { findParts, readParts } from './parts.ts';

let here: string;
beforeEach(() => {
  here = mkdtempSync(join(tmpdir(), 'lisping-fetch-'));
  return () => rmSync(here, { recursive: true });
});

type Files = Parameters<typeof readParts>[0];

/** A fake HDFS with slow files in /out. Reading the file named `broken` fails. */
function hdfsWith(names: readonly string[], broken?: string): Files {
  const status = { kind: 'file', size: 1, version: '1' } as const;
  const read = async function* ({ path }: FileRef): AsyncGenerator<Buffer> {
    for (let chunk = 0; chunk < 20; chunk++) {
      await sleep(1);
      if (path === `/out/${broken}` && chunk === 2)
        throw new LispingError('LISPING_E_HDFS_DENIED', 'Permission denied');
      const line = Buffer.from(`line ${chunk}\n`);
      yield path.endsWith('.gz') ? gzipSync(line) : line;
    }
  };
  return { list: async () => names.map((name) => ({ name, status })), read };
}

const PARTS = Array.from({ length: 12 }, (_, n) => `part-${String(n).padStart(5, '0')}`);
const format = { kind: 'text', header: '', quote: undefined } as const;
const emptyFiles = {
  bytes: new Uint8Array(),
  binarySuffix: null,
  needsSchema: false,
  named: [],
  alphabet: undefined,
};
const outputs = [{ directory: '', count: PARTS.length, records: 0, emptyFiles }];
const fetching = async () => ({
  fetch: await OutputCommitter.open(localFileSystem, toLocation(join(here, 'out')), {
    mode: { kind: 'create' },
    lacksFlags: true,
  }),
});

async function readOutput(
  files: Files,
  output: string,
  options: { fetch: OutputCommitter | null; stop: AbortSignal; compress?: 'gzip' },
): ReturnType<typeof readParts> {
  const { stored } = await findParts(files, output, outputs, () => ({
    ...DEFAULT_NAMING,
    compress: options.compress,
  }));
  return await readParts(
    files,
    stored.map((part) => ({ ...part, format })),
    { ...options, output },
  );
}

test('leaves no files if one part cannot be read', async () => {
  const stop = new AbortController().signal;
  const failing = readOutput(hdfsWith(PARTS, 'part-00004'), '/out', {
    ...(await fetching()),
    stop,
  });
  await expect(failing).rejects.toMatchObject({ code: 'LISPING_E_HDFS_DENIED' });
  expect(readdirSync(here)).toEqual([]);
});

test('leaves no files if it is interrupted', async () => {
  const interruption = new AbortController();
  const fetched = readOutput(hdfsWith(PARTS), '/out', {
    ...(await fetching()),
    stop: interruption.signal,
  });
  setTimeout(() => interruption.abort(), 10);
  await expect(fetched).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED' });
  expect(readdirSync(here)).toEqual([]);
});

test('counts the decompressed lines of gzip parts, and rejects plain ones in their place', async () => {
  const names = PARTS.map((name) => `${name}.gz`);
  const stop = new AbortController().signal;
  const options = { fetch: null, stop, compress: 'gzip' } as const;
  const parts = await readOutput(hdfsWith(names), '/out', options);
  expect(parts.map(({ name, records }) => [name, records])).toEqual(
    names.map((name) => [name, 20]),
  );
  await expect(readOutput(hdfsWith(PARTS), '/out', options)).rejects.toThrow('overrode');
  await expect(readOutput(hdfsWith(names, names[1]), '/out', options)).rejects.toMatchObject({
    code: 'LISPING_E_HDFS_DENIED',
  });
});

test('rejects compressed parts', async () => {
  const compressed = PARTS.map((name) => `${name}.deflate`);
  const stop = new AbortController().signal;
  const read = readOutput(hdfsWith(compressed), '/out', { fetch: null, stop });
  await expect(read).rejects.toMatchObject({
    message: expect.stringMatching(/part-00000.deflate/),
  });
});

test('copies every part and writes _SUCCESS', async () => {
  const stop = new AbortController().signal;
  const parts = await readOutput(hdfsWith(PARTS), '/out', { ...(await fetching()), stop });
  expect(parts.map(({ name, records }) => [name, records])).toEqual(
    PARTS.map((name) => [name, 20]),
  );
  expect(readdirSync(join(here, 'out')).sort()).toEqual(['_SUCCESS', ...PARTS]);
});
