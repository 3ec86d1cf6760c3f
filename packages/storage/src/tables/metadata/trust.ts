// Decides what may be done with a path that comes from a table's metadata, and not from the user.
// Any writer of the table or its catalog can choose such a path, but Lisping follows it with the
// user's permissions. For example, a log that lists `../private/a.parquet` must not make a
// compaction copy that file into the shared table. SECURITY.md states the rules:
//
// - A catalog may place a table on this machine only if the catalog is there too
//   (`createLocationCheck`). A table elsewhere may list no local file (`resolveUrl` in files.ts).
// - A run stops if the table lists a file outside its directory, unless the user allows that
//   (`warnOfOutsideFiles`).
// - A compaction copies, and a vacuum deletes, only files in that directory (`createPlaceFinder`).
// - A vacuum deletes a file that no version lists only if the user has named the directory, or
//   Lisping has created it (`ownsDirectory`).
import { compareStrings, createWarning, LispingError, plural, type Warning } from '@lisping/core';
import {
  contains,
  createRelativizer,
  LocationResolver,
  resolveLinks,
  splitOrigin,
} from '@lisping/storage/io';
import type { LakeTable } from '../lake-table.ts';
import { isLocalUrl } from './files.ts';

const LOOPBACK_HOST = /^(localhost|127(\.\d{1,3}){3}|\[::1\])$/;

export type Variables = Readonly<Record<string, string | undefined>>;

/** The settings that say where a client's catalog and cluster are. */
export interface ClientSettings {
  readonly environment: Variables;
  /** The value of `--namenode`. */
  readonly nameNode?: string | undefined;
}

/**
 * Takes a table's name, and a location that its catalog gives for it.
 *
 * @throws `LISPING_E_TABLE_FORMAT`
 */
export type LocationCheck = (name: string, url: string) => void;

/**
 * Returns a check that refuses a local location, unless all `servers` of the catalog are on this
 * machine and no cluster is set up. With a cluster, a catalog at a loopback address may be a
 * tunnel, or serve all users of a shared host.
 */
export function createLocationCheck(
  servers: readonly URL[],
  { environment, nameNode }: ClientSettings,
): LocationCheck {
  const remote = servers.find(({ hostname }) => !LOOPBACK_HOST.test(hostname));
  const clusterSetting = nameNode
    ? '--namenode'
    : ['LISPING_NAMENODE', 'HADOOP_CONF_DIR'].find((name) => environment[name]);
  return (name, url) => {
    if (!isLocalUrl(url) || (remote === undefined && clusterSetting === undefined)) return;
    const reason = remote
      ? `the catalog is on ${remote.hostname}`
      : `${clusterSetting} sets this client up for a cluster`;
    const message = `Cannot use the table ${name}: its location ${url} is a path on this machine, but ${reason}`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
      hint: "That path may hold your own files, and not the table's. Give the table a location in HDFS or S3. If the catalog is your own and on this machine, address it as localhost, without --namenode, LISPING_NAMENODE and HADOOP_CONF_DIR.",
    });
  };
}

/** Where a listed file is, in relation to the directory of its table. */
export type Place = 'inside' | 'outside the table' | 'behind a link';

/**
 * Returns a function that finds the place of a file. In HDFS only the paths are compared, and not
 * the hosts, since one cluster can have many names.
 */
export function createPlaceFinder(root: string): (location: string) => Place {
  const resolver = new LocationResolver();
  const relativize = createRelativizer(root);
  const isLocal = splitOrigin(root)[0] === '';
  const prefix = `${isLocal ? resolveLinks(root) : root}/`;
  return (location) => {
    // This test decides an ordinary file with at most one system call.
    const path = isLocal && splitOrigin(location)[0] === '' ? resolveLinks(location) : location;
    if (path.startsWith(prefix) && !path.includes('/../')) return 'inside';
    if (contains(root, location, resolver)) return 'inside';
    return relativize(location) === null ? 'outside the table' : 'behind a link';
  };
}

/**
 * Returns a test for the files whose rows a compaction may copy. The same path on another host may
 * be another cluster's.
 */
export function createCopyTest(root: string): (location: string) => boolean {
  const findPlace = createPlaceFinder(root);
  const [origin] = splitOrigin(root);
  return (location) => splitOrigin(location)[0] === origin && findPlace(location) === 'inside';
}

/**
 * Returns true if every data file in a table's directory is the table's own. The user names the
 * directory of a Delta Lake table. The catalog names that of an Iceberg table, which may thus have
 * files of others, such as those yet to be imported.
 */
export function ownsDirectory({ kind }: Pick<LakeTable, 'kind'>): boolean {
  return kind === 'Delta Lake';
}

/**
 * Returns one warning if any location lies outside `root`, as in a shallow clone, or behind a link.
 */
export function warnOfOutsideFiles(root: string, locations: readonly string[]): Warning[] {
  const findPlace = createPlaceFinder(root);
  const outside = new Set(locations.filter((location) => findPlace(location) !== 'inside'));
  const [first] = [...outside].sort(compareStrings);
  if (first === undefined) return [];
  const shown = findPlace(first) === 'behind a link' ? `${first}, which is behind a link` : first;
  const example = outside.size === 1 ? `: ${shown}` : `, such as ${shown}`;
  const message = `The table ${root} has ${plural(outside.size, 'file')} outside its directory${example}`;
  return [createWarning('LISPING_W_OUTSIDE_TABLE', message)];
}
