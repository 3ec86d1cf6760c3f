// Makes Hadoop, which decompresses the input itself, treat compressed files as the other hosts do.
// Left alone, it would split a bzip2 file and reject an empty gzip file.
import { compressionOf, LispingError, planSplits, type InputFile } from '@lisping/core';
import type { Hdfs } from '../hdfs/hdfs.ts';
import { standInPath } from '../streaming/environment.ts';
import { inParallel } from './in-parallel.ts';

const CONCURRENCY = 8;

export function isCompressed({ path }: InputFile): boolean {
  return compressionOf(path) !== null;
}

export function needsStandIn(file: InputFile): boolean {
  return file.size === 0 && isCompressed(file);
}

/** Replaces each empty compressed file by an empty plain file in `work`, which keeps its map task. */
export async function withStandIns(
  hdfs: Hdfs,
  files: readonly InputFile[],
  work: string,
): Promise<InputFile[]> {
  const standIn = ({ path }: InputFile): string => standInPath(work, path);
  const paths = [...new Set(files.filter(needsStandIn).map(standIn))];
  await inParallel(CONCURRENCY, paths, (path) => hdfs.create(path, new Uint8Array(0)));
  return files.map((file) => (needsStandIn(file) ? { ...file, path: standIn(file) } : file));
}

/**
 * The `hadoop` command plans its own splits, with one size for all files. Returns the size with
 * which it plans the same splits as Lisping. A null size means the block size.
 *
 * @throws LISPING_E_INPUT_COMPRESSED if there is no such size, or if a file needs a stand-in.
 */
export function splitBytesForCommand(
  files: readonly InputFile[],
  splitBytes: number | null,
  splittable: boolean,
): number | null {
  const empty = files.find(needsStandIn);
  if (empty !== undefined) {
    const text = `Input ${empty.path} is an empty compressed file, which the hadoop command cannot read`;
    throw new LispingError('LISPING_E_INPUT_COMPRESSED', text, {
      hint: 'Use --via http, or remove the file.',
    });
  }
  const isDivided = (file: InputFile): boolean =>
    planSplits([file], splitBytes, splittable).length > 1;
  const large = files.find(
    (file) => compressionOf(file.path) === 'bzip2' && isDivided({ ...file, path: '' }),
  );
  if (large === undefined) return splitBytes;
  const plain = files.find(isDivided);
  if (plain === undefined) return Number.MAX_SAFE_INTEGER;
  const text = `The hadoop command cannot split ${plain.path} without also splitting ${large.path}`;
  throw new LispingError('LISPING_E_INPUT_COMPRESSED', text, {
    hint: 'Use --via http, or pass a --split-bytes that is larger than every .bz2 file.',
  });
}
