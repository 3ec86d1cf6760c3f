// Several workers read one remote file through the calling thread. The source is a stub, not HDFS.
// @module-tag long
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type * as Runtime from '@lisping/runtime';
import { afterAll, expect, test } from 'vitest';
import { WORD_COUNT } from '../support/jobs.ts';
import { createSandbox } from '../support/lisping.ts';

// Worker threads need the built packages, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { run } = require('@lisping/runtime') as typeof Runtime;
const jobApi = pathToFileURL(require.resolve('lisping/job')).href;

const bytes = Buffer.from(Array.from({ length: 2800 }, (_, i) => `w${i % 97} x${i}\n`).join(''));
const sandbox = createSandbox({ 'job.ts': WORD_COUNT, 'in.txt': bytes });
afterAll(() => sandbox.remove());

test('gives the same parts as a local file', async () => {
  const offsets: number[] = [];
  const remote: Runtime.RemoteInput = {
    resolve: async () => [{ path: '/in.txt', size: bytes.length, blockSize: 10_000 }],
    async *read(_file, offset, length) {
      offsets.push(offset);
      yield bytes.subarray(offset, offset + length);
    },
    locate: () => expect.unreachable(),
    reopen: () => expect.unreachable(),
    async verify() {},
    delegate: () => expect.unreachable(),
    revoke: () => expect.unreachable(),
    async close() {},
  };
  const host = { running: { lisping: jobApi, 'lisping/job': jobApi }, connect: async () => remote };
  const partsOf = async (input: string, output: string): Promise<unknown> => {
    const options = { input, output: sandbox.file(output), workers: 2 };
    return (await run(sandbox.file('job.ts'), options, host)).parts;
  };
  expect(await partsOf('hdfs:///in.txt', 'a')).toEqual(await partsOf(sandbox.file('in.txt'), 'b'));
  expect(offsets.toSorted((a, b) => a - b)).toEqual([0, 10_000, 20_000]);
});
