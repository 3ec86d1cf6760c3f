// The input format for `key TAB value` lines, such as the output of another job.
import type { InputFormat } from '@lisping/core';
import { assertFormatOptions, optionError } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';
import { textFormat } from '../text/text-format.ts';
import { lineFormat } from './line-format.ts';
import { readLineLimit, withLineLimit } from './line-limit.ts';

/**
 * Reads each line as a `[key, value]` pair of strings, split at the first `separator` (default:
 * TAB). A line without a separator has the value `''`. This matches Hadoop's
 * `KeyValueTextInputFormat`.
 *
 * @throws `LISPING_E_FORMAT` for an unknown option, or a separator that is empty or has a line
 * break.
 * @example
 * job({ input: keyValue(), map([word, count], emit) { emit(word, Number(count)); } });
 */
export function keyValue(
  options: TextOptions & { readonly separator?: string } = {},
): InputFormat<[key: string, value: string]> {
  assertFormatOptions('keyValue', options, ['separator', 'encoding', 'maxRecordBytes'], {
    delimiter: 'separator',
  });
  const { separator = '\t' } = options;
  if (separator === '' || /[\r\n]/.test(separator)) {
    throw optionError(
      'keyValue',
      '"separator" must not be empty or contain a line break',
      "Use a separator such as '=', or omit it to split at a TAB.",
    );
  }
  const format = lineFormat<[string, string]>('keyValue', (_file, emit) => ({
    line(line, offset) {
      const at = line.indexOf(separator);
      if (at < 0) emit([line, ''], offset);
      else emit([line.slice(0, at), line.slice(at + separator.length)], offset);
    },
  }));
  return textFormat(withLineLimit(format, readLineLimit('keyValue', options)), options);
}
