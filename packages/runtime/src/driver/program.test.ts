// Counts the reads with which a program plans its passes.
import { setImmediate } from 'node:timers/promises';
import { compileJobs, graph, job, type InputFormat } from '@lisping/core';
import { csv, lines, parquet } from '@lisping/core/formats';
import { FileSystems, type FileRef, type FileSystem } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { programOf } from './program.ts';

/** Returns a program of two passes, and 40 remote files. */
function setUp(input: InputFormat<unknown>, content: string) {
  const { memory } = new FileSystems(() => expect.unreachable());
  const files = Array.from({ length: 40 }, (_, at) => memory.add(`f${at}`, Buffer.from(content)));
  const seen = { reads: 0, mostAtOnce: 0 };
  let active = 0;
  const read: FileSystem['read'] = async function* (file, range) {
    seen.reads++;
    seen.mostAtOnce = Math.max(seen.mostAtOnce, ++active);
    await setImmediate();
    active--;
    yield* memory.read(file, range);
  };
  const pass = { job: job({ input, map() {} }), inputs: [{ origin: { input: '' } }] };
  const both = graph(
    ['a', 'b'].map((directory) => ({ ...pass, destination: { kind: 'output', directory } })),
  );
  return { program: programOf(compileJobs(both), { read }), files, seen };
}

const sized = (files: readonly FileRef[], splitBytes: number) =>
  files.map((file) => ({ file, splitBytes }));

test('reads footers concurrently, and once for all passes and sizes of splits', async () => {
  const withFooter: InputFormat<string> = {
    ...lines(),
    *planSplits({ size }, splitBytes) {
      const footer = yield { start: size - 1, length: 1 };
      return [{ start: Number(String.fromCodePoint(...footer)), length: splitBytes }];
    },
  };
  const { program, files, seen } = setUp(withFooter, 'data7');
  for (const pass of [0, 1]) {
    const ranges = await program.planSplits({ pass, files: sized(files, pass + 1) });
    expect(ranges).toEqual(files.map(() => [{ start: 7, length: pass + 1 }]));
  }
  expect(seen).toEqual({ reads: 40, mostAtOnce: 16 });
});

test('reads no footer of a Parquet file that fits in a split', async () => {
  const { program, files, seen } = setUp(parquet(), 'not Parquet');
  const ranges = await program.planSplits({ pass: 0, files: sized(files, 11) });
  expect(ranges).toEqual(files.map(() => [{ start: 0, length: 11 }]));
  expect(seen.reads).toBe(0);
  await expect(program.planSplits({ pass: 0, files: sized(files, 10) })).rejects.toThrow(
    'f0 is not a valid Parquet file',
  );
});

test('reads CSV headers concurrently, and once for all passes', async () => {
  const { program, files, seen } = setUp(csv({ header: true }), 'a,b\n1,2\n');
  for (const pass of [0, 1]) {
    const headers = await program.readHeaders({ pass, files });
    expect(headers).toEqual(files.map((file) => ({ file, names: ['a', 'b'] })));
  }
  expect(seen).toEqual({ reads: 40, mostAtOnce: 16 });
});
