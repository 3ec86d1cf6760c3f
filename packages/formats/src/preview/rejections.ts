// Tries a guessed schema on the first records of a file, so that `lisping head` prints a call that reads them.
import {
  adaptParsers,
  formatCount,
  plural,
  shorten,
  type InputFile,
  type InputFormat,
  type RangeReader,
} from '@lisping/core';
import { firstRecords } from './first-records.ts';

/** The values to suggest for `maxRejected`. */
const LIMITS = [0.01, 0.05, 0.1, 0.25, 0.5];
const EXAMPLE_LENGTH = 60;

interface Rejections {
  /** A limit within which the first records stay. */
  readonly maxRejected: number;
  readonly note: string;
}

/** Returns null if `tryRead()` would reject none of the first records. */
export function* findRejections(
  format: InputFormat<unknown>,
  file: InputFile,
  wanted: { min: number; max: number },
): RangeReader<Rejections | null> {
  const rejected: { text: string; reason: string }[] = [];
  const rejecting = adaptParsers(format, ({ emit, context }) => {
    const reject: typeof context.reject = (record) => {
      rejected.push(record);
      emit(null, record.offset); // counts towards `wanted`
    };
    return { emit, context: { ...context, reject } };
  });
  const { length: total } = yield* firstRecords(rejecting, file, wanted, () => {});
  const [first] = rejected;
  if (first === undefined) return null;
  const example = JSON.stringify(shorten(first.text, EXAMPLE_LENGTH));
  return {
    maxRejected: LIMITS.find((limit) => rejected.length / total <= limit) ?? 1,
    note: `tryRead() rejects ${formatCount(rejected.length)} of the first ${plural(total, 'record')}, such as ${example}: ${first.reason}. Its \`rows\` lack such records, and its \`rejected\` has them.`,
  };
}
