// Warns if a lake table lists files outside its directory. Delta Lake and Iceberg allow that, as for a shallow clone.
// But a malicious writer could list any Parquet file to which a reader has access, and so make the reader copy it.
import { compareStrings, createWarning, plural, type Warning } from '@lisping/core';
import { contains, LocationResolver } from '@lisping/io';

/**
 * Returns one warning if any location lies outside `root`. In HDFS only the paths are compared, and not the hosts,
 * since one cluster can have many names.
 */
export function warnOfOutsideFiles(root: string, locations: readonly string[]): Warning[] {
  const resolver = new LocationResolver();
  // The first test saves a system call for each ordinary file.
  const isInside = (location: string): boolean =>
    (location.startsWith(`${root}/`) && !location.includes('/../', root.length)) ||
    contains(root, location, resolver);
  const outside = new Set(locations.filter((location) => !isInside(location)));
  const [first] = [...outside].sort(compareStrings);
  if (first === undefined) return [];
  const example = outside.size === 1 ? `: ${first}` : `, such as ${first}`;
  const message = `The table ${root} has ${plural(outside.size, 'file')} outside its directory${example}`;
  return [createWarning('LISPING_W_OUTSIDE_TABLE', message)];
}
