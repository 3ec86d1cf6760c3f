// A file that every task of a program can read.
import {
  checkSideFileName,
  declarations,
  describeThrown,
  isLispingError,
  shellCommand,
  withSite,
  type Context,
} from '@lisping/core';
import { callError, currentCall, type MethodCall } from '../logical/call.ts';
import { TASK_CONTEXT } from '../logical/task-context.ts';
import { asFunction, expectArgument } from './arguments.ts';
import type { RowContext } from './context-types.ts';

/** The result of `sideFile()`. */
export interface SideFile<T> {
  /**
   * Returns the parsed file. `context` is the last argument of the function of `map`, `flatMap`,
   * `filter` or `flatMapGroups`, or the context of a `job()`. Do not modify the result.
   */
  get(context: RowContext | Context): T;
}

/** Implements `sideFile()`. This folder does no I/O, so the caller supplies `readFile`. */
export function declareSideFile<T>(
  name: string,
  parse: (bytes: Uint8Array) => T,
  readFile: (path: string) => Uint8Array,
): SideFile<T> {
  const call = currentCall('sideFile');
  expectArgument(call, typeof name === 'string', "the name of a side file, such as 'geo'", name);
  asFunction(call, parse, 'a function that parses the bytes of the file');
  try {
    checkSideFileName(name);
  } catch (error) {
    throw isLispingError(error) ? withSite(error, call.site) : error;
  }
  declarations()?.sideFiles.add(name);
  // The parsed file is cached per task: several tasks may share this closure, and two runs may bind
  // different files. A task may have several context objects, as for `map` and `combine`, but they
  // all have the same function `file`.
  const parsed = new WeakMap<FileMethod, { readonly value: T }>();
  return {
    get(context) {
      const file = findFileMethod(call, context);
      const known = parsed.get(file);
      if (known !== undefined) return known.value;
      const value = parseFile(call, name, parse, readFile(file(name)));
      parsed.set(file, { value });
      return value;
    },
  };
}

/** The function `file` of a task's context. */
type FileMethod = (name: string) => string;

/**
 * The context of a `job()` has `file` itself, and that of a row leads to the context of its task.
 */
interface AnyContext {
  readonly file?: FileMethod;
  readonly [TASK_CONTEXT]?: AnyContext;
}

function findFileMethod(call: MethodCall, context: unknown): FileMethod {
  const given = context as AnyContext | undefined;
  const file = (given?.[TASK_CONTEXT] ?? given)?.file;
  if (typeof file === 'function') return file;
  throw callError(
    call,
    'LISPING_E_JOB_SHAPE',
    'get() of a side file needs the context of a row or of a job',
    {
      hint: 'Call it as in `map((row, context) => geo.get(context))`. In a job(), the context is the last argument of each function. The function of a key or an aggregate has no context, so compute its value in a map() first.',
    },
  );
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
    const hint = `Check the file that ${shellCommand`--file ${name}=PATH`} names.`;
    throw callError(call, 'LISPING_E_JOB_THREW', message, { hint, cause });
  }
}
