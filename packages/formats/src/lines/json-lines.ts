// The JSON Lines input format.
import { type InputFormat, LispingError } from '@lisping/core';
import { assertFormatOptions } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';
import { textFormat } from '../text/text-format.ts';
import { lineFormat } from './line-format.ts';

/**
 * Reads JSON Lines (NDJSON): each line is parsed as one record, and blank lines are skipped. Invalid
 * JSON fails the task with `LISPING_E_RECORD`.
 *
 * @typeParam T - The type of the records. It is not checked at run time.
 * @example
 * job({ input: jsonLines<{ user: string }>(), map(event, emit) { emit(event.user, 1); } });
 */
export function jsonLines<T = unknown>(options?: TextOptions): InputFormat<T> {
  assertFormatOptions('jsonLines', options, ['encoding']);
  const format = lineFormat<T>('jsonLines', (file, emit) => ({
    line(line, offset) {
      if (line.trim() === '') return;
      emit(parse(line, file, offset) as T, offset);
    },
  }));
  return textFormat(format, options);
}

function parse(line: string, input: string, offset: number): unknown {
  try {
    return JSON.parse(line);
  } catch (cause) {
    const record = { input, offset, text: line };
    throw new LispingError('LISPING_E_RECORD', `Invalid JSON in ${input} at byte ${offset}`, {
      record,
      cause,
    });
  }
}
