// Opens the primary's journal against an in-memory store.
import { expect, test } from 'vitest';
import { DEFAULT_TIMING, createPrimary, jobId, nodeId } from '../index.ts';
import type { Epoch, JournalEntry, Primary } from '../index.ts';

/** Starts a primary and completes its journal effects until it has none left. */
function startPrimary(files: Map<Epoch, readonly JournalEntry[]>): Primary {
  const primary = createPrimary({ self: nodeId(1), timing: DEFAULT_TIMING });
  primary.start(0);
  // The loop also visits the effects that each completion appends.
  for (const effect of primary.effects) {
    if (effect.kind === 'journal-list') {
      primary.completed(0, effect.effect, { kind: 'journal-list', epochs: [...files.keys()] });
    } else if (effect.kind === 'journal-create') {
      files.set(effect.epoch, []);
      primary.completed(0, effect.effect, { kind: 'journal-created', created: 'created' });
    } else if (effect.kind === 'journal-read') {
      const entries = files.get(effect.epoch) ?? [];
      const prefix = { epoch: effect.epoch, entries: entries.length, checksum: 0 };
      primary.completed(0, effect.effect, { kind: 'journal-read', entries, prefix });
    } else if (effect.kind === 'journal-write') {
      files.set(effect.epoch, [...(files.get(effect.epoch) ?? []), ...effect.entries]);
      primary.completed(0, effect.effect, { kind: 'journal-written', ok: true });
    }
  }
  return primary;
}

test('a primary restarts twice after an epoch with more entries than a call can take as arguments', () => {
  const files = new Map<Epoch, readonly JournalEntry[]>();
  const { epoch } = startPrimary(files);
  const filler: JournalEntry = { kind: 'job-ended', job: jobId('old'), status: 'succeeded' };
  files.set(epoch, [
    ...(files.get(epoch) ?? []),
    ...new Array<JournalEntry>(1_000_000).fill(filler),
    { kind: 'replica-joined', replica: nodeId(7), endpoint: 'host:1' },
  ]);

  // The first restart reads the long file as the newest one, the second as an adopted prefix.
  for (const expectedEpoch of [2, 3]) {
    const primary = startPrimary(files);
    expect(primary.epoch).toBe(expectedEpoch);
    expect(primary.scoreboard().map(({ id }) => id)).toEqual([7]);
  }
});
