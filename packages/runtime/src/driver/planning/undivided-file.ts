// Warns of a large file that the plan of a pass gives to a single task.
import {
  BLOCK_BYTES_DEFAULT,
  compressionOf,
  createWarning,
  formatCount,
  type InputOutline,
  type Warning,
} from '@lisping/core';
import type { PassPlan } from '../engine.ts';

const MIB = 1024 * 1024;
/** A file is large if it would fill this many splits, and has at least `BYTES_MIN`. */
const SPLITS_MIN = 2;
const BYTES_MIN = 2 * MIB;

const CAUSES = {
  compression: { reason: 'it is compressed', remedy: 'Decompress it.' },
  encoding: {
    reason: 'its encoding can be read only from the start',
    remedy: 'Convert it to UTF-8.',
  },
  quotedNewlines: {
    reason: 'a quoted field may contain a line break',
    remedy:
      'If no field contains a line break, set `quotedNewlines: false` in csv(). Otherwise, only a dataset divides the file, if it is in UTF-8, and is read without `comment`, `escape`, `relaxQuotes`, tryRead() or skipping malformed records.',
  },
  format: {
    reason: 'its format or encoding can be read only from the start',
    remedy: 'Convert it to Parquet, or to UTF-8 with one record per line.',
  },
  oneBlock: {
    reason: 'most of it is one row group, stripe or block',
    remedy: 'Write it with smaller ones.',
  },
};

type Cause = keyof typeof CAUSES;

/** Returns the reasons why a large file of an input has a single split. */
function findCauses(path: string, { splitting, csvObstacles }: InputOutline): readonly Cause[] {
  const isCompressed = compressionOf(path) !== null;
  if (splitting === 'format' && !isCompressed) return ['oneBlock'];
  const ofFormat: readonly Cause[] = csvObstacles ?? (splitting === 'none' ? ['format'] : []);
  return isCompressed ? ['compression', ...ofFormat] : ofFormat;
}

/**
 * Returns a warning if a large file of the plan is not split, or else null. `splitBytes` is the
 * value of `--split-bytes`. The smaller splits that the driver may choose do not make a file count
 * as large.
 */
export function undividedFileWarning(plan: PassPlan, splitBytes: number | null): Warning | null {
  const splitCounts = new Map<number, number>();
  for (const { file } of plan.splits) splitCounts.set(file, (splitCounts.get(file) ?? 0) + 1);
  const undivided = plan.files.flatMap(
    ({ path, size, blockSize = BLOCK_BYTES_DEFAULT, input }, at) => {
      const outline = plan.inputs[input];
      const largeBytes = SPLITS_MIN * (splitBytes ?? Math.max(blockSize, plan.splitBytes ?? 0));
      if (size < Math.max(largeBytes, BYTES_MIN) || (splitCounts.get(at) ?? 0) > 1) return [];
      if (outline?.origin?.input === undefined) return [];
      const causes = findCauses(path, outline).map((cause) => CAUSES[cause]);
      return causes.length === 0 ? [] : [{ path, size, causes }];
    },
  );
  const [first] = undivided;
  if (first === undefined) return null;
  const reasons = first.causes.map(({ reason }) => reason).join(', and ');
  const message = `One task reads all ${formatCount(Math.round(first.size / MIB))} MiB of ${first.path}, because ${reasons}`;
  const hint = `${first.causes.map(({ remedy }) => remedy).join(' ')} Or divide the file into several.`;
  return { ...createWarning('LISPING_W_UNDIVIDED_FILE', message, hint), count: undivided.length };
}
