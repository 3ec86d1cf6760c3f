// Interprets the paths that users type. A comma-separated list is split as Hadoop does: commas
// inside braces do not split. There is no escape, so `escapeLiteralPaths` first turns an existing
// name with a comma into a glob: `a{\,}b`.
import { LispingError } from '../../errors/lisping-error.ts';

/** Splits `a,{b,c}/d` into `a` and `{b,c}/d`. Throws `LISPING_E_USAGE` for an empty path. */
export function splitPathList(list: string): string[] {
  const paths: string[] = [];
  let depth = 0;
  let inBraces = false;
  let begin = 0;
  for (let i = 0; i < list.length; i++) {
    const char = list[i];
    if (char === '{') {
      depth++;
      inBraces = true;
    } else if (char === '}') {
      if (--depth === 0) inBraces = false;
    } else if (char === ',' && !inBraces) {
      paths.push(list.slice(begin, i));
      begin = i + 1;
    }
  }
  paths.push(list.slice(begin));
  if (!paths.includes('')) return paths;
  throw new LispingError('LISPING_E_USAGE', `Empty path in the input list "${list}"`, {
    hint: 'Remove the extra comma, or add the missing path.',
  });
}

/**
 * Returns whether `path` starts with a URL scheme, such as `hdfs://`. A single letter is a drive of
 * Windows.
 */
export function isUrl(path: string): boolean {
  return /^[a-z][a-z0-9+.-]+:\/\//i.test(path);
}
