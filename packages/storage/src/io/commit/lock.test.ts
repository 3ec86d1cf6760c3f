// When the lock of a table is broken. test/io/crashes.test.ts covers races.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { machine } from '../../../test/io/support/committer-contract.ts';
import { localFileSystem } from '../local/file-system.ts';
import { isLocalDisk, listenAt } from '../local/liveness-socket.ts';
import { TableLock, type LockOptions } from './lock.ts';

/** Creates a table that a process of an earlier boot or of another machine has locked. */
function lockedTable(hasSocket: boolean): { socket: string; table: string } {
  const root = mkdtempSync(join(tmpdir(), 'lisping-lock-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  // The path is too long for the address of a socket.
  const table = join(root, 't'.repeat(120));
  mkdirSync(table);
  const owner = { id: 'abc', host: 'pod-1', pid: process.pid, pidNamespace: 'other', hasSocket };
  writeFileSync(join(table, '_lisping.lock'), JSON.stringify(owner));
  return { socket: join(table, '_lisping.socket-abc'), table };
}

function tryLock(table: string, options: LockOptions = {}): Promise<unknown> {
  const lock = new TableLock(localFileSystem, { table, output: '' }, options);
  return lock.hold(0, async () => 'acquired').catch((error: unknown) => error);
}

const locked = (state: string): unknown =>
  expect.objectContaining({ lockId: 'abc', message: expect.stringContaining(state) });

test.runIf(isLocalDisk(tmpdir()))(
  'a lock lasts as long as its owner listens',
  { tags: 'needs-liveness-sockets' },
  async () => {
    const { socket, table } = lockedTable(true);
    const listening = await listenAt(socket);
    expect(await tryLock(table)).toEqual(locked('is still running'));
    expect(await tryLock(table, { takeOver: ['abc'] })).toEqual(locked('is still running'));
    listening.close();
    expect(await tryLock(table)).toBe('acquired');
    expect(readdirSync(table)).toEqual(['_lisping.socket-abc']);
  },
);

test('a lock without a socket stays, since its owner sees the disk through the network', async () => {
  expect(await tryLock(lockedTable(false).table)).toEqual(locked('may still be running'));
});

test('a lock stays if its socket cannot be probed', async () => {
  const { table } = lockedTable(true);
  expect(await tryLock(table, { processes: machine('here', false) })).toEqual(locked('may still'));
});

test('a lock is taken over only by its own id', async () => {
  const { table } = lockedTable(false);
  expect(await tryLock(table, { takeOver: ['ab', 'abcd'] })).toEqual(locked('may still'));
  expect(await tryLock(table, { takeOver: ['other', 'abc'] })).toBe('acquired');
  expect(readdirSync(table)).toEqual([]);
});

test("a dead owner's lock stays while another process is breaking it", async () => {
  const { table } = lockedTable(false);
  writeFileSync(join(table, '_lisping.lock-abc'), JSON.stringify({ id: 'breaker' }));
  expect(await tryLock(table, { takeOver: ['abc'] })).toMatchObject({ lockId: 'breaker' });
  expect(readdirSync(table)).toEqual(['_lisping.lock', '_lisping.lock-abc']);
  expect(await tryLock(table, { takeOver: ['abc', 'breaker'] })).toBe('acquired');
});

test('a lock without a socket lasts as long as its pid, in the same PID namespace', async () => {
  const { table } = lockedTable(false);
  expect(await tryLock(table, { processes: machine('other', true) })).toEqual(locked('may still'));
  expect(await tryLock(table, { processes: machine('other', false) })).toBe('acquired');
});

test('a file system of an unknown type is not local', { tags: 'needs-proc' }, () => {
  expect(isLocalDisk('/proc')).toBe(false);
});
