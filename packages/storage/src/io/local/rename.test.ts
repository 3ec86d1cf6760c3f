// Only Windows blocks the rename of an open file, so these tests inject its error.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { scratch } from '@lisping/test-support/cli';
import { expect, onTestFinished, test, vi } from 'vitest';
import { contentOf } from '../file-system.ts';
import { localFileSystem } from './file-system.ts';

function failRenames(code: string, times: number): void {
  const rename = vi.spyOn(fs, 'renameSync');
  for (let i = 0; i < times; i++)
    rename.mockImplementationOnce(() => {
      throw Object.assign(new Error(code), { code });
    });
  syncBuiltinESMExports();
  onTestFinished(() => {
    rename.mockRestore();
    syncBuiltinESMExports();
  });
}

function skipWaits(): void {
  const sleep = vi.spyOn(timers, 'setTimeout').mockResolvedValue(undefined);
  syncBuiltinESMExports();
  onTestFinished(() => {
    sleep.mockRestore();
    syncBuiltinESMExports();
  });
}

test('a blocked rename is retried', async () => {
  skipWaits();
  const directory = scratch();
  failRenames('EPERM', 2);
  await localFileSystem.create(`${directory}/a`, contentOf('row'));
  failRenames('EBUSY', 2);
  await localFileSystem.move(`${directory}/a`, `${directory}/b`);
  expect(fs.readdirSync(directory)).toEqual(['b']);
});

test('any other error is final', async () => {
  failRenames('EIO', 1);
  await expect(localFileSystem.create(`${scratch()}/a`, contentOf(''))).rejects.toThrow('EIO');
});

test('a rename that stays blocked says what to do', async () => {
  skipWaits();
  failRenames('EPERM', 100);
  await expect(localFileSystem.move('a', 'b')).rejects.toMatchObject({
    hint: expect.stringContaining('Close any program'),
  });
});
