// What the local staging area cleans up, and who can read it. test/io/contract.test.ts covers the
// rest.
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { contentOf } from '../file-system.ts';
import { toLocation } from '../native-path.ts';
import { repairTable } from '../output/repair.ts';
import { workspaceTag } from '../table/directory-staging.ts';
import { localFileSystem } from './file-system.ts';
import { isLocalDisk, listenAt } from './liveness-socket.ts';

const HAS_SOCKETS = isLocalDisk(tmpdir());

let root: string;
beforeEach(() => void (root = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-output-')))));
afterEach(() => rmSync(root, { recursive: true }));

test('removes the parents that it has created', async () => {
  const staging = await localFileSystem.stage(join(root, 'a/b/out'));
  await staging.discard();
  expect(readdirSync(root)).toEqual([]);
});

/** Leaves a workspace whose name gives no usable process id, as after a reboot. */
async function leaveWorkspace(name: string, socket: 'dead' | 'live' | 'none'): Promise<string> {
  const path = join(root, `.lisping-${workspaceTag(join(root, 'out'))}-elsewhere-1-${name}`);
  mkdirSync(path);
  if (socket === 'none') return path;
  const listening = await listenAt(join(path, 'owner.socket'));
  if (socket === 'dead') listening.close();
  else onTestFinished(() => listening.close());
  return path;
}

test.runIf(HAS_SOCKETS)(
  'removes the workspaces of dead processes, but not those that may be alive',
  { tags: 'needs-liveness-sockets' },
  async () => {
    const own = (await localFileSystem.stage(join(root, 'out'))).workspace;
    const deadPid = own.replace(`-${process.pid}-`, '-4194400-');
    mkdirSync(deadPid);
    const dead = await leaveWorkspace('a', 'dead');
    const live = await leaveWorkspace('b', 'live');
    const unknown = await leaveWorkspace('c', 'none');
    await localFileSystem.stage(join(root, 'out'));
    expect([deadPid, dead, own, live, unknown].filter(existsSync)).toEqual([own, live, unknown]);
  },
);

test.runIf(HAS_SOCKETS)(
  '`repair` deletes dead workspaces, and lists those that it knows nothing about',
  { tags: 'needs-liveness-sockets' },
  async () => {
    const dead = await leaveWorkspace('a', 'dead');
    const live = await leaveWorkspace('b', 'live');
    const unknown = await leaveWorkspace('c', 'none');
    const repair = (...paths: string[]) =>
      repairTable(localFileSystem, toLocation(join(root, 'out')), {
        deleteWorkspaces: paths.map((path) => basename(path)),
      });
    expect(await repair()).toMatchObject({
      deletedWorkspaces: [dead],
      workspaces: [{ location: unknown, ageSeconds: expect.any(Number) }],
    });
    await expect(repair(live)).rejects.toThrow('still alive');
    await repair(unknown);
    expect([dead, live, unknown].filter(existsSync)).toEqual([live]);
  },
);

test(
  'stages in private, and publishes with the mode and the group of the table',
  { tags: 'needs-setgid' },
  async () => {
    const table = join(root, 'out');
    const gid = process.getuid?.() === 0 ? 50 : statSync(root).gid;
    mkdirSync(join(table, 'secret'), { recursive: true });
    chmodSync(join(table, 'secret'), 0o700);
    chownSync(table, -1, gid);
    chmodSync(table, 0o2770);
    mkdirSync(join(table, 'model'));
    mkdirSync(join(table, 'day=2'), { mode: 0o700 });
    const staging = await localFileSystem.stage(table);
    for (const name of ['day=1/part-00000', 'day=2/part-00000', 'secret/part-00000'])
      await staging.add({ name, content: contentOf('x') });
    const modeOf = (...path: string[]): number => statSync(join(...path)).mode & 0o7777;
    expect(modeOf(staging.workspace) & 0o077).toBe(0);
    expect(modeOf(staging.directory, 'secret')).toBe(0o700);
    expect(modeOf(staging.directory, 'day=2')).toBe(modeOf(table, 'day=2'));
    await staging.publish('day=1');
    expect(modeOf(table, 'day=1')).toBe(modeOf(table, 'model'));
    expect(statSync(join(table, 'day=1/part-00000')).gid).toBe(gid);
  },
);

test('stages next to the target of a symbolic link, and refuses a broken one', async () => {
  symlinkSync('lake/sales', join(root, 'link'));
  await expect(localFileSystem.stage(join(root, 'link'))).rejects.toThrow('symbolic link');
  mkdirSync(join(root, 'lake/sales'), { recursive: true });
  const { workspace } = await localFileSystem.stage(join(root, 'link'));
  expect(dirname(workspace)).toMatch(/\/lake$/);
});
