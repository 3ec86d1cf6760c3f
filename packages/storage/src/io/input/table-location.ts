// Recognizes the inputs that name a Delta Lake or Iceberg table. It reads no metadata, so a run
// without tables need not load the code that does.
import { nullOnErrorCode } from '../expected-errors.ts';
import { isDesktopFile } from '../desktop-files.ts';
import type { Listing } from '../file-system.ts';
import { childOf, isTableName, normalizeLocation } from '../location.ts';
import { ICEBERG_METADATA } from '../table/checks.ts';
import { nameOf } from '../table/names.ts';

/** Where the metadata of a table is. */
export interface TableLocation {
  /**
   * `location` is a Delta Lake directory, a metadata file of Iceberg, or a name in a catalog or a
   * metastore.
   */
  readonly kind: 'delta' | 'iceberg-metadata' | 'catalog';
  readonly location: string;
  /** The text after `@`: a version, the id of a snapshot, a tag or a branch. */
  readonly version?: string | undefined;
}

/**
 * Splits `TABLE@VERSION`. It accepts any text as the version, so that the table's reader can say
 * what is wrong with it.
 */
const WITH_VERSION = /^(.+)@(.*)$/s;
const METADATA_FILE = /\.metadata\.json(\.gz)?$/;
/**
 * Captures the version of a metadata file whose creation is the commit, as in Iceberg's
 * HadoopCatalog.
 */
const NUMBERED_METADATA_FILE = /^v(\d+)(\.gz)?\.metadata\.json(\.gz)?$/;

/**
 * Returns null unless the literal path `given` names a whole table. A path that exists is never
 * read as `TABLE@VERSION`.
 */
export async function locateTable(files: Listing, given: string): Promise<TableLocation | null> {
  const [, base, version] = WITH_VERSION.exec(given) ?? [];
  if (isTableName(given)) return { kind: 'catalog', location: base ?? given, version };
  const hasVersion = base !== undefined && !(await exists(files, normalizeLocation(given)));
  const table = await tableAt(files, normalizeLocation(hasVersion ? base : given));
  return table && hasVersion ? { ...table, version } : table;
}

async function exists(files: Listing, location: string): Promise<boolean> {
  // HDFS rejects a path with a colon, as in `sales@12:00`.
  return (await nullOnErrorCode(files.status(location), 'LISPING_E_HDFS_PATH')) !== null;
}

async function tableAt(files: Listing, location: string): Promise<TableLocation | null> {
  const kind = (await files.status(location))?.kind;
  if (kind === 'file' && isMetadataFile(location)) return { kind: 'iceberg-metadata', location };
  if (kind !== 'directory') return null;
  const names = await namesIn(files, location);
  if (names.includes('_delta_log')) return { kind: 'delta', location };
  if (!names.includes('metadata')) return null;
  const directory = childOf(location, 'metadata');
  const candidates = (await namesIn(files, directory)).filter((name) => METADATA_FILE.test(name));
  // Only a catalog knows which of its files is current. The newest may belong to a commit that has
  // failed.
  if (!candidates.every((name) => NUMBERED_METADATA_FILE.test(name))) return null;
  // Take the highest number, and ignore `version-hint.text`, which may lag behind.
  const versionOf = (name: string): number => Number(NUMBERED_METADATA_FILE.exec(name)?.[1]);
  const newest = candidates.sort((a, b) => versionOf(a) - versionOf(b)).at(-1);
  return newest === undefined
    ? null
    : { kind: 'iceberg-metadata', location: childOf(directory, newest) };
}

/**
 * A file such as `photos.metadata.json` is an ordinary input, unless it lies in a directory
 * `metadata`.
 */
function isMetadataFile(location: string): boolean {
  const name = nameOf(location);
  return (
    ICEBERG_METADATA.test(name) ||
    (METADATA_FILE.test(name) && location.split('/').at(-2) === 'metadata')
  );
}

async function namesIn(files: Listing, directory: string): Promise<string[]> {
  return ((await files.list(directory)) ?? [])
    .map(({ name }) => name)
    .filter((name) => !isDesktopFile(name));
}
