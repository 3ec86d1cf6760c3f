// Limits the fan-in of a reduce task's merge, by merging its surplus runs on disk first. Only
// adjacent runs are merged, and ties go to the earlier run, so the order of equal keys does not
// depend on the memory budget.
//
// A run is a sorted sequence of pairs, and the fan-in is the number of runs that are read at once.
// With 130 runs and a fan-in of 128, the first three runs are merged into one.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { GroupMerge } from '../reduce/merge.ts';
import { appendLengths } from '../segment/segment.ts';
import {
  mergeLimits,
  readRun,
  writeRun,
  type BlockHost,
  type ReadAt,
  type StoredRun,
} from './stored-run.ts';

/** A temporary, append-only file. Both methods are synchronous. */
export interface ScratchFile {
  /** Appends all of `bytes`, which are valid only during the call. */
  readonly append: (bytes: Uint8Array) => void;
  readonly read: ReadAt;
}

/** Merges just enough runs into `scratch` that the rest can be read at once. */
export function preMerge(
  job: AnyJob,
  all: readonly StoredRun[],
  host: BlockHost & { readonly memoryBytes: number; readonly scratch: ScratchFile },
): readonly StoredRun[] {
  const { memoryBytes, scratch } = host;
  const { fanIn, blockBytes } = mergeLimits(memoryBytes);
  const runs = [...all];
  const out = new ByteWriter();
  for (let at = 0, offset = 0; runs.length > fanIn; at++) {
    if (at >= runs.length - 1) at = 0; // start another pass
    const group = runs.slice(at, at + Math.min(fanIn, runs.length - fanIn + 1));
    const merge = new GroupMerge(
      job,
      group.map((run) => readRun(run, host)),
    );
    const length = writeRun(out, host, () => appendMerged(out, blockBytes, merge), scratch.append);
    runs.splice(at, group.length, { offset, length, read: scratch.read });
    offset += length;
  }
  return runs;
}

function appendMerged(out: ByteWriter, bytesMax: number, merge: GroupMerge): void {
  while (out.length < bytesMax) {
    if (merge.nextValue()) {
      const { bytes, keyStart, keyEnd, valueEnd } = merge.reader;
      appendLengths(out, keyEnd - keyStart, valueEnd - keyEnd);
      out.writeBytes(bytes, keyStart, valueEnd);
    } else if (!merge.nextGroup()) return;
  }
}
