// The limit on the bytes of one record of a text format. A parser holds a record in memory until it
// ends, so without a limit, one megabyte of gzip without a line break would take gigabytes.
import { formatCount, LispingError, type RecordRef } from '@lisping/core';
import { MIB } from '../limit-error.ts';
import { optionError } from '../options.ts';

/** The default of `maxRecordBytes`. */
export const RECORD_BYTES_DEFAULT: number = 64 * MIB;
/** V8 has no longer strings on 64-bit machines, so `maxRecordBytes` has no effect above this. */
export const TEXT_BYTES_MAX: number = 512 * MIB - 24;
/** How much of a record an error shows. */
export const EXCERPT_BYTES = 100;

/** The option of the formats that read text. */
export interface RecordLimitOption {
  /**
   * The most bytes that one record may have, up to 512 MiB. A longer record fails the task with
   * `LISPING_E_LIMIT`, even if malformed records are skipped. [default: 64 MiB]
   */
  readonly maxRecordBytes?: number;
}

/** The most bytes of a record, with the words for an error. */
export interface RecordLimit {
  readonly bytes: number;
  /** What the format calls a record, such as `line`. */
  readonly noun: string;
  /** The likely cause of a longer record, and its remedy. */
  readonly advice: string;
  /** The format whose `maxRecordBytes` can raise the limit. It is null if nothing can. */
  readonly raisedIn: string | null;
}

/** @throws `LISPING_E_FORMAT` if `maxRecordBytes` is present and invalid. */
export function assertRecordLimitOption(format: string, options: RecordLimitOption): void {
  const { maxRecordBytes = 1 } = options;
  if (Number.isSafeInteger(maxRecordBytes) && maxRecordBytes >= 1) return;
  throw optionError(
    format,
    '"maxRecordBytes" must be an integer of at least 1',
    'Use `maxRecordBytes: 128 * 1024 * 1024` for records of up to 128 MiB.',
  );
}

/**
 * Returns the limit that the options of a format set.
 *
 * @param bytesMax - The longest record that the format can hold.
 * @throws `LISPING_E_FORMAT` if `maxRecordBytes` is invalid.
 */
export function readRecordLimit(
  format: string,
  options: RecordLimitOption,
  words: Pick<RecordLimit, 'noun' | 'advice'>,
  bytesMax: number = TEXT_BYTES_MAX,
): RecordLimit {
  assertRecordLimitOption(format, options);
  const bytes = Math.min(options.maxRecordBytes ?? RECORD_BYTES_DEFAULT, bytesMax);
  return { ...words, bytes, raisedIn: bytes < bytesMax ? format : null };
}

/**
 * The error for a record that exceeds a limit.
 *
 * @param head - The first bytes of the record.
 * @param line - The line on which the record starts, if the format knows it.
 */
export function longRecordError(
  { bytes, noun, advice, raisedIn }: RecordLimit,
  place: Pick<RecordRef, 'input' | 'offset'>,
  head: Uint8Array,
  line?: number,
): LispingError {
  const size = bytes < MIB ? `${formatCount(bytes)} bytes` : `${formatMiB(bytes)} MiB`;
  const remedy =
    raisedIn === null
      ? 'The limit cannot be raised.'
      : `If the ${noun} is meant to be that long, raise \`maxRecordBytes\` in ${raisedIn}().`;
  const file = line === undefined ? place.input : `${place.input}:${line}`;
  const message = `A ${noun} exceeds ${size} in ${file} at byte ${place.offset}`;
  const text = Buffer.from(head.subarray(0, EXCERPT_BYTES)).toString();
  return new LispingError('LISPING_E_LIMIT', message, {
    record: { kind: 'record', ...place, text },
    hint: `${advice} ${remedy}`,
  });
}

function formatMiB(bytes: number): string {
  return formatCount(Math.round(bytes / MIB));
}
