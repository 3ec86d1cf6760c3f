// Selects the warnings that a matcher prints. A property test calls a matcher many times, and must
// not repeat the same warning for each call.
import { isAllowed, type Warning, type WarningCode } from '@lisping/core';

/**
 * The warnings that a right program gets on a few rows or none, which a property test soon
 * generates.
 */
const OF_SMALL_INPUT: readonly WarningCode[] = [
  'LISPING_W_ALL_REJECTED',
  'LISPING_W_EMPTY_OUTPUT',
  'LISPING_W_INPUT_SKIPPED',
  'LISPING_W_UNTESTED_FUNCTION',
  'LISPING_W_UNTESTED_PASS',
  'LISPING_W_UNUSED_OPTION',
];

/**
 * The programs for which each warning was printed, by its code and hint. The message is not part of
 * that key, since it may quote a generated row.
 */
const printedFor = new Map<string, Set<unknown>>();
/**
 * The printed messages. They identify the warnings of a program that a property builds anew in each
 * run.
 */
const printedMessages = new Set<string>();

/**
 * Returns the warnings to print, each only once in this process. `program` is a path or a program
 * object.
 */
export function takeNewWarnings(
  program: unknown,
  warnings: readonly Warning[],
  allowed: readonly string[],
): Warning[] {
  const keyOf = ({ code, hint }: Warning): string => `${code} ${hint}`;
  const taken = warnings
    .filter((warning) => !OF_SMALL_INPUT.includes(warning.code) && !isAllowed(warning, allowed))
    .filter(({ message }) => !printedMessages.has(message))
    .filter((warning) => !printedFor.get(keyOf(warning))?.has(program));
  for (const warning of taken) {
    printedFor.getOrInsert(keyOf(warning), new Set()).add(program);
    printedMessages.add(warning.message);
  }
  return taken;
}
