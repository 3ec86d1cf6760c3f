import { epoch, nodeId, type JournalEntry } from '@lisping/core/protocol';
import { describe, expect, test } from 'vitest';
import { Journal } from './journal.ts';

const one = epoch(1);
const entries = (count: number): JournalEntry[] =>
  Array.from({ length: count }, (_, i) => ({
    kind: 'replica-joined',
    replica: nodeId(i),
    endpoint: 'host:1',
  }));

describe('the journal', () => {
  test('creates the marker of an epoch only once', () => {
    const journal = new Journal();
    expect(journal.create(one)).toBe(true);
    expect(journal.create(one)).toBe(false);
    expect(journal.create(epoch(3))).toBe(true);
    expect(journal.epochs()).toEqual([1, 3]);
  });

  test('returns entries only after their write has completed', () => {
    const journal = new Journal();
    journal.create(one);
    const write = journal.beginWrite(nodeId(2), one, entries(3));
    expect(journal.entries(one)).toHaveLength(0);
    expect(journal.endWrite(one, write)).toHaveLength(3);
    expect(journal.entries(one)).toEqual(entries(3));
  });

  test('keeps a prefix of a torn write and accepts nothing after it', () => {
    const journal = new Journal();
    journal.create(one);
    const first = journal.beginWrite(nodeId(2), one, entries(3));
    const second = journal.beginWrite(nodeId(2), one, entries(2));
    expect(journal.tearWrite(one, first, 1)).toEqual(entries(1));
    expect(journal.tearWrite(one, second, 2)).toEqual([]);
    expect(journal.entries(one)).toEqual(entries(1));
  });

  test('keeps the entries that a reader has synced, even if the writer crashes', () => {
    const journal = new Journal();
    journal.create(one);
    const write = journal.beginWrite(nodeId(2), one, entries(3));
    expect(journal.syncVisible(one, write, 2)).toEqual(entries(2));
    expect(journal.tearWrite(one, write, 2)).toEqual([]);
    expect(journal.entries(one)).toEqual(entries(2));
  });

  test('shortens the file, but not the log, at a checkpoint', () => {
    const journal = new Journal();
    journal.create(one);
    expect(journal.checkpoint(one, entries(1), [])).toBe(true);
    journal.endWrite(one, journal.beginWrite(nodeId(2), one, entries(3)));
    expect(journal.checkpoint(one, entries(2), [])).toBe(false);
    expect(journal.entries(one)).toEqual(entries(2));
    expect(journal.prefixesOf(one)).toEqual([{ epoch: 1, entries: 4 }]);
  });
});
