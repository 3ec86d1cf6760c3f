// V8 keeps the parent of a sliced string alive, and a line or a field is a slice of a whole chunk
// of input.

/** V8 copies a shorter substring instead of slicing. */
export const SLICED_LENGTH_MIN = 13;

/** Returns an equal string that keeps no larger one alive. */
export function detach(text: string): string {
  return text.length < SLICED_LENGTH_MIN ? text : ` ${text}`.slice(1);
}
