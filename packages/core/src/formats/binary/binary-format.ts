// What Parquet, ORC, Avro and SequenceFiles have in common: a file is a sequence of blocks, each of
// which is read whole and holds many records. A split is a range of whole blocks.
//
// Hosts push the bytes of a text format into its parser, but Parquet must start at the end of a
// file, and skip unused columns. So a binary format is a generator that yields the ranges that it
// needs, and still does no I/O.
import {
  compressionOf,
  errorMessage,
  isLispingError,
  LispingError,
  shellCommand,
  type ByteRange,
  type FormatContext,
  type InputFormat,
  type OnRecord,
  type OpenSplit,
  type RangeReader,
  type RecordParser,
} from '@lisping/core';
import { isLimitError, withFileName } from '../limit-error.ts';

export interface BinaryFormat<R> {
  /** The name of the function that creates the format, such as `parquet`. */
  readonly name: string;
  /** Completes "… is not a valid", such as `Parquet file`. */
  readonly kind: string;
  /**
   * About how many times larger the rows that a program shuffles are than their file. [default: 1]
   */
  readonly compressionRatio?: number;
  readonly planSplits: NonNullable<InputFormat<R>['planSplits']>;
  /** Emits the records of the blocks that start in the split. */
  readonly read: (split: OpenSplit, emit: OnRecord<R>, context: FormatContext) => RangeReader<void>;
}

/**
 * Creates an input format. Its functions may throw a plain `Error`, or ask for bytes outside the
 * file, if the file is corrupt. That becomes `LISPING_E_INPUT_READ`. If they throw
 * `LISPING_E_LIMIT`, the file's name is put before its message. A file of 0 bytes has no records.
 */
export function binaryFormat<R>({
  name,
  kind,
  compressionRatio = 1,
  planSplits,
  read,
}: BinaryFormat<R>): InputFormat<R> {
  function* checked<T>(path: string, size: number, reader: RangeReader<T>): RangeReader<T> {
    const attempt = (bytes?: Uint8Array): IteratorResult<ByteRange, T> => {
      try {
        const step = reader.next(bytes!);
        if (step.done || isInside(step.value, size)) return step;
        throw new Error('it is truncated, or a length in it is corrupt');
      } catch (cause) {
        if (isLimitError(cause)) throw withFileName(cause, path);
        if (isLispingError(cause)) throw cause;
        // A library that trips over corrupt data throws a TypeError or a RangeError.
        const isPlain = cause instanceof Error && cause.name === 'Error';
        const problem = isPlain ? cause.message : `it is corrupt (${errorMessage(cause)})`;
        const message = `${path} is not a valid ${kind}: ${problem}`;
        const hint = `If it has another format, ${shellCommand`lisping head ${path}`} shows which. Otherwise, write it again with the default options of its writer.`;
        throw new LispingError('LISPING_E_INPUT_READ', message, { hint, cause });
      }
    };
    let step = attempt();
    while (!step.done) step = attempt(yield step.value);
    return step.value;
  }
  return {
    name,
    splittable: true,
    compressionRatio,
    *planSplits(file, splitBytes) {
      const { path, size } = file;
      // A small file is one split, so planning need not read its footer or header.
      const splits =
        size <= splitBytes ? [] : yield* checked(path, size, planSplits(file, splitBytes));
      return splits.length === 0 ? [{ start: 0, length: size }] : splits;
    },
    open(split, emit, context) {
      const { file, fileSize } = split;
      if (compressionOf(file) !== null) {
        const message = `${name}() cannot read ${file}, which is compressed as a whole`;
        const hint = 'Decompress it. If only its blocks are compressed, remove the extension.';
        throw new LispingError('LISPING_E_INPUT_READ', message, { hint });
      }
      // The ranges of a corrupt file are reported when they are read, and must not be fetched
      // before that.
      const willRead: FormatContext['willRead'] =
        context.willRead &&
        ((ranges) => context.willRead?.(ranges.filter((range) => isInside(range, fileSize))));
      return createRangeParser(
        fileSize === 0
          ? null
          : checked(file, fileSize, read(split, emit, { ...context, willRead })),
      );
    },
  };
}

/**
 * Creates the parser that runs a reader of one split. Null stands for a file with nothing to read.
 */
export function createRangeParser(reader: RangeReader<void> | null): RecordParser {
  let step = reader?.next();
  return {
    nextRange: () => step?.value ?? null,
    write(bytes) {
      step = reader?.next(bytes);
      return step?.done === false;
    },
    end() {},
  };
}

function isInside({ start, length }: ByteRange, size: number): boolean {
  return [start, length].every((n) => Number.isSafeInteger(n) && n >= 0) && start + length <= size;
}

/**
 * Returns the offset of one of the `count` records of a block. The records divide the block's bytes
 * equally, so that each has its own offset. It has a fraction if there are more records than bytes.
 */
export function offsetInBlock({ start, length }: ByteRange, index: number, count: number): number {
  const distance = index * (length / count);
  return start + (length < count ? distance : Math.floor(distance));
}
