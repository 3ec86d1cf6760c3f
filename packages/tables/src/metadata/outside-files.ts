// Warns of files outside the directory of their table. Both formats allow them, as for a shallow clone. But they also let
// the writer of a table make its readers copy any Parquet file to which they have access.
import { compareStrings, createWarning, plural, type Warning } from '@lisping/core';
import { canonical } from '@lisping/io';

/** Returns one warning if any location lies outside `root`. One HDFS cluster has many names, so only its paths count. */
export function warnOfOutsideFiles(root: string, locations: readonly string[]): Warning[] {
  const canonicalRoot = canonical(root);
  // The first test saves a system call for each ordinary file.
  const isInside = (location: string): boolean =>
    (location.startsWith(`${root}/`) && !location.includes('/../', root.length)) ||
    canonical(location).startsWith(canonicalRoot);
  const outside = new Set(locations.filter((location) => !isInside(location)));
  const [first] = [...outside].sort(compareStrings);
  if (first === undefined) return [];
  const example = outside.size === 1 ? `: ${first}` : `, such as ${first}`;
  const message = `The table ${root} has ${plural(outside.size, 'file')} outside its directory${example}`;
  return [createWarning('LISPING_W_OUTSIDE_TABLE', message)];
}
