import { once } from 'node:events';
import { expect, test } from 'vitest';
import { readAll, type FileRef } from '../file-system.ts';
import { MemoryFileSystem } from '../memory.ts';
import { Prefetcher } from './prefetcher.ts';

const memory = new MemoryFileSystem();
const ONE = memory.add('one', Buffer.from('first'));
const TWO = memory.add('two', Buffer.from('second'));
const whole = (file: FileRef) => ({ file, range: { start: 0, length: file.size } });

/** `beforeEarly` delays an early request, or makes it fail. */
function createPrefetcher(beforeEarly?: (signal: AbortSignal) => Promise<unknown>) {
  const requests: string[] = [];
  const prefetcher = new Prefetcher({
    async *read(file, range, speculation) {
      requests.push(speculation ? 'early' : 'real');
      if (speculation) await beforeEarly?.(speculation.signal);
      yield* memory.read(file, range);
    },
  });
  const readText = async (file: FileRef, start = 0): Promise<string> =>
    Buffer.from(await readAll(prefetcher, file, { start, length: 3 })).toString();
  return { prefetcher, requests, readText };
}

test('fetches each range once, and serves any part of it until it is dropped', async () => {
  const { prefetcher, requests, readText } = createPrefetcher();
  prefetcher.prefetch([whole(ONE), whole(TWO)]);
  expect([await readText(ONE, 2), await readText(ONE)]).toEqual(['rst', 'fir']);
  prefetcher.prefetch([whole(TWO)]);
  expect([await readText(TWO), await readText(ONE)]).toEqual(['sec', 'fir']);
  expect(requests).toEqual(['early', 'early', 'real']);
});

test('repeats a failed request only if its bytes are needed', async () => {
  const { prefetcher, requests, readText } = createPrefetcher(() =>
    Promise.reject(new Error('reset')),
  );
  prefetcher.prefetch([whole(ONE), whole(TWO)]);
  expect(await readText(ONE)).toBe('fir');
  expect(requests).toEqual(['early', 'early', 'real']);
});

test('notices a changed file', async () => {
  const { prefetcher, readText } = createPrefetcher();
  const outdated = { ...ONE, version: 'other' };
  prefetcher.prefetch([whole(ONE), whole(outdated)]);
  await expect(readText(outdated)).rejects.toMatchObject({ code: 'LISPING_E_INPUT_CHANGED' });
});

test('cancels a pending request, and does not repeat it', async () => {
  const { prefetcher, requests, readText } = createPrefetcher((signal) => once(signal, 'abort'));
  prefetcher.prefetch([whole(ONE)]);
  const reading = readText(ONE);
  prefetcher.close();
  await expect(reading).rejects.toMatchObject({ name: 'AbortError' });
  expect(requests).toEqual(['early']);
});

test('holds no more than its limit, whatever a task asks for', () => {
  const { prefetcher, requests } = createPrefetcher();
  prefetcher.prefetch([whole(ONE), whole({ ...TWO, size: 16 * 1024 * 1024 })]);
  expect(requests).toEqual(['early']);
});
