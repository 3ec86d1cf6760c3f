// Breaks the lock of a table in HDFS while its owner is only paused, at every step of the owner's
// work.
import { errorCode, LispingError } from '@lisping/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TableLock } from '../../src/io/commit/lock.ts';
import { repairTable, toLocation, type FileSystem } from '../../src/io/index.ts';
import { MemoryFileSystem } from '../../src/io/memory.ts';
import {
  commit,
  createTree,
  machine,
  MODES,
  partitionedBy,
  replacing,
  stage,
} from './support/committer-contract.ts';
import { treeOf } from './support/contract.ts';
import { SteppedFileSystem, type Perform } from './support/stepped-file-system.ts';

const TABLE = 'hdfs:///table';
/** Each process wrongly finds that the others have ended. */
const OPTIONS = {
  mode: MODES.written,
  layouts: partitionedBy('day'),
  processes: machine('here', false),
};
const days = (first: string, second: string) => ({
  'day=1/part-00000': first,
  'day=2/part-00000': second,
});

/**
 * One process replaces two days. At the step `pausedAt` after it has got the lock, another one
 * replaces the second day. Returns null if there is no such step.
 */
async function race(pausedAt: number, failsAtCommitPoint: boolean) {
  const storage = { store: new MemoryFileSystem(), hasRename: true };
  await createTree(storage.store, TABLE, { _SUCCESS: '', ...days('old', 'old') });
  const other = new SteppedFileSystem('other', storage, (_, effect) => effect());
  const labels: string[] = [];
  let previous: Promise<unknown> = Promise.resolve();
  const perform: Perform = ({ label }, effect) => {
    const result = previous.then(async () => {
      if ((labels.length > 0 || label.includes('.fence-')) && labels.push(label) === pausedAt)
        await commit(other, TABLE, { 'day=2/part-00000': 'other' }, OPTIONS);
      return await effect();
    });
    previous = result.catch(() => undefined);
    return result;
  };
  const files = new SteppedFileSystem('owner', storage, perform);
  const move: FileSystem['move'] = (source, target) =>
    failsAtCommitPoint && target.endsWith('/committed')
      ? Promise.reject(new LispingError('LISPING_E_NETWORK', 'Timed out'))
      : files.move(source, target);
  const committer = await stage(replacing(files, { move }), TABLE, days('new', 'new'), OPTIONS);
  const outcome = await committer.commitJob().then(() => 'acknowledged', errorCode);
  if (labels.length < pausedAt) return null;
  await repairTable(other, toLocation(TABLE), OPTIONS);
  const visible = Object.entries(await treeOf(storage.store, TABLE)).filter(
    ([path]) => !path.startsWith('_lisping.'),
  );
  return { outcome, label: labels[pausedAt - 1], table: Object.fromEntries(visible) };
}

test.each([
  ['commits', false, ['old', 'new']],
  ['undoes its commit', true, ['old']],
])("a former owner that %s never changes the next owner's rows", async (_, fails, firstDays) => {
  const seen = new Set<string>();
  for (let step = 1; ; step++) {
    const result = await race(step, fails);
    if (result === null) break;
    const { outcome, label, table } = result;
    const first = outcome === 'acknowledged' ? 'new' : (table['day=1/part-00000'] ?? 'lost');
    expect(table, label).toEqual({ _SUCCESS: '', ...days(first, 'other') });
    seen.add(first);
  }
  expect([...seen]).toEqual(firstDays);
});

test.each([
  ['keeps', 250, 'LISPING_E_TABLE_LOCKED'],
  ['loses', 0, 'acquired'],
])(
  'an owner on another machine %s its lock, if %i ms pass for it at each poll',
  async (_, stepMs, outcome) => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const store = new MemoryFileSystem();
    // As in HDFS, the version of a directory changes with its entries.
    const files = replacing(store, {
      async status(location) {
        const status = await store.status(location);
        if (status?.kind !== 'directory') return status;
        return { ...status, version: JSON.stringify(await store.list(location)) };
      },
    });
    const target = { table: TABLE, output: '' };
    const sleep = async (): Promise<void> => {
      vi.advanceTimersByTime(stepMs);
    };
    const waiting = new TableLock(files, target, {
      processes: { ...machine('here', true), sleep },
    });
    await new TableLock(files, target, { processes: machine('there', true) }).hold(0, async () => {
      expect(await waiting.hold(120_000, async () => 'acquired').catch(errorCode)).toBe(outcome);
    });
  },
);
