// Captures stack traces that are deep enough to reach the user's code from inside a package.
import type { SourceRef } from '@lisping/core';

/**
 * The most frames in a stack trace of a job. V8 keeps 10 by default, which the calls within a
 * package such as lodash or zod can use up.
 */
export const STACK_FRAMES = 100;

/**
 * Returns an error with only the frame that made an intercepted call, since Lisping also makes such
 * calls for the job. `ownLines` is the number of lines that the message and the interception take.
 */
export function callerOf({ stack = '' }: Error, ownLines: number): Error {
  const frames = stack.split('\n').slice(ownLines);
  const caller = frames.find((frame) => !/[ (]node:|\(<anonymous>\)/.test(frame));
  return Object.assign(new Error(), { stack: caller ?? '' });
}

/** Returns an error with the current stack, also in a thread whose limit Lisping has not raised. */
export function captureStack(message?: string): Error {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = STACK_FRAMES;
  const error = new Error(message);
  Error.stackTraceLimit = limit;
  return error;
}

/** Finds the position in the user's source at which an error was created. */
export type Locate = (error: Error) => SourceRef | undefined;
