// Tests the journal's files: torn tails, corruption, compaction and I/O errors.
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { effectId, epoch, nodeId, type JournalEntry } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../../test/cluster/support/fixtures.ts';
import { JournalFiles } from './journal-files.ts';

const effect = effectId(1);
const FIRST = { effect, epoch: epoch(1) };

function entries(...ids: number[]): JournalEntry[] {
  // The endpoint contains both separators of the format.
  return ids.map((id) => ({ kind: 'replica-joined', replica: nodeId(id), endpoint: '\té\n' }));
}

/** A journal with a checkpoint and two appends. `ends` has its length after each write. */
async function createJournal() {
  const directory = temporaryDirectory();
  const path = join(directory, 'epoch-1');
  const journal = new JournalFiles(directory);
  await journal.perform({ kind: 'journal-create', ...FIRST });
  const ends: number[] = [];
  for (const [kind, written] of [
    ['journal-checkpoint', entries(1, 2)],
    ['journal-write', entries(3)],
    ['journal-write', entries(4, 5)],
  ] as const) {
    await journal.perform({ kind, ...FIRST, entries: written });
    ends.push(readFileSync(path).length);
  }
  const read = (data?: Buffer) => {
    if (data !== undefined) writeFileSync(path, data);
    return journal.perform({ kind: 'journal-read', ...FIRST });
  };
  return { journal, directory, path, ends, data: readFileSync(path), read };
}

test('reads the checkpoint and the appended entries', async () => {
  const { read } = await createJournal();
  expect(await read()).toEqual({ kind: 'journal-read', entries: entries(1, 2, 3, 4, 5) });
});

test('a file that is cut at any length has its whole writes, or is corrupt without its checkpoint', async () => {
  const { data, ends, read } = await createJournal();
  const afterWrites = [entries(1, 2), entries(1, 2, 3), entries(1, 2, 3, 4, 5)];
  expect(await read(Buffer.alloc(0))).toEqual({ kind: 'journal-read', entries: [] });
  for (let length = 1; length <= data.length; length++) {
    // A write is whole without its final newline.
    const whole = afterWrites[ends.findLastIndex((end) => length >= end - 1)];
    expect(await read(data.subarray(0, length)), `${length} bytes`).toEqual(
      whole === undefined ? { kind: 'journal-corrupt' } : { kind: 'journal-read', entries: whole },
    );
  }
});

test('ignores the last write if a crash has persisted only its end', async () => {
  const { data, ends, read } = await createJournal();
  const expected = { kind: 'journal-read', entries: entries(1, 2, 3) };
  for (let at = ends[1]! + 2; at < data.length - 1; at++) {
    expect(await read(Buffer.from(data).fill(0, ends[1], at))).toEqual(expected);
  }
});

test('reports a changed byte anywhere before the last write as corruption', async () => {
  const { journal, path, data, ends, read } = await createJournal();
  for (let at = 0; at < ends[1]!; at++) {
    const corrupt = Buffer.from(data).fill(data[at]! ^ 0x20, at, at + 1);
    expect(await read(corrupt), `byte ${at}`).toEqual({ kind: 'journal-corrupt' });
  }
  expect(journal.problem).toBe(`The journal ${path} is corrupt at record 2`);
});

test('replaces the file with a checkpoint, and appends to the new file', async () => {
  const { journal, read } = await createJournal();
  await journal.perform({ kind: 'journal-checkpoint', ...FIRST, entries: entries(6) });
  await journal.perform({ kind: 'journal-write', ...FIRST, entries: entries(7) });
  expect(await read()).toEqual({ kind: 'journal-read', entries: entries(6, 7) });
});

test('creates epochs exclusively, and deletes old ones with their temporary files', async () => {
  const { journal, directory, path } = await createJournal();
  writeFileSync(`${path}.new`, 'an interrupted checkpoint');
  expect(await journal.perform({ kind: 'journal-create', ...FIRST })).toMatchObject({
    created: 'exists',
  });
  expect(await journal.perform({ kind: 'journal-list', effect })).toMatchObject({ epochs: [1] });
  await journal.perform({ kind: 'journal-create', effect, epoch: epoch(10) });
  await journal.perform({ kind: 'journal-delete', before: epoch(10) });
  expect(readdirSync(directory)).toEqual(['epoch-10']);
  // A superseded primary's append must not bring its file back.
  const late = await journal.perform({ kind: 'journal-write', ...FIRST, entries: entries(8) });
  expect(late).toEqual({ kind: 'journal-written', ok: false });
});

test('keeps the epoch before which it deletes, and reads a deleted epoch as empty', async () => {
  const { journal, read } = await createJournal();
  await journal.perform({ kind: 'journal-delete', before: epoch(1) });
  expect(await read()).toEqual({ kind: 'journal-read', entries: entries(1, 2, 3, 4, 5) });
  await journal.perform({ kind: 'journal-delete', before: epoch(2) });
  expect(await read()).toEqual({ kind: 'journal-read', entries: [] });
});

test('reports a full disk', { tags: 'needs-dev-full' }, async () => {
  const { journal, path } = await createJournal();
  rmSync(path);
  symlinkSync('/dev/full', path);
  const result = await journal.perform({ kind: 'journal-write', ...FIRST, entries: entries(6) });
  expect(result).toEqual({ kind: 'journal-written', ok: false });
  expect(journal.problem).toContain('ENOSPC');
});

test('does not report a missing directory as an empty journal', async () => {
  const journal = new JournalFiles(join(temporaryDirectory(), 'missing'));
  expect(await journal.perform({ kind: 'journal-list', effect })).toEqual({
    kind: 'journal-failed',
  });
});
