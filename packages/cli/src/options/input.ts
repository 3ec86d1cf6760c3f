// The option `input`. A flag gives only paths, but most public functions also take data in memory.
import {
  isFileList,
  isInMemoryFile,
  isInputStream,
  type Input,
  type RunInput,
} from '@lisping/runtime/driver/input-forms';
import type { SubmitOptions } from '../api/submit/options.ts';
import { isListOf, isNonEmpty, isObjectOf, NON_EMPTY, repeated, rule } from './kinds.ts';
import type { Rule } from './option.ts';

export function inputFlag(summary: string) {
  return { ...repeated(NON_EMPTY, 'PATH'), group: 'INPUT', summary } as const;
}

const DATA =
  'a path, an array of paths or of rows, a file as `{ lines }` or `{ content }`, several as `{ files }`';
const DATA_EXAMPLE = "{ orders: [{ id: 1 }], log: { lines: ['a b'] } }";

export const pathInput: Rule<SubmitOptions['input']> = rule(
  orByName(isPaths),
  'a path, an array of paths, or an object of these by name',
  "['2025', '2026']",
);

export const dataInput: Rule<Input> = rule(
  orByName(isData),
  `${DATA}, or an object of these by name`,
  DATA_EXAMPLE,
);

export const streamInput: Rule<RunInput> = rule(
  orByName((value) => isInputStream(value) || isData(value)),
  `${DATA}, a stream, or an object of these by name`,
  DATA_EXAMPLE,
);

/** Accepts one value for the only input, or an object with one for each input. */
function orByName(test: (value: unknown) => boolean): (value: unknown) => boolean {
  return (value) => test(value) || isObjectOf(value, test);
}

function isPaths(value: unknown): boolean {
  return isNonEmpty(value) || isListOf(value, isNonEmpty);
}

function isData(value: unknown): boolean {
  const isRow = (item: unknown): boolean => typeof item === 'object' && item !== null;
  return isPaths(value) || isInMemoryFile(value) || isFileList(value) || isListOf(value, isRow);
}
