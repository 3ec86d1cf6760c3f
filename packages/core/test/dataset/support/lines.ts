// Creates and counts the lines of files.

/** Returns the number of rows in each part. */
export const rowsOf = (parts: Record<string, string>): number[] =>
  Object.values(parts).map((part) => part.split('\n').length - 1);

/** Returns an input of one file. */
export const linesOf = (count: number, line: (at: number) => string): string[] => [
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join(''),
];
