// V8 keeps the parent of a sliced string alive, and a line is a slice of a whole decoded chunk.

/** Copies a line, so that a field that is sliced from it retains only that line. */
export function detach(line: string): string {
  return ` ${line}`.slice(1);
}
