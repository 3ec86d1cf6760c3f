import fs from 'node:fs';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { printSynchronously } from './printing.ts';

test('fs.write is restored when the last of two overlapping runs ends', () => {
  const { write } = fs;
  const endFirst = printSynchronously();
  const endSecond = printSynchronously();
  endFirst();
  expect(fs.write).not.toBe(write);
  endSecond();
  expect(fs.write).toBe(write);
});

test('a write waits for a full pipe', async () => {
  onTestFinished(printSynchronously());
  const writeSync = vi.spyOn(fs, 'writeSync').mockImplementationOnce(() => {
    throw Object.assign(new Error('The pipe is full'), { code: 'EAGAIN' });
  });
  onTestFinished(() => writeSync.mockRestore());
  await promisify(fs.write)(2, '');
  expect(writeSync).toHaveBeenCalledTimes(2);
});
