import { expect, test } from 'vitest';
import type { FileSystem } from '../file-system.ts';
import { MemoryFileSystem } from '../memory.ts';
import { restrictToTable, sampleFiles } from './table-permissions.ts';

test.each([
  ['644', 1, []],
  ['600', 32, [0o600]],
])('a table of 3,200 files of mode %s takes %i requests', async (mode, expected, modesSet) => {
  let requests = 0;
  const modes: number[] = [];
  const permissions = { mode: Number.parseInt(mode, 8), group: 'staff' };
  const files: FileSystem = Object.assign(new MemoryFileSystem(), {
    async status() {
      requests++;
      return { kind: 'file', size: 1, version: '', permissions } as const;
    },
    async setMode(_: string, newMode: number) {
      modes.push(newMode);
    },
  });
  const table = Array.from({ length: 3200 }, (_, index) => ({ location: `t/${index}` }));
  const staged = [{ location: 'new', permissions: { mode: 0o644, group: 'staff' } }];
  await restrictToTable(files, staged, sampleFiles(files, table));
  expect([requests, modes]).toEqual([expected, modesSet]);
});
