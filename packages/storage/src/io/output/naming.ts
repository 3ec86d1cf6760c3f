// Names the new files of a load like the table's existing files, since other readers find files by
// patterns such as `*/*.csv`, and a metastore identifies each partition by its path.
//
// The names are decided before the first task, because an upload to S3 cannot be renamed.
import { childOf, prefixesOf } from '../location.ts';
import { pathStyleOf } from '../native-path.ts';
import { nameOf } from '../table/names.ts';
import { escapeForWindows } from '../table/partition-spelling.ts';
import { partitionKey, type OutputLayout } from './partitions.ts';

/**
 * How to name the files of one output. The naming is plain data, since tasks on Hadoop name their
 * own files.
 */
export interface PartNaming {
  /**
   * The suffix after the number of a text part, such as `.csv`. A compression suffix comes after
   * this one.
   */
  readonly suffix: string;
  /** The compression of a text part, which adds the suffix `.gz`. */
  readonly compress?: 'gzip' | undefined;
  /**
   * Maps Lisping's spelling of a directory to the table's, where they differ: for example,
   * `month=3` to `month=03`.
   */
  readonly spellings: Readonly<Record<string, string>>;
  /**
   * Present on a local disk of Windows, which forbids some characters of Hive's partition names.
   */
  readonly isOnWindows?: true;
}

/** The naming of a new table, with Hive's partition names. */
export const DEFAULT_NAMING: PartNaming = { suffix: '', spellings: {} };

/** Returns the naming of a new table at `location`. */
export function namingAt(location: string): PartNaming {
  return pathStyleOf(location) === 'windows'
    ? { ...DEFAULT_NAMING, isOnWindows: true }
    : DEFAULT_NAMING;
}

const COMPRESSION_SUFFIX = /\.(gz|deflate|bz2|lz4|snappy|zst)$/i;

/**
 * Returns the format and compression suffixes of a name such as `part-0.c000.csv.gz`. Each may be
 * empty.
 */
export function suffixesOf(path: string): { format: string; compression: string } {
  const name = nameOf(path);
  const [compression = ''] = COMPRESSION_SUFFIX.exec(name) ?? [];
  const [format = ''] = /\.[a-z]+$/i.exec(name.replace(COMPRESSION_SUFFIX, '')) ?? [];
  return { format, compression: compression.toLowerCase() };
}

/**
 * Returns the `spellings` of an output. Each path in `partitions` starts with `layout.directory`.
 */
export function findSpellings(
  layout: OutputLayout,
  partitions: readonly string[],
): PartNaming['spellings'] {
  const layouts = [{ ...layout, directory: '' }];
  const start = layout.directory === '' ? 0 : layout.directory.length + 1;
  const spellings = new Map<string, string>();
  for (const path of new Set(partitions.flatMap((each) => prefixesOf(each.slice(start))))) {
    const own = partitionKey(path, layouts);
    if (own === path || !spellings.has(own)) spellings.set(own, path);
  }
  return Object.fromEntries([...spellings].filter(([own, path]) => own !== path));
}

/**
 * Returns the table's spelling of a directory. A new partition takes the spelling of its existing
 * parents.
 */
export function respell(directory: string, { spellings, isOnWindows }: PartNaming): string {
  const spellNew = (path: string): string => (isOnWindows ? escapeForWindows(path) : path);
  const known = prefixesOf(directory).findLast((prefix) => Object.hasOwn(spellings, prefix));
  if (known === undefined) return spellNew(directory);
  return childOf(spellings[known] ?? known, spellNew(directory.slice(known.length + 1)));
}
