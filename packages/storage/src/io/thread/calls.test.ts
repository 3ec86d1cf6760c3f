import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { readAll, type FileSystem } from '../file-system.ts';
import { MemoryFileSystem } from '../memory.ts';
import { callFiles, serveCalls } from './calls.ts';

function through(read: FileSystem['read']) {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(serveCalls({ status: async () => null, list: async () => null, read }, port1));
  return callFiles(port2);
}

const memory = new MemoryFileSystem();
const FILES = ['one', 'two', 'three'].map((text) => memory.add(text, Buffer.from(text)));
const FILE = memory.add('file', Buffer.from('ab'));

test('reads are in flight together, and each gets its own bytes', async () => {
  const waiting: (() => void)[] = [];
  const files = through(async function* (file, range) {
    await new Promise<void>((resolve) => {
      if (waiting.unshift(resolve) === FILES.length) for (const resume of waiting) resume();
    });
    for (const byte of await readAll(memory, file, range)) yield Uint8Array.of(byte);
  });
  const contents = await Promise.all(FILES.map((file) => readAll(files, file)));
  expect(contents.map((bytes) => Buffer.from(bytes).toString())).toEqual(['one', 'two', 'three']);
});

test('an error keeps its code', async () => {
  const files = through((file, range) => memory.read(file, range));
  await expect(readAll(files, { ...FILE, version: 'other' })).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_CHANGED',
  });
});

test('a reader that stops early ends the transfer', async () => {
  let isEnded = false;
  const files = through(async function* () {
    try {
      for (;;) yield Uint8Array.of(1);
    } finally {
      isEnded = true;
    }
  });
  const chunks = files.read(FILE, { start: 0, length: 2 })[Symbol.asyncIterator]();
  await chunks.next();
  expect(isEnded).toBe(false);
  await chunks.return?.();
  expect(isEnded).toBe(true);
});
