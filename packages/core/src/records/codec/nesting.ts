// Refuses the keys, values and rows whose encoding would never end, with one error for all
// encoders.
import { InvalidValueError } from '../errors/invalid-value.ts';
import { countRepeats, DEPTH_MAX, REPEATS_MAX } from '../links.ts';
import { formatCount } from '../strings.ts';
import { WHOLE, type Projection } from '../analysis/projection.ts';

/** The parts of a value at this depth are searched as a whole. Most values have no such parts. */
const SEARCHED_DEPTH = 4;

/**
 * An encoder calls this before it enters an object or an array, which lies at `depth` in its value.
 * `projection` selects the parts that the encoder will enter.
 *
 * @throws `LISPING_E_VALUE` if the object is circular, is nested too deeply, or repeats shared
 * objects too often.
 */
export function checkNesting(object: object, depth: number, projection: Projection = WHOLE): void {
  if (depth >= SEARCHED_DEPTH) checkDeepPart(object, depth, projection);
}

/** Like `checkNesting`, for a whole value that no encoder will see. */
export function checkAllNesting(value: unknown): void {
  if (typeof value === 'object' && value !== null) checkRepeats(countRepeats(value, 0));
}

function checkDeepPart(object: object, depth: number, projection: Projection): void {
  if (depth >= DEPTH_MAX) throw nestingError();
  if (depth === SEARCHED_DEPTH && projection === WHOLE) checkRepeats(countRepeats(object, depth));
}

/** Throws for a result of `countRepeats` that is above the limit. */
function checkRepeats(repeats: number): void {
  if (repeats === Infinity) throw nestingError();
  if (repeats > REPEATS_MAX) {
    throw new InvalidValueError(
      `the object links to shared objects so often that writing it would repeat over ${formatCount(REPEATS_MAX)} values`,
      'Store each shared object once, in a list, and refer to it by its index.',
    );
  }
}

function nestingError(): InvalidValueError {
  return new InvalidValueError(
    `the object is circular or nested more than ${formatCount(DEPTH_MAX)} levels deep`,
    'Remove the circular reference, or flatten the object.',
  );
}
