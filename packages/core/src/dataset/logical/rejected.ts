// The rows that `tryRead` and `tryMap` reject, and the formats with which `tryRead` reads an input.
import {
  adaptParsers,
  counterOf,
  withOverrides,
  type InputFormat,
  type OnRecord,
  relativePathOf,
} from '@lisping/core';

/** A record that `tryRead()` could not read. */
export type RejectedRecord = {
  /**
   * The path of its file, relative to the directory of the input, such as
   * `day=2026-03-02/events.jsonl`.
   */
  file: string;
  /**
   * Its position in the uncompressed file, in bytes. In Parquet, ORC and Avro it is only an
   * estimate.
   */
  offset: number;
  /** Its line, or for Parquet, ORC and Avro its values as JSON. */
  text: string;
  reason: string;
};

/** A row for which the function of `tryMap()` threw. */
export type RejectedRow<T> = {
  /**
   * The row's file, relative to the directory of the input. It is null wherever `context.input` is
   * not valid.
   */
  file: string | null;
  offset: number | null;
  row: T;
  /** The message of the error. */
  reason: string;
};

/**
 * Replaces lone surrogates with U+FFFD. An error message may contain one, and no output format can
 * write it.
 */
export function wellFormed(reason: string): string {
  return reason.replace(/\p{Surrogate}/gu, '\uFFFD');
}

/**
 * Returns the lines of a rejected CSV record beyond its first. A stray quote merges many rows into
 * one record, so a `maxRejected` counts each such line as one more rejected row.
 */
export function countExtraLines(text: string): number {
  return text.match(/\r\n?|\n/g)?.length ?? 0;
}

/** Returns a format that drops the records that `format` cannot parse. */
export function acceptedRecordsOf<R>(format: InputFormat<R>): InputFormat<R> {
  const accepting = separating(format, (emit, drop) => ({ onRow: emit, onRejected: drop }));
  return withAllColumns(accepting);
}

/**
 * Returns a format that gives `[row]` for each record that `format` can parse, and a
 * `RejectedRecord` for any other.
 */
export function outcomesOf(format: InputFormat<unknown>): InputFormat<unknown> {
  const tagging = separating(format, (emit) => ({
    onRow: (row, offset) => emit([row], offset),
    onRejected: (record) => emit(record, record.offset),
  }));
  return withAllColumns(tagging);
}

/**
 * Disables column pruning for a format. A bad value in any column must reject its record, even if
 * it is unused.
 */
function withAllColumns<R>(format: InputFormat<R>): InputFormat<R> {
  if (format.table === undefined) return format;
  return withOverrides(format, { table: { ...format.table, select: null, prunable: undefined } });
}

/** Returns a format that gives only the records that `format` cannot parse. */
export function rejectedRecordsOf(format: InputFormat<unknown>): InputFormat<unknown> {
  const rejecting = separating(format, (emit, drop) => ({
    onRow: drop,
    onRejected: (record) => emit(record, record.offset),
  }));
  return withOverrides(rejecting, { table: undefined });
}

/**
 * Wraps the result of `acceptedRecordsOf` or `outcomesOf` in a format that warns about each record
 * that it drops.
 */
export function warningOfRejected<R>(accepting: InputFormat<R>): InputFormat<R> {
  return adaptParsers(accepting, ({ emit, context }, file) => {
    const reject: typeof context.reject = ({ offset, reason }) =>
      context.warn('LISPING_W_REJECTED_UNUSED', () => ({
        message: `tryRead() rejected the record in ${file} at byte ${offset}, and no output has it: ${reason}`,
      }));
    return { emit, context: { ...context, reject } };
  });
}

/**
 * Marks the result of `acceptedRecordsOf` or `outcomesOf` as needing a valid record in each file.
 * See `InputFormat.validRecords`.
 */
export function needingValidRecords(
  format: InputFormat<unknown>,
  givesOutcomes: boolean,
): InputFormat<unknown> {
  const validRecords = adaptParsers(format, ({ emit, context }, file) => {
    const reject: typeof context.reject = ({ offset, reason }) =>
      context.warn('LISPING_W_MALFORMED_RECORD', () => ({
        message: `${reason} in ${file} at byte ${offset}`,
      }));
    const emitIfValid: OnRecord<unknown> = (record, offset) => {
      if (!givesOutcomes || Array.isArray(record)) emit(record, offset);
    };
    return { emit: emitIfValid, context: { ...context, reject } };
  });
  return withOverrides(format, { validRecords });
}

interface Receivers<R> {
  readonly onRow: OnRecord<R>;
  readonly onRejected: (record: RejectedRecord) => void;
}

/**
 * Returns a format that sends parsed rows and rejected records to separate receivers. `receiversOf`
 * chooses which of the two kinds to emit and which to drop.
 */
function separating<R>(
  format: InputFormat<R>,
  receiversOf: (emit: OnRecord<R>, drop: () => void) => Receivers<R>,
): InputFormat<R> {
  const adapted = adaptParsers(format, ({ emit, context }, path) => {
    // The task counts only emitted records as input, so dropped records are counted here.
    const { onRow, onRejected } = receiversOf(emit, () =>
      context.count(counterOf('inputRecords'), 1),
    );
    const file = relativePathOf(path, context.base);
    const reject: typeof context.reject = ({ offset, text, reason }) => {
      context.count(counterOf('rejectedRecords'), 1);
      context.reject?.({ offset, text, reason }); // see `warningOfRejected`
      onRejected({ file, offset, text, reason: wellFormed(reason) });
    };
    return { emit: onRow, context: { ...context, reject } };
  });
  // Disable the CSV split scan. It finds record boundaries by pairing quotes, and a malformed
  // record may have an unpaired quote.
  const csv = format.csv && { csv: { ...format.csv, scanSplits: null } };
  return withOverrides(adapted, { ...csv, validRecords: null });
}
