// Requests each listing and status at most once, and reports the progress of a long search.
import { plural } from '@lisping/core';
import type { DirectoryEntry, FileStatus, Listing } from '../file-system.ts';
import { childOf } from '../location.ts';

const NOTICE_INTERVAL_MS = 5000;
/** One directory can take minutes to list, so the progress is also checked during a request. */
const POLL_MS = 1000;

export type OnNotice = (message: string) => void;

/**
 * A view of a file system that remembers every listing and status. It also remembers failures, so a
 * prefetch does not change which error a walk reports.
 */
export class ListingCache implements Listing {
  readonly #files: Listing;
  readonly #onNotice: OnNotice | undefined;
  readonly #activity: string;
  readonly #statuses = new Map<string, Promise<FileStatus | null>>();
  readonly #listings = new Map<string, Promise<DirectoryEntry[] | null>>();
  /** The directories whose subdirectories have been requested together. */
  readonly #prefetched = new Set<string>();
  #directoryCount = 0;
  #fileCount = 0;
  /** The clock starts after the first response, since connecting has its own notices. */
  #nextNoticeAt: number | undefined;

  /** `activity` starts each notice. */
  constructor(files: Listing, onNotice?: OnNotice, activity = 'Listing') {
    this.#activity = activity;
    this.#files = files;
    this.#onNotice = onNotice;
  }

  status(location: string): Promise<FileStatus | null> {
    return this.#statuses.getOrInsertComputed(location, () => this.#requestStatus(location));
  }

  list(location: string): Promise<DirectoryEntry[] | null> {
    return this.#listings.getOrInsertComputed(location, () => this.#requestListing(location));
  }

  /**
   * Lists all directories below `location` together, if the file system can. Only `list` reports
   * errors.
   */
  async prefetchBelow(location: string): Promise<void> {
    if (this.#files.listSubdirectories === undefined || this.#prefetched.has(location)) return;
    this.#prefetched.add(location);
    const request = this.#files.listSubdirectories(location).catch(() => null);
    for (const [path, entries] of (await this.#reportDuring(request)) ?? []) {
      const directory = childOf(location, path);
      this.#prefetched.add(directory);
      if (this.#listings.has(directory)) continue;
      this.#listings.set(directory, Promise.resolve(entries));
      this.#count(entries);
    }
  }

  async #requestStatus(location: string): Promise<FileStatus | null> {
    const status = await this.#files.status(location);
    if (status?.kind === 'file') this.#fileCount++;
    this.#reportIfDue();
    return status;
  }

  async #requestListing(location: string): Promise<DirectoryEntry[] | null> {
    const entries = await this.#reportDuring(this.#files.list(location));
    if (entries !== null) this.#count(entries);
    this.#reportIfDue();
    return entries;
  }

  async #reportDuring<T>(request: Promise<T>): Promise<T> {
    while (!(await settlesWithin(request, POLL_MS))) this.#reportIfDue();
    return await request;
  }

  #count(entries: readonly DirectoryEntry[]): void {
    this.#directoryCount++;
    for (const { status } of entries) if (status?.kind === 'file') this.#fileCount++;
  }

  #reportIfDue(): void {
    const now = performance.now();
    this.#nextNoticeAt ??= now + NOTICE_INTERVAL_MS;
    if (now < this.#nextNoticeAt) return;
    this.#nextNoticeAt = now + NOTICE_INTERVAL_MS;
    const directories = plural(this.#directoryCount, 'directory', 'directories');
    this.#onNotice?.(
      `${this.#activity}: ${plural(this.#fileCount, 'file')} in ${directories} so far`,
    );
  }
}

function settlesWithin(promise: Promise<unknown>, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, timeoutMs, false);
    const onSettled = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    promise.then(onSettled, onSettled);
  });
}
