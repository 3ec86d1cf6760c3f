// An in-memory journal with one file per epoch. Writes are atomic and durable.
import type { Epoch, JournalEntry } from '../../../../src/protocol/index.ts';

export class Journal {
  /** The kinds of operation that fail the next time. */
  readonly failing = new Set<string>();
  private readonly files = new Map<Epoch, readonly JournalEntry[]>();

  /** Creates an epoch's empty file. Returns false if it already exists. */
  create(epoch: Epoch): boolean {
    if (this.files.has(epoch)) return false;
    this.files.set(epoch, []);
    return true;
  }

  epochs(): Epoch[] {
    return [...this.files.keys()].sort((a, b) => a - b);
  }

  /** An append to a deleted file is lost. */
  append(epoch: Epoch, entries: readonly JournalEntry[]): void {
    if (this.files.has(epoch)) this.replace(epoch, [...this.read(epoch), ...entries]);
  }

  replace(epoch: Epoch, entries: readonly JournalEntry[]): void {
    this.files.set(epoch, entries);
  }

  read(epoch: Epoch): readonly JournalEntry[] {
    return this.files.get(epoch) ?? [];
  }

  /** Deletes the files of the earlier epochs, and returns those epochs. */
  deleteBefore(epoch: Epoch): Epoch[] {
    const older = this.epochs().filter((other) => other < epoch);
    for (const other of older) this.files.delete(other);
    return older;
  }

  /** Returns the entries that a new primary would replay. */
  history(): readonly JournalEntry[] {
    const files = this.epochs().map((epoch) => this.read(epoch));
    return files.findLast((entries) => entries.length > 0) ?? [];
  }
}
