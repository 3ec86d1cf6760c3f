// One file system as the walk of input paths sees it. It remembers what it has examined, which
// saves requests, and tells readable.ts which directories to check.
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import { LispingError } from '@lisping/core';
import type { FileStatus, Listing } from '../file-system.ts';
import { pathStyleOf, toAbsolute, type PathStyle } from '../native-path.ts';
import { isHdfs, storeOf } from '../stores.ts';
import type { ListingCache } from './listing-cache.ts';
import type { Findings } from './readable.ts';

const DECODED_TWICE_HINT =
  'Hadoop 3.1.1, 3.1.2 and 3.2.0 cannot find a path with + or % over WebHDFS (HDFS-14423). With those releases, rename it, or upgrade Hadoop.';

type Files = Listing & Partial<Pick<ListingCache, 'prefetchBelow'>>;

/** Paths have no origin, which is the scheme and authority of a URL, or empty for local files. */
export class FileTree implements Findings {
  readonly statuses: Map<string, FileStatus | null> = new Map();
  readonly listings: Map<string, readonly string[]> = new Map();
  readonly style: PathStyle;
  readonly #files: Files;
  readonly #origin: string;

  constructor(files: Files, origin: string) {
    this.style = pathStyleOf(origin);
    this.#files = files;
    this.#origin = origin;
  }

  absolute(path: string): string {
    return this.#origin === '' ? toAbsolute(path) : path;
  }

  locationOf(path: string): string {
    return this.#origin + path;
  }

  /** Returns null if nothing is there. */
  async status(path: string): Promise<FileStatus | null> {
    if (!this.statuses.has(path))
      this.statuses.set(path, await this.#files.status(this.#origin + path));
    const status = this.statuses.get(path) ?? null;
    if (status === null) this.#assertValidName(path);
    return status;
  }

  /** @throws `LISPING_E_INPUT_MISSING` if there is no such directory. */
  async names(directory: string): Promise<readonly string[]> {
    const names = await this.#list(directory);
    if (names === null && !this.statuses.get(directory)) throw notFoundError(directory);
    return names ?? [];
  }

  /**
   * Returns no names if there is no such directory.
   *
   * @throws `LISPING_E_INPUT_MISSING` if the walk has seen the directory, but cannot list it.
   */
  async namesIfPresent(directory: string): Promise<readonly string[]> {
    return (await this.#list(directory)) ?? [];
  }

  /** Announces that the walk will list all subdirectories of a directory. */
  async prefetchBelow(directory: string): Promise<void> {
    await this.#files.prefetchBelow?.(this.locationOf(directory));
  }

  /**
   * Returns whether a directory has an entry. Some releases of Hadoop decode the path of a request
   * twice (HDFS-14423), and then miss what exists. So for a path that they would change, only the
   * directory's listing proves that it is missing.
   */
  async has(directory: string, path: string): Promise<boolean> {
    if ((await this.status(path)) !== null) return true;
    if (!this.#mayBeDecodedTwice(path)) return false;
    const names = await this.namesIfPresent(directory);
    if (names.includes(posix.basename(path))) throw this.#unreachableError(path);
    return false;
  }

  #mayBeDecodedTwice(path: string): boolean {
    return isHdfs(this.#origin) && /[+%]/.test(path);
  }

  /** Returns true if the server answers for `a+b` with its sibling `a b`, as those releases do. */
  async #leadsToSibling(path: string): Promise<boolean> {
    if (!this.#mayBeDecodedTwice(path)) return false;
    const sibling = this.statuses.get(unescape(path.replaceAll('+', ' ')));
    if (!sibling || sibling.version === this.statuses.get(path)?.version) return false;
    return (await this.#files.status(this.#origin + path))?.version === sibling.version;
  }

  #unreachableError(path: string): LispingError {
    const hint = this.#mayBeDecodedTwice(path)
      ? DECODED_TWICE_HINT
      : 'Another program may have deleted or moved it. Wait until the input no longer changes, then try again.';
    const message = `${path} was listed, but then could not be found`;
    return new LispingError('LISPING_E_INPUT_MISSING', message, { hint });
  }

  /** Returns the hint for a path in --input that does not exist. */
  hintForMissingInput(path: string): string {
    const hint = 'Check the path. To read a table by its name, pass table://DATABASE.TABLE.';
    if (!isHdfs(this.#origin)) return hint;
    if (this.#mayBeDecodedTwice(path)) return `Check the path. ${DECODED_TWICE_HINT}`;
    return `${hint} If the input is on this machine, upload it with \`lisping hdfs put LOCAL_PATH HDFS_PATH\`.`;
  }

  async #list(directory: string): Promise<readonly string[] | null> {
    const entries = await this.#files.list(this.#origin + directory);
    if (entries === null) this.#assertValidName(directory);
    // Some object stores list a directory for a while after its last object was deleted.
    const mayLinger = storeOf(this.#origin)?.canRename === false;
    if (entries === null && !mayLinger && this.statuses.get(directory)?.kind === 'directory')
      throw this.#unreachableError(directory);
    if (await this.#leadsToSibling(directory)) throw this.#unreachableError(directory);
    const prefix = directory === '/' ? '/' : `${directory}/`;
    for (const { name, status } of entries ?? [])
      if (status !== undefined) this.statuses.set(prefix + name, status);
    const names = entries?.map(({ name }) => name) ?? null;
    this.listings.set(directory, names ?? []);
    return names;
  }

  /** Node decodes an invalid byte in a name as U+FFFD, and cannot find the file by that name. */
  #assertValidName(missing: string): void {
    if (this.#origin !== '' || !missing.includes('\uFFFD')) return;
    throw new LispingError('LISPING_E_FILE', `The name of ${missing} is not valid UTF-8`, {
      hint: 'Rename it, as with `convmv -f latin1 -t utf8 -r --notest DIRECTORY`.',
    });
  }
}

export function notFoundError(path: string, hint = 'Check the path.'): LispingError {
  return new LispingError('LISPING_E_INPUT_MISSING', `Input not found: ${path}`, { hint });
}
