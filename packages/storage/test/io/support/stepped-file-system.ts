// A file system in memory that passes each request through a function, with which a test delays it
// or injects a fault.
import { LispingError } from '@lisping/core';
import {
  contentOf,
  directoryStaging,
  fileAt,
  isWithin,
  readAll,
  type Content,
  type FileSystem,
  type StagingArea,
} from '../../../src/io/index.ts';
import { MEMORY, type MemoryFileSystem } from '../../../src/io/memory.ts';

/** One request to the storage. */
export interface Step {
  /** Such as `delete lisping-memory:///table/_lisping.lock`. */
  readonly label: string;
  readonly isChange: boolean;
  /** Whether a client may repeat the request after a lost response. */
  readonly mayRepeat: boolean;
}

/** Performs a step. The request takes effect when this function calls `effect`. */
export type Perform = <T>(step: Step, effect: () => Promise<T>) => Promise<T>;

export interface Storage {
  readonly store: MemoryFileSystem;
  /** Without renames, as in S3, a move copies and deletes one file at a time. */
  readonly hasRename: boolean;
}

export class SteppedFileSystem implements FileSystem {
  readonly #client: string;
  readonly #store: MemoryFileSystem;
  readonly #hasRename: boolean;
  readonly #perform: Perform;

  /** `client` names the workspace. */
  constructor(client: string, { store, hasRename }: Storage, perform: Perform) {
    this.#client = client;
    this.#store = store;
    this.#hasRename = hasRename;
    this.#perform = perform;
  }

  status(location: string): ReturnType<FileSystem['status']> {
    return this.#query(`status ${location}`, () => this.#store.status(location));
  }

  list(location: string): ReturnType<FileSystem['list']> {
    return this.#query(`list ${location}`, () => this.#store.list(location));
  }

  async *read(...[file, range]: Parameters<FileSystem['read']>): AsyncGenerator<Uint8Array, void> {
    yield await this.#query(`read ${file.location}`, () => readAll(this.#store, file, range));
  }

  create(location: string, content: Content): Promise<void> {
    return this.#change(`create ${location}`, () => this.#store.create(location, content));
  }

  createExclusive(location: string, bytes: Uint8Array): Promise<boolean> {
    return this.#change(`claim ${location}`, () => this.#store.createExclusive(location, bytes));
  }

  async move(source: string, target: string): Promise<void> {
    if (this.#hasRename)
      return await this.#changeOnce(`rename ${source}`, () => this.#rename(source, target));
    for (const location of await this.#filesAt(source)) {
      const bytes = await this.#bytesOf(location);
      await this.create(target + location.slice(source.length), contentOf(bytes));
    }
    await this.delete(source);
  }

  async delete(location: string): Promise<void> {
    for (const file of await this.#filesAt(location))
      await this.#change(`delete ${file}`, () => this.#store.delete(file));
  }

  deleteAtMostOnce(location: string): Promise<void> {
    return this.#changeOnce(`delete ${location}`, () => this.#store.delete(location));
  }

  async stage(location: string): Promise<StagingArea> {
    const area = directoryStaging(this, location, `${MEMORY}/.workspace-${this.#client}`);
    if (this.#hasRename) return area;
    const publish = async (path: string): Promise<void> => {
      for (const file of (await area.list()).filter((each) => isWithin(each.path, path))) {
        const bytes = await this.#bytesOf(`${area.directory}/${file.path}`);
        await this.create(`${location}/${file.path}`, contentOf(bytes));
      }
    };
    return { ...area, isAtomic: false, publish };
  }

  /**
   * A real rename also needs the target's parent. A directory in memory vanishes with its last
   * file, so this is checked only for a commit's backup and a lock's fence, which always hold a
   * file.
   */
  async #rename(source: string, target: string): Promise<void> {
    const exists = async (at: string): Promise<boolean> => (await this.#store.status(at)) !== null;
    const parent = target.slice(0, target.lastIndexOf('/'));
    const lacksParent = /\/(backup|_lisping\.fence-\w+)$/.test(parent) && !(await exists(parent));
    if (lacksParent || !(await exists(source)) || (await exists(target)))
      throw new LispingError('LISPING_E_OUTPUT_WRITE', `Cannot rename ${source} to ${target}`);
    await this.#store.move(source, target);
  }

  async #filesAt(location: string): Promise<string[]> {
    const find = async (at: string): Promise<string[]> => {
      if ((await this.#store.status(at))?.kind === 'file') return [at];
      const entries = (await this.#store.list(at)) ?? [];
      return (await Promise.all(entries.map(({ name }) => find(`${at}/${name}`)))).flat();
    };
    return await this.#query(`list all of ${location}`, () => find(location));
  }

  async #bytesOf(location: string): Promise<Uint8Array> {
    const status = await this.#store.status(location);
    if (status === null) throw new LispingError('LISPING_E_S3', `Cannot copy ${location}`);
    return await readAll(this.#store, fileAt(location, status));
  }

  #query<T>(label: string, effect: () => Promise<T>): Promise<T> {
    return this.#perform({ label, isChange: false, mayRepeat: true }, effect);
  }

  #change<T>(label: string, effect: () => Promise<T>): Promise<T> {
    return this.#perform({ label, isChange: true, mayRepeat: true }, effect);
  }

  #changeOnce<T>(label: string, effect: () => Promise<T>): Promise<T> {
    return this.#perform({ label, isChange: true, mayRepeat: false }, effect);
  }
}
