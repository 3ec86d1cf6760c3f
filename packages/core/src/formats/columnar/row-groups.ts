// The layout that Parquet and ORC share. A file is a sequence of row groups, which ORC calls
// stripes. A group stores each column in separate chunks of bytes.
import type { ByteRange, RangeReader } from '@lisping/core';
import { assertWithin, LIMITS } from './limits.ts';

/**
 * Whole rows are about ten times as large as their file, but most programs use only some columns.
 */
export const COMPRESSION_RATIO = 4;

export interface RowGroup extends ByteRange {
  readonly rows: number;
}

/**
 * Divides a file of `size` bytes. As in parquet-java, a group belongs to the split that would hold
 * its middle.
 */
export function splitBetweenGroups(
  groups: readonly RowGroup[],
  size: number,
  splitBytes: number,
): ByteRange[] {
  const starts = [0];
  for (const { start, length } of groups.slice(1))
    if (start + length / 2 - starts.at(-1)! > splitBytes && start > starts.at(-1)!)
      starts.push(start);
  return starts.map((start, at) => ({ start, length: (starts[at + 1] ?? size) - start }));
}

export function groupsInSplit<G extends RowGroup>(
  groups: readonly G[],
  { start, length }: ByteRange,
): G[] {
  return groups.filter((group) => group.start >= start && group.start < start + length);
}

/** A range that consists of adjacent chunks. */
interface ChunkRun<Chunk> {
  readonly start: number;
  length: number;
  readonly members: Chunk[];
}

const endOf = ({ start, length }: ByteRange): number => start + length;

/** Returns the ranges that `readChunks` requests, in order. */
export function joinAdjacent<Chunk extends ByteRange>(chunks: readonly Chunk[]): ChunkRun<Chunk>[] {
  const runs: ChunkRun<Chunk>[] = [];
  for (const chunk of chunks.toSorted((a, b) => a.start - b.start)) {
    const run = runs.at(-1);
    const isAdjacent = run !== undefined && endOf(run) === chunk.start;
    if (isAdjacent && run.length + chunk.length <= LIMITS.chunkBytes.max) {
      run.length += chunk.length;
      run.members.push(chunk);
    } else runs.push({ start: chunk.start, length: chunk.length, members: [chunk] });
  }
  return runs;
}

/** Reads a footer. One that would start before the file is corrupt, whatever its length. */
export function* fetchFooter(range: ByteRange): RangeReader<Uint8Array> {
  if (range.start >= 0) assertWithin(LIMITS.footerBytes, range.length, 'its footer');
  return yield range;
}

/** Reads adjacent chunks with one request. */
export function* readChunks<Chunk extends ByteRange>(
  chunks: readonly Chunk[],
): RangeReader<Map<Chunk, Uint8Array>> {
  for (const { length } of chunks)
    assertWithin(LIMITS.chunkBytes, length, 'a column of a row group or stripe');
  const fetched = new Map<Chunk, Uint8Array>();
  for (const { start, length, members } of joinAdjacent(chunks)) {
    const bytes = yield { start, length };
    for (const chunk of members)
      fetched.set(chunk, bytes.subarray(chunk.start - start, endOf(chunk) - start));
  }
  return fetched;
}
