// A file that every task of a dataset program can read.
import {
  checkSideFileName,
  declarations,
  describeThrown,
  isLispingError,
  withSite,
} from '@lisping/core';
import { callError, currentCall, type MethodCall } from '../logical/call.ts';
import { TASK_FILES, type TaskFiles } from '../logical/task-files.ts';
import { asFunction, expectArgument } from './arguments.ts';
import type { RowContext } from './context-types.ts';

/** The result of `sideFile()`. */
export interface SideFile<T> {
  /**
   * Returns the parsed file. `context` is the last argument of the function of `map`, `flatMap`, `filter` or
   * `flatMapGroups`. Do not modify the result.
   */
  get(context: RowContext): T;
}

/**
 * Declares the file that `--file name=PATH` binds, such as a lookup table or a model. A task calls `parse` at most
 * once, when it first needs the file. In Node, `bytes` is a `Buffer`.
 *
 * @throws `LISPING_E_SIDE_FILE` for an invalid name. A run of a job file fails with it at once if the name is not bound.
 * @example
 * const stopWords = sideFile('stop', (bytes) => new Set(new TextDecoder().decode(bytes).split('\n')));
 * words.filter((word, context) => !stopWords.get(context).has(word));
 */
export function sideFile<T>(name: string, parse: (bytes: Uint8Array) => T): SideFile<T> {
  const call = currentCall('sideFile');
  expectArgument(call, typeof name === 'string', "the name of a side file, such as 'geo'", name);
  asFunction(call, parse, 'a function that parses the bytes of the file');
  try {
    checkSideFileName(name);
  } catch (error) {
    throw isLispingError(error) ? withSite(error, call.site) : error;
  }
  declarations()?.sideFiles.add(name);
  // The parsed file is cached per task: several tasks may share this closure, and two runs may bind different files.
  const parsed = new WeakMap<object, { readonly value: T }>();
  return {
    get(context) {
      const files = filesOf(call, context);
      const known = parsed.get(files.task);
      if (known !== undefined) return known.value;
      const value = parseFile(call, name, parse, files.read(name));
      parsed.set(files.task, { value });
      return value;
    },
  };
}

function filesOf(call: MethodCall, context: unknown): TaskFiles {
  const files = (context as { readonly [TASK_FILES]?: TaskFiles } | undefined)?.[TASK_FILES];
  if (files !== undefined) return files;
  throw callError(call, 'LISPING_E_JOB_SHAPE', 'get() of a side file needs the context of a row', {
    hint: 'Call it as in `map((row, context) => geo.get(context))`. The function of a key or an aggregate has no context, so compute its value in a map() first.',
  });
}

function parseFile<T>(
  call: MethodCall,
  name: string,
  parse: (bytes: Uint8Array) => T,
  bytes: Uint8Array,
): T {
  try {
    return parse(bytes);
  } catch (cause) {
    const message = `The function that parses the side file "${name}" threw ${describeThrown(cause)}`;
    const hint = `Check the file that \`--file ${name}=PATH\` names.`;
    throw callError(call, 'LISPING_E_JOB_THREW', message, { hint, cause });
  }
}
