// Several workers read one remote file through the calling thread. The source is a stub, not HDFS.
import { createRequire } from 'node:module';
import { withSettings } from '@lisping/runtime/driver';
import { FileSystems } from '@lisping/storage/io';
import type * as Runtime from '@lisping/runtime/local';
import { expect, test } from 'vitest';
import { contentOf } from '../../packages/storage/test/io/support/contract.ts';
import { WORD_COUNT } from '../support/jobs.ts';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built packages, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { run } = require('@lisping/runtime/local') as typeof Runtime;
const jobApi = new URL('../../packages/cli/src/job.ts', import.meta.url).href;

const bytes = Buffer.from(Array.from({ length: 2800 }, (_, i) => `w${i % 97} x${i}\n`).join(''));
const sandbox = useSandbox({ 'job.ts': WORD_COUNT, 'in.txt': bytes });

test('gives the same parts as a local file', async () => {
  const offsets: number[] = [];
  const { memory } = new FileSystems(() => expect.unreachable());
  await memory.create('hdfs:///in.txt', contentOf(bytes.toString()));
  const [status, read] = [memory.status.bind(memory), memory.read.bind(memory)];
  memory.status = async (location) => {
    const found = await status(location);
    return found && { ...found, blockSize: 10_000 };
  };
  memory.read = (file, range) => (offsets.push(range.start), read(file, range));
  const running = { lisping: jobApi, 'lisping/job': jobApi };
  const host = { running, connector: () => async () => memory };
  const partsOf = async (input: string, output: string): Promise<unknown> => {
    const options = { input, output: sandbox.file(output), workers: 2 };
    return (await run(sandbox.file('job.ts'), withSettings(options), host)).parts;
  };
  expect(await partsOf('hdfs:///in.txt', 'a')).toEqual(await partsOf(sandbox.file('in.txt'), 'b'));
  expect(offsets.toSorted((a, b) => a - b)).toEqual([0, 10_000, 20_000]);
});
