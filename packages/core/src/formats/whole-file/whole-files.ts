// The input format with one record per file.
import { firstInvalidByte, type InputFormat, isValidUtf8, type OpenSplit } from '@lisping/core';
import { MIB } from '../limit-error.ts';
import { assertChoice, assertFormatOptions, optionError } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';
import {
  readRecordLimit,
  TEXT_BYTES_MAX,
  type RecordLimit,
  type RecordLimitOption,
} from '../text/record-limit.ts';
import { textFormat } from '../text/text-format.ts';
import { acceptsInvalidText, createRejectingHandler } from '../text/invalid-text.ts';
import { createBufferingParser } from './buffering-parser.ts';

const BOM = '\uFEFF';

/** The limit for `bytes: true`. */
const BYTES_MAX = 2048 * MIB;
/** The default limit for a file whose size shows only while it is read. */
const STREAMED_BYTES_DEFAULT = 256 * MIB;
const LONG_FILE = {
  noun: 'file',
  advice: 'wholeFiles() holds each file in memory. lines(), bytes(), csv() and json() do not.',
};

/** Returns the limit for a split. Only a file of known size can be refused before it is read. */
type LimitOf = (split: OpenSplit) => RecordLimit;

function readFileLimit(options: TextOptions, bytesMax: number): LimitOf {
  const limitWith = (fallback: number): RecordLimit => {
    const { maxRecordBytes = fallback } = options;
    return readRecordLimit('wholeFiles', { maxRecordBytes }, LONG_FILE, bytesMax);
  };
  const stored = limitWith(bytesMax);
  const streamed = limitWith(STREAMED_BYTES_DEFAULT);
  return ({ fileSize }) => (fileSize === Infinity ? streamed : stored);
}

function wholeTexts(limitOf: LimitOf): InputFormat<string> {
  return {
    name: 'wholeFiles',
    splittable: false,
    open: (split, emit, context) =>
      createBufferingParser(split, limitOf(split), (bytes) => {
        const text = context.decode(bytes, 0, bytes.length);
        if (text.includes('\uFFFD') && !isValidUtf8(bytes, 0, bytes.length)) {
          const found = { record: { input: split.file, offset: firstInvalidByte(bytes), text } };
          const onMalformed = createRejectingHandler(context);
          if (!acceptsInvalidText(context, 'wholeFiles', found, onMalformed)) return;
        }
        emit(text.startsWith(BOM) ? text.slice(BOM.length) : text, 0);
      }),
  };
}

function wholeBytes(limitOf: LimitOf): InputFormat<Uint8Array> {
  return {
    name: 'wholeFiles',
    splittable: false,
    open: (split, emit) => createBufferingParser(split, limitOf(split), (bytes) => emit(bytes, 0)),
  };
}

/**
 * Reads each file as one string, without a leading byte order mark. `context.input.file` is its
 * path. A file with bytes that are invalid in the `encoding` fails the task with
 * `LISPING_E_RECORD`, unless the run allows `LISPING_W_ENCODING`.
 *
 * With `bytes: true`, a record is the file's bytes, and the file need not be text.
 *
 * A file may have 512 MiB as text, or 2 GiB as bytes. If it is compressed or has an `encoding`,
 * the limit is 256 MiB unless `maxRecordBytes` raises it.
 *
 * @example
 * job({
 *   input: wholeFiles(),
 *   map(text, emit, context) {
 *     emit(context.input.file, text.length);
 *   },
 * });
 * job({
 *   input: wholeFiles({ bytes: true }),
 *   map(image, emit) {
 *     emit('bytes', image.length);
 *   },
 * });
 */
export function wholeFiles(
  options: RecordLimitOption & { readonly bytes: true },
): InputFormat<Uint8Array>;
export function wholeFiles(options?: TextOptions): InputFormat<string>;
export function wholeFiles(
  options: TextOptions & { readonly bytes?: boolean } = {},
): InputFormat<string | Uint8Array> {
  assertFormatOptions('wholeFiles', options, ['encoding', 'bytes', 'maxRecordBytes']);
  const { bytes = false, encoding } = options;
  assertChoice('wholeFiles', 'bytes', bytes, [true, false]);
  if (!bytes) return textFormat(wholeTexts(readFileLimit(options, TEXT_BYTES_MAX)), options, true);
  if (encoding === undefined) return wholeBytes(readFileLimit(options, BYTES_MAX));
  throw optionError('wholeFiles', 'bytes have no "encoding"', 'Remove one of the two options.');
}
