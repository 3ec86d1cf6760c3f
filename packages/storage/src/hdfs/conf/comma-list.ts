// Parses comma-separated lists in Hadoop properties, flags and environment variables.

/** Returns the trimmed, non-empty items. */
export function parseCommaList(text: string | undefined): string[] {
  return (text ?? '')
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
}
