// Decides what a matcher does with a warning. A command shows its warnings beside the verdict, but a test is only green
// or red. So a warning that proves a fault fails the test, and any other is printed.
import type { PropertyResult } from '@lisping/check';
import type { Warning, WarningCode } from '@lisping/core';
import { propertyFailure, type Failure } from '../render/diagnostics/failure.ts';

/** The warnings that a right program gets on a few rows or none, which a property test soon generates. */
const OF_SMALL_INPUT: readonly WarningCode[] = [
  'LISPING_W_ALL_REJECTED',
  'LISPING_W_EMPTY_OUTPUT',
  'LISPING_W_INPUT_SKIPPED',
  'LISPING_W_UNTESTED_FUNCTION',
  'LISPING_W_UNTESTED_PASS',
  'LISPING_W_UNUSED_OPTION',
];

/** What `simulate()` and `check()` have found besides their verdict. */
export interface Findings {
  readonly properties: readonly PropertyResult[];
  readonly warnings: readonly Warning[];
}

/** Returns a failure for each warning that proves a fault, unless its code is `allowed`. */
export function findProvenFaults(
  { properties, warnings }: Findings,
  allowed: readonly string[],
): Failure[] {
  const inPipeline = properties.some(({ pass }) => pass > 0);
  const ofProperties = properties
    .filter(hasSeenOtherRows)
    .map((property) => ({ ...propertyFailure(property, inPipeline), code: 'LISPING_W_PROPERTY' }));
  return [...warnings.filter(({ isCertain }) => isCertain), ...ofProperties]
    .filter(({ code }) => !allowed.includes(code))
    .map((fault) => ({
      ...fault,
      verdict: 'FAILED',
      hint: `${fault.hint}\nIf this is intended, pass \`allow: ['${fault.code}']\`.`,
    }));
}

/** Returns true for a warning that two legal runs have given different rows. */
function hasSeenOtherRows({ name, status, isLineOrder }: PropertyResult): boolean {
  return status === 'warning' && !isLineOrder && (name === 'splits' || name === 'partition');
}

/**
 * The programs for which each warning was printed, by its code and hint. The message is not part of that key, since it
 * may quote a generated row.
 */
const printedFor = new Map<string, Set<unknown>>();
/** The printed messages. They identify the warnings of a program that a property builds anew in each run. */
const printedMessages = new Set<string>();

/** Returns the warnings to print, each only once in this process. `program` is a path or a program object. */
export function takeNewWarnings(
  program: unknown,
  warnings: readonly Warning[],
  allowed: readonly string[],
): Warning[] {
  const keyOf = ({ code, hint }: Warning): string => `${code} ${hint}`;
  const taken = warnings
    .filter(({ code }) => !OF_SMALL_INPUT.includes(code) && !allowed.includes(code))
    .filter(({ message }) => !printedMessages.has(message))
    .filter((warning) => !printedFor.get(keyOf(warning))?.has(program));
  for (const warning of taken) {
    const programs = printedFor.get(keyOf(warning)) ?? new Set();
    printedFor.set(keyOf(warning), programs.add(program));
    printedMessages.add(warning.message);
  }
  return taken;
}
