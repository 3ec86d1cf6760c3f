/**
 * The simulated journal storage: one file per epoch, created exclusively. Appended entries may be
 * visible while the write is in progress, and become durable when the writer or a reader syncs
 * them. If the writer crashes during a write, any prefix of its entries may survive, and the file
 * accepts no further entries. A checkpoint replaces a file atomically.
 */
import type { Epoch, JournalEntry, NodeId } from '@lisping/core/protocol';
import { PackedEntries } from './packed-entries.ts';
import type { AdoptedPrefix } from '../observer.ts';

/** A write that has been issued and not yet synced. */
export interface PendingWrite {
  readonly writer: NodeId;
  readonly entries: readonly JournalEntry[];
  /** The number of leading entries that a reader has already synced. */
  durable: number;
}

interface JournalFile {
  entries: PackedEntries;
  /**
   * The length of the epoch's log: one for its first checkpoint, plus every entry appended since.
   * Later checkpoints do not shorten it, so observers can identify an entry by its index.
   */
  logLength: number;
  /** The logs of earlier epochs on which this one builds. */
  prefixes: readonly AdoptedPrefix[];
  /** In the order in which they were issued, which is also the order of completion. */
  pending: PendingWrite[];
  /** Whether a write was cut short. Nothing can be appended after that. */
  torn: boolean;
}

export class Journal {
  private readonly files = new Map<Epoch, JournalFile>();
  /** Sorted. Replaced instead of mutated, so that {@link epochs} need not copy it. */
  private markers: readonly Epoch[] = [];

  /** Creates the epoch's file, which is also its marker. Returns false if it already exists. */
  create(epoch: Epoch): boolean {
    if (this.files.has(epoch)) return false;
    this.files.set(epoch, {
      entries: new PackedEntries(),
      logLength: 0,
      prefixes: [],
      pending: [],
      torn: false,
    });
    this.markers = [...this.markers, epoch].sort((a, b) => a - b);
    return true;
  }

  epochs(): readonly Epoch[] {
    return this.markers;
  }

  entries(epoch: Epoch): readonly JournalEntry[] {
    return this.files.get(epoch)?.entries.read() ?? [];
  }

  /** The number of durable entries in the epoch's log. */
  lengthOf(epoch: Epoch): number {
    return this.files.get(epoch)?.logLength ?? 0;
  }

  /** Returns the logs that the epoch's file stands for, including its own. */
  prefixesOf(epoch: Epoch): readonly AdoptedPrefix[] {
    return [...(this.files.get(epoch)?.prefixes ?? []), { epoch, entries: this.lengthOf(epoch) }];
  }

  /**
   * Replaces the epoch's file, even if it was deleted. Returns true if this is the epoch's first
   * checkpoint, with which it adopts `prefixes`.
   */
  checkpoint(
    epoch: Epoch,
    entries: readonly JournalEntry[],
    prefixes: readonly AdoptedPrefix[],
  ): boolean {
    this.create(epoch);
    const file = this.files.get(epoch)!;
    file.entries = new PackedEntries();
    for (const entry of entries) file.entries.push(entry);
    if (file.logLength > 0) return false;
    file.logLength = 1;
    file.prefixes = prefixes;
    return true;
  }

  deleteBefore(epoch: Epoch): void {
    for (const other of this.markers) if (other < epoch) this.files.delete(other);
    this.markers = this.markers.filter((other) => other >= epoch);
  }

  beginWrite(writer: NodeId, epoch: Epoch, entries: readonly JournalEntry[]): PendingWrite {
    const write: PendingWrite = { writer, entries, durable: 0 };
    this.files.get(epoch)?.pending.push(write);
    return write;
  }

  /** Completes a write. Returns the entries that were not yet durable. */
  endWrite(epoch: Epoch, write: PendingWrite): readonly JournalEntry[] {
    return this.settle(epoch, write, write.entries.length);
  }

  /**
   * Ends a write after `count` entries, at least `write.durable`. Returns the newly durable ones.
   */
  tearWrite(epoch: Epoch, write: PendingWrite, count: number): readonly JournalEntry[] {
    return this.settle(epoch, write, count);
  }

  private settle(epoch: Epoch, write: PendingWrite, count: number): readonly JournalEntry[] {
    const file = this.files.get(epoch);
    if (file === undefined || file.torn) return [];
    file.pending = file.pending.filter((other) => other !== write);
    const fresh = write.entries.slice(write.durable, count);
    for (const entry of fresh) file.entries.push(entry);
    file.logLength += fresh.length;
    if (count < write.entries.length) file.torn = true;
    return fresh;
  }

  /** Returns the write that is in progress on the epoch's file, if any. */
  writeInProgress(epoch: Epoch): PendingWrite | null {
    const file = this.files.get(epoch);
    return file === undefined || file.torn ? null : (file.pending[0] ?? null);
  }

  /**
   * Syncs the first `visible` entries of a write, as a reader does. Returns the newly durable ones.
   */
  syncVisible(epoch: Epoch, write: PendingWrite, visible: number): readonly JournalEntry[] {
    const file = this.files.get(epoch);
    if (file === undefined) return [];
    const fresh = write.entries.slice(write.durable, visible);
    for (const entry of fresh) file.entries.push(entry);
    file.logLength += fresh.length;
    write.durable += fresh.length;
    return fresh;
  }
}
