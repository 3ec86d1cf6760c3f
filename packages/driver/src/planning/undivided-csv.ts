// Warns of a large CSV file that the plan of a pass gives to a single task.
import {
  BLOCK_BYTES_DEFAULT,
  compressionOf,
  createWarning,
  formatCount,
  type Warning,
} from '@lisping/core';
import type { PassPlan } from '../engine.ts';

const MIB = 1024 * 1024;
/** A file is large if it would fill this many splits, and has at least `BYTES_MIN`. */
const SPLITS_MIN = 2;
const BYTES_MIN = 2 * MIB;

const CAUSES = {
  compression: { reason: 'it is compressed', remedy: 'Decompress it.' },
  encoding: { reason: 'it is in UTF-16', remedy: 'Convert it to UTF-8.' },
  quotedNewlines: {
    reason: 'a quoted field may contain a line break',
    remedy: 'If no field contains a line break, set `quotedNewlines: false` in csv().',
  },
  discarded: {
    reason:
      'a task failed when the file was divided, as one does if a quoted field spans two splits',
    remedy: 'Convert the file to Parquet, or read it from a local disk.',
  },
};

/**
 * Returns a warning if a large CSV file of the plan is not split, or else null. `splitBytes` is the value of
 * `--split-bytes`. The smaller splits that the driver may choose do not make a file count as large. `discardedInputs`
 * are the inputs with which a tentative pass has failed.
 */
export function undividedCsvWarning(
  plan: PassPlan,
  splitBytes: number | null,
  discardedInputs: ReadonlySet<string>,
): Warning | null {
  const divided = new Set(plan.splits.filter(({ start }) => start > 0).map(({ file }) => file));
  const undivided = plan.files.flatMap(({ path, size, blockSize, input }, at) => {
    const { origin, csvObstacles } = plan.inputs[input] ?? {};
    const largeBytes = SPLITS_MIN * (splitBytes ?? blockSize ?? BLOCK_BYTES_DEFAULT);
    if (size < Math.max(largeBytes, BYTES_MIN) || divided.has(at)) return [];
    if (csvObstacles === undefined || origin?.input === undefined) return [];
    const isCompressed = compressionOf(path) !== null;
    const wasDiscarded = discardedInputs.has(origin.input) && !isCompressed;
    const causes = wasDiscarded
      ? [CAUSES.discarded]
      : csvObstacles.map((obstacle) => CAUSES[obstacle]);
    if (isCompressed) causes.unshift(CAUSES.compression);
    return causes.length === 0 ? [] : [{ path, size, causes }];
  });
  const [first] = undivided;
  if (first === undefined) return null;
  const reasons = first.causes.map(({ reason }) => reason).join(', and ');
  const message = `One task reads all ${formatCount(Math.round(first.size / MIB))} MiB of ${first.path}, because ${reasons}`;
  const hint = `${first.causes.map(({ remedy }) => remedy).join(' ')} Or divide the file into several.`;
  return { ...createWarning('LISPING_W_UNDIVIDED_CSV', message, hint), count: undivided.length };
}
