// Formats paths for error messages.
import { relative } from 'node:path';

/** Returns a relative path if `path` is inside the working directory, otherwise `path` itself. */
export function displayPath(path: string): string {
  const short = relative(process.cwd(), path);
  return short.startsWith('..') || short === '' ? path : short;
}
