/**
 * The shuffle of one reduce attempt: tracks which segments to fetch, from where, and which have
 * arrived.
 *
 * The attempt reads the job's location log from the start, and a later entry for a map replaces an
 * earlier one. It neither fetches nor reduces while it knows of unread entries. This batches the
 * segments of one source into one request, and avoids using a version that the next page replaces.
 * A request that fails is retried with exponential backoff.
 *
 * A new version of a map's output does not restart an attempt that is still shuffling. Each remedy
 * for a failed fetch would otherwise undo the progress of all reduces.
 */
import { versionElement } from '../digest.ts';
import type { FetchStatus } from '../effects.ts';
import { nodeId, type Endpoint, type Microseconds, type NodeId } from '../ids.ts';
import type { LocationPage } from '../messages.ts';
import type { MapOutputLocation } from '../plan.ts';
import type { Timing } from '../config.ts';

/** A replica that this attempt fetches from. */
interface Source {
  readonly node: NodeId;
  /** From the latest log entry, because a replica may restart at another endpoint. */
  endpoint: Endpoint;
  /** The maps to request from this source. May contain duplicates and stale entries. */
  queue: number[];
  /** A request to this source is in flight. */
  busy: boolean;
  /** The number of consecutive failed requests. */
  failures: number;
  backoffUntil: Microseconds;
}

/** The segments to fetch from one source in one request. */
export interface FetchBatch {
  readonly from: NodeId;
  readonly endpoint: Endpoint;
  readonly locations: readonly MapOutputLocation[];
}

const NO_LOCATIONS: readonly MapOutputLocation[] = [];

/** How a location log entry affects this attempt. */
type EntryEffect = 'nothing' | 'wanted' | 'superseded';

/** The fetch state of one reduce attempt. */
export class Shuffle {
  /** The index of the next location log entry to read. */
  cursor = 0;
  /** The number of segments that have been fetched and verified. */
  fetchedCount = 0;
  inFlight = 0;
  /**
   * The log has unread entries, so the known locations and versions may be stale. Unlike `cursor`
   * and `minLogLength`, this outlives a change of epoch, until a page of the new log arrives.
   */
  private isBehind = false;
  /** A lower bound on the log's length, from all pages so far. Pages may arrive out of order. */
  private minLogLength = 0;
  /** The latest known location of each map's output. */
  private readonly known: (MapOutputLocation | null)[];
  /** For each map, the location from which its segment was fetched, or null. */
  private readonly verified: (MapOutputLocation | null)[];
  /** The locations whose segment was missing or corrupt. */
  private damaged: Set<MapOutputLocation> | null = null;
  private readonly sources = new Map<NodeId, Source>();
  /** The sources with a nonempty queue, in FIFO order. */
  private readonly waiting: Source[] = [];

  private readonly timing: Timing;
  readonly maps: number;

  constructor(maps: number, timing: Timing) {
    this.maps = maps;
    this.timing = timing;
    this.known = new Array<MapOutputLocation | null>(maps).fill(null);
    this.verified = new Array<MapOutputLocation | null>(maps).fill(null);
  }

  get complete(): boolean {
    return this.fetchedCount === this.maps && !this.isBehind;
  }

  /** Rewinds the cursor, because each epoch has its own log. Fetched segments are kept. */
  restartLog(): void {
    this.cursor = 0;
    this.minLogLength = 0;
  }

  /**
   * Applies a page of the log. Returns true if it supersedes a segment that was already fetched.
   */
  applyPage(page: LocationPage): boolean {
    const end = page.from + page.entries.length;
    this.minLogLength = Math.max(this.minLogLength, page.more ? end + 1 : end);
    if (page.from > this.cursor) {
      this.isBehind = true;
      return false;
    }
    let superseded = false;
    for (let i = this.cursor - page.from; i < page.entries.length; i++) {
      const entry = page.entries[i];
      if (entry !== undefined && this.applyEntry(entry) === 'superseded') superseded = true;
      this.cursor++;
    }
    this.isBehind = this.cursor < this.minLogLength;
    return superseded;
  }

  private applyEntry(entry: MapOutputLocation): EntryEffect {
    const { map } = entry;
    if (map >= this.maps) return 'nothing';
    const verified = this.verified[map];
    this.known[map] = entry;
    const superseded =
      verified !== null && verified !== undefined && entry.version > verified.version;
    if (superseded) {
      this.verified[map] = null;
      this.fetchedCount--;
    } else if (verified) {
      return 'nothing';
    }
    if (entry.source >= 0) {
      const source = this.source(nodeId(entry.source));
      source.endpoint = entry.endpoint;
      this.enqueue(source, map);
    }
    return superseded ? 'superseded' : 'wanted';
  }

  /**
   * Returns the next request to send and marks it as in flight, or returns null if none can be sent
   * now. This runs after every fetch, so it updates `waiting` in place to avoid allocations.
   */
  nextBatch(now: Microseconds): FetchBatch | null {
    if (this.isBehind || this.inFlight >= this.timing.fetchesInFlight) return null;
    const { waiting } = this;
    for (let i = 0; i < waiting.length; i++) {
      const source = waiting[i];
      if (source === undefined || source.busy || source.backoffUntil > now) continue;
      const locations = this.takeLocations(source);
      if (source.queue.length === 0) removeAt(waiting, i--);
      if (locations.length === 0) continue;
      source.busy = true;
      this.inFlight++;
      return { from: source.node, endpoint: source.endpoint, locations };
    }
    return null;
  }

  /** Takes up to one page of distinct locations from a source's queue, and drops stale entries. */
  private takeLocations({ node, queue }: Source): readonly MapOutputLocation[] {
    let locations: MapOutputLocation[] | null = null;
    let left = 0;
    for (const map of queue) {
      const location = this.known[map];
      if (!location || location.source !== node || this.verified[map]) continue;
      if (locations === null) locations = [location];
      else if (locations.includes(location)) continue;
      else if (locations.length < this.timing.pageSize) locations.push(location);
      else queue[left++] = map;
    }
    while (queue.length > left) queue.pop();
    return locations ?? NO_LOCATIONS;
  }

  /** Handles a response. Returns the locations that failed, which are retried after a backoff. */
  onFetched(
    now: Microseconds,
    batch: FetchBatch,
    statuses: readonly FetchStatus[],
  ): { missing: readonly MapOutputLocation[]; corrupt: readonly MapOutputLocation[] } {
    const source = this.source(batch.from);
    this.endRequest(source);
    let missing: MapOutputLocation[] | null = null;
    let corrupt: MapOutputLocation[] | null = null;
    const { locations } = batch;
    for (let i = 0; i < locations.length; i++) {
      const location = locations[i];
      if (location === undefined) continue;
      const status = statuses[i] ?? 'missing';
      if (status === 'ok') {
        this.markFetched(location);
        continue;
      }
      if (status === 'missing') (missing ??= []).push(location);
      else (corrupt ??= []).push(location);
      this.damaged ??= new Set();
      this.damaged.add(location);
      this.enqueue(source, location.map);
    }
    if (missing === null && corrupt === null) source.failures = 0;
    else if (this.hasUntriedSegment(source)) this.requeue(source);
    else this.backOff(now, source);
    return { missing: missing ?? NO_LOCATIONS, corrupt: corrupt ?? NO_LOCATIONS };
  }

  /** Handles a request that got no response. It is retried after a backoff. */
  onUnreachable(now: Microseconds, batch: FetchBatch): void {
    const source = this.source(batch.from);
    this.endRequest(source);
    for (const location of batch.locations) this.enqueue(source, location.map);
    this.backOff(now, source);
  }

  /** Returns the number of consecutive failed requests to a source. */
  failuresOf(node: NodeId): number {
    return this.source(node).failures;
  }

  /** Returns the digest of the map output versions that have been fetched. */
  consumed(): number {
    let digest = 0;
    for (const location of this.verified) {
      if (location) digest = (digest + versionElement(location.map, location.version)) | 0;
    }
    return digest;
  }

  /** Returns the fetched locations, indexed by map. Call it only when the shuffle is complete. */
  takeSources(): MapOutputLocation[] {
    const sources: MapOutputLocation[] = [];
    for (const location of this.verified) if (location) sources.push(location);
    return sources;
  }

  private markFetched(location: MapOutputLocation): void {
    if (this.verified[location.map] || this.isSuperseded(location)) return;
    this.verified[location.map] = location;
    this.fetchedCount++;
  }

  /** Returns true if the log announced a newer version while this segment was being fetched. */
  private isSuperseded({ map, version }: MapOutputLocation): boolean {
    return version < (this.known[map]?.version ?? version);
  }

  private hasUntriedSegment({ node, queue }: Source): boolean {
    return queue.some((map) => {
      const location = this.known[map];
      return location?.source === node && !this.verified[map] && !this.damaged?.has(location);
    });
  }

  /**
   * Asks a source for its next page without a backoff. A source may have lost many outputs, and the
   * primary learns of each only from a fetch. The other sources go first, so that this one does not
   * hold up their intact segments.
   */
  private requeue(source: Source): void {
    source.failures = 1;
    removeAt(this.waiting, this.waiting.indexOf(source));
    this.waiting.push(source);
  }

  private endRequest(source: Source): void {
    source.busy = false;
    this.inFlight--;
  }

  private backOff(now: Microseconds, source: Source): void {
    const wait = this.timing.fetchBackoff * 2 ** Math.min(source.failures, 20);
    source.failures++;
    source.backoffUntil = now + Math.min(wait, this.timing.maxFetchBackoff);
  }

  private source(node: NodeId): Source {
    let source = this.sources.get(node);
    if (source === undefined) {
      source = { node, endpoint: '', queue: [], busy: false, failures: 0, backoffUntil: 0 };
      this.sources.set(node, source);
    }
    return source;
  }

  private enqueue(source: Source, map: number): void {
    if (source.queue.length > 0) return void source.queue.push(map);
    this.waiting.push(source);
    // Most queues hold one map. An array literal avoids the spare capacity that `push` allocates.
    source.queue = [map];
  }
}

/** Like `list.splice(index, 1)`, but without allocating an array for the removed item. */
function removeAt(list: Source[], index: number): void {
  for (let i = index + 1; i < list.length; i++) {
    const next = list[i];
    if (next !== undefined) list[i - 1] = next;
  }
  list.pop();
}
