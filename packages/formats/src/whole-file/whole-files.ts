// The input format with one record per file.
import { type InputFormat, isValidUtf8 } from '@lisping/core';
import { assertFormatOptions } from '../options.ts';
import { createBufferingParser } from './buffering-parser.ts';

const BOM = '\uFEFF';

const WHOLE_FILES: InputFormat<string> = {
  name: 'wholeFiles',
  splittable: false,
  open(_split, emit, context) {
    return createBufferingParser((bytes) => {
      const text = context.decode(bytes, 0, bytes.length);
      if (text.includes('\uFFFD') && !isValidUtf8(bytes, 0, bytes.length)) {
        context.count('lisping.invalid_utf8_files', 1);
      }
      emit(text.startsWith(BOM) ? text.slice(BOM.length) : text, 0);
    });
  },
};

/**
 * Reads each file as one string, without a leading byte order mark. `context.input.file` is its
 * path. Invalid UTF-8 becomes U+FFFD and is counted in `lisping.invalid_utf8_files`. A file must fit
 * in a string (about 512 MiB), or the task fails with `LISPING_E_RECORD`.
 *
 * @example
 * job({ input: wholeFiles(), map(text, emit, context) { emit(context.input.file, text.length); } });
 */
export function wholeFiles(options?: Record<string, never>): InputFormat<string> {
  assertFormatOptions('wholeFiles', options, []);
  return WHOLE_FILES;
}
