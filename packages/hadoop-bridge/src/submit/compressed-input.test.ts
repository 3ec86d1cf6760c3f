// The preparation of compressed input for Hadoop.
import { expect, test } from 'vitest';
import type { Hdfs } from '../hdfs/hdfs.ts';
import { taskEnvironment } from '../streaming/environment.ts';
import { splitBytesForCommand, withStandIns } from './compressed-input.ts';
import { findSymptom } from './diagnose/symptoms.ts';

const [bzip2, gzip] = [
  { path: '/a.bz2', size: 500 },
  { path: '/b.gz', size: 500 },
];
const empty = { path: '/in/c.gz', size: 0 };

test('the hadoop command never splits a bzip2 file', () => {
  const plain = { path: '/d', size: 5000 };
  expect(splitBytesForCommand([gzip, plain], 100, true)).toBe(100);
  expect(splitBytesForCommand([bzip2, plain], 500, true)).toBe(500);
  expect(splitBytesForCommand([bzip2, gzip], 100, true)).toBeGreaterThan(500);
  expect(() => splitBytesForCommand([bzip2, plain], 100, true)).toThrow('splitting /a.bz2');
  expect(() => splitBytesForCommand([empty], null, true)).toThrow('/in/c.gz is an empty');
});

test('an empty compressed file gets a plain stand-in, and the job sees the original path', async () => {
  const created: string[] = [];
  const hdfs = { create: (path: string) => Promise.resolve(created.push(path)) } as unknown as Hdfs;
  const files = await withStandIns(hdfs, [gzip, empty, empty], '/.work');
  expect(created).toEqual([expect.stringMatching(/^\/\.work\/.*(?<!\.gz)$/)]);
  expect(files.map(({ path }) => path)).toEqual([gzip.path, created[0], created[0]]);
  const { inputFile } = taskEnvironment({ mapreduce_map_input_file: `hdfs://n:1${created[0]}` });
  expect(inputFile).toBe(empty.path);
});

test('explains a cluster without native zstd', () => {
  const line =
    'Error: java.lang.RuntimeException: native zStandard library not available: this version of libhadoop was built without zstd support.';
  expect(findSymptom([line])?.symptom.hint).toContain('hadoop checknative');
});
