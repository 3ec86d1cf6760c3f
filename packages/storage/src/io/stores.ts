// Describes each remote store, so that other code asks what a store can do, and not which one it
// is. CONTRIBUTING.md says how to add one.

export type StoreId = 'hdfs' | 's3';

interface Store {
  /** The name in messages. */
  readonly name: string;
  /** The URL schemes of its locations, in lower case. */
  readonly schemes: readonly string[];
  /** Other spellings of the first scheme. `toLocation` replaces them, so no location has one. */
  readonly aliases: readonly string[];
  /**
   * Whether it has directories, and renames them atomically. An object store has only keys in a
   * bucket.
   */
  readonly canRename: boolean;
  /**
   * Whether `read` checks a file's version before the first byte. If not, engines check it again
   * after their tasks.
   */
  readonly checksVersionFirst: boolean;
  /**
   * Whether `delegate` returns credentials that cannot be revoked. A live cluster never writes
   * those to a disk.
   */
  readonly hasIrrevocableKeys: boolean;
  /**
   * Whether two origins may have the same files, as two addresses of one cluster do. Only paths are
   * then compared.
   */
  readonly originsMayCoincide: boolean;
}

export const STORES: Readonly<Record<StoreId, Store>> = {
  hdfs: {
    name: 'HDFS',
    schemes: ['hdfs', 'webhdfs', 'swebhdfs'],
    aliases: [],
    canRename: true,
    checksVersionFirst: false,
    hasIrrevocableKeys: false,
    originsMayCoincide: true,
  },
  s3: {
    name: 'S3',
    schemes: ['s3'],
    aliases: ['s3a', 's3n'],
    canRename: false,
    checksVersionFirst: true,
    hasIrrevocableKeys: true,
    originsMayCoincide: false,
  },
};

const STORE_IDS = Object.keys(STORES) as StoreId[]; // `Object.keys` loses the type

/**
 * Returns undefined for a local path, a file in memory, the name of a table, or an unknown scheme.
 */
export function storeIdOf(location: string): StoreId | undefined {
  return STORE_IDS.find((id) =>
    STORES[id].schemes.some((scheme) => location.startsWith(`${scheme}://`)),
  );
}

export function storeOf(location: string): Store | undefined {
  const id = storeIdOf(location);
  return id && STORES[id];
}

/** Only for code that deals with Hadoop itself, such as its NameNode or its blocks. */
export function isHdfs(location: string): boolean {
  return storeIdOf(location) === 'hdfs';
}

/** Only for code that deals with S3's own keys or uploads. */
export function isS3(location: string): boolean {
  return storeIdOf(location) === 's3';
}
