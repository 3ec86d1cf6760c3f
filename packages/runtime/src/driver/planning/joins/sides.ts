// Describes the two sides of a join by the sizes of their input files. In `sales.join(shops, ...)`,
// `sales` is the side `left`, and `shops` is the side `other`. `chooser.ts` uses this to decide
// which side gets the first trial: an extra pass that measures whether the side is small enough to
// broadcast.
import type { AdaptiveJoin, InputOutline, JoinSide, PassOutline } from '@lisping/core';
import type { PassCursor } from '../pass-cursor.ts';
import type { Stored } from '../stored-outputs.ts';
import { filesOf, type PlanRequest } from '../plan.ts';
import { bytesOf, estimateTasks, withoutEmptyParts } from '../splits.ts';

/**
 * Sizes below this are negligible: smaller sides count as equal, and a smaller broadcast table is
 * always worthwhile.
 */
export const SMALL_BYTES: number = 1024 * 1024;
/**
 * If a join is not symmetric, its left side cannot be broadcast, and can at best supply a Bloom
 * filter. That saves less time, so the left side's size is multiplied by this factor when the sides
 * are ordered.
 */
const FILTER_PENALTY = 4;

export type Join = AdaptiveJoin<PassOutline>;

/** What is known about one side of a join before a trial. */
export interface Side {
  readonly name: JoinSide;
  readonly inputs: readonly InputOutline[];
  /** The total size of the side's input files. */
  readonly bytes: number;
  /** The estimated number of map tasks that read the side. */
  readonly tasks: number;
  /** True if a step of the side may drop rows, so that the size of its input says little. */
  readonly mayDropRows: boolean;
  /** The output of an earlier pass, if the side consists of exactly that output. */
  readonly stored: Stored | undefined;
}

/** Describes a side of the cursor's join by the inputs that its trial would read. */
export function describeSide(
  { trial }: Join,
  name: JoinSide,
  cursor: PassCursor,
  request: PlanRequest,
): Side {
  const inputs = trial.inputs.filter((input) => cursor.isActive(input, name));
  const files = inputs.flatMap((each, input) =>
    filesOf(each, cursor, request).map((file) => ({ ...file, input })),
  );
  const [{ origin, alternative } = {}, another] = inputs;
  const isCopy = another === undefined && alternative?.steps === 'none';
  return {
    name,
    inputs,
    bytes: bytesOf(files),
    tasks: estimateTasks(withoutEmptyParts(files, inputs), request.settings.splitBytes),
    mayDropRows: inputs.some((input) => input.alternative?.steps === 'any'),
    stored: isCopy && origin?.pass !== undefined ? cursor.outputOf(origin) : undefined,
  };
}

/** Returns the sides in the order in which to try them. */
export function smallerFirst(
  { isSymmetric }: Join,
  bytesOfSide: (side: JoinSide) => number,
): JoinSide[] {
  const left = Math.max(bytesOfSide('left'), SMALL_BYTES) * (isSymmetric ? 1 : FILTER_PENALTY);
  const other = Math.max(bytesOfSide('other'), SMALL_BYTES);
  return left < other ? ['left', 'other'] : ['other', 'left'];
}
