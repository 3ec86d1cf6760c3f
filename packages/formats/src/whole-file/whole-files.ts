// The input format with one record per file.
import { firstInvalidByte, type InputFormat, isValidUtf8 } from '@lisping/core';
import { assertChoice, assertFormatOptions, optionError } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';
import { textFormat } from '../text/text-format.ts';
import { acceptsInvalidText, createRejectingHandler } from '../text/invalid-text.ts';
import { createBufferingParser } from './buffering-parser.ts';

const BOM = '\uFEFF';

const WHOLE_FILES: InputFormat<string> = {
  name: 'wholeFiles',
  splittable: false,
  open(split, emit, context) {
    return createBufferingParser((bytes) => {
      const text = context.decode(bytes, 0, bytes.length);
      if (text.includes('\uFFFD') && !isValidUtf8(bytes, 0, bytes.length)) {
        const found = { record: { input: split.file, offset: firstInvalidByte(bytes), text } };
        const onMalformed = createRejectingHandler(context);
        if (!acceptsInvalidText(context, 'wholeFiles', found, onMalformed)) return;
      }
      emit(text.startsWith(BOM) ? text.slice(BOM.length) : text, 0);
    });
  },
};

const WHOLE_BYTES: InputFormat<Uint8Array> = {
  name: 'wholeFiles',
  splittable: false,
  open: (_split, emit) => createBufferingParser((bytes) => emit(bytes, 0)),
};

/**
 * Reads each file as one string, without a leading byte order mark. `context.input.file` is its
 * path. A file must fit in a string (about 512 MiB), or the task fails with `LISPING_E_RECORD`. So
 * does a file with bytes that are invalid in the `encoding`, unless the run allows
 * `LISPING_W_ENCODING`.
 *
 * With `bytes: true`, a record is the file's bytes, and the file need not be text.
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
export function wholeFiles(options: { readonly bytes: true }): InputFormat<Uint8Array>;
export function wholeFiles(options?: TextOptions): InputFormat<string>;
export function wholeFiles(
  options?: TextOptions & { readonly bytes?: boolean },
): InputFormat<string | Uint8Array> {
  assertFormatOptions('wholeFiles', options, ['encoding', 'bytes']);
  const { bytes = false, encoding } = options ?? {};
  assertChoice('wholeFiles', 'bytes', bytes, [true, false]);
  if (!bytes) return textFormat(WHOLE_FILES, options, true);
  if (encoding === undefined) return WHOLE_BYTES;
  throw optionError('wholeFiles', 'bytes have no "encoding"', 'Remove one of the two options.');
}
