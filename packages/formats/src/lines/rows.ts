// The input format for the rows that an earlier pass has written.
import { decodeRow, type InputFormat } from '@lisping/core';
import { lineFormat } from './line-format.ts';

/** Reads one encoded row per line. */
export function rows(): InputFormat<unknown> {
  return lineFormat('rows', (_file, emit) => ({
    line: (text, offset) => emit(decodeRow(text), offset),
  }));
}
