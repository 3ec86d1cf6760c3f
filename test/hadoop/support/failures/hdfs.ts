// Failures of the job's input and output in HDFS while the job runs.
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ONE_ATTEMPT, type FailureCase } from './failure-case.ts';
import { poll, type Fixture } from './fixture.ts';

/** A quota that lets the job start but rejects the first block of its output. */
const OUT_OF_SPACE: Pick<FailureCase, 'before' | 'expected'> = {
  before: async ({ admin, directory }) => {
    const dfsAdmin = 'org.apache.hadoop.hdfs.tools.DFSAdmin';
    await admin(dfsAdmin, '-setSpaceQuota', '1m', directory);
    return {};
  },
  expected: {
    exit: 4,
    error: { code: 'LISPING_E_HDFS_QUOTA' },
    message: /directory quota was exceeded; reduce task 0.*quota of \/lisping-/,
    hint: /a whole block/,
  },
};

export const HDFS_FAILURES: readonly FailureCase[] = [
  {
    name: 'the input is deleted before it is read',
    flags: ONE_ATTEMPT,
    during: async ({ hdfs, input }) => {
      await hdfs.delete(`${input}/text`);
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_INPUT_CHANGED' },
      message: /deleted.*File does not exist: \/lisping-.*\/in\/text/,
      hint: /submit again/,
    },
  },
  {
    name: 'a compressed input file is corrupt',
    flags: ONE_ATTEMPT,
    before: async ({ hdfs, input }) => {
      await hdfs.create(`${input}/whole.gz`, gzipSync('one two\n'));
      await hdfs.create(`${input}/cut.gz`, gzipSync('one two\n'.repeat(100)).subarray(0, 20));
      return {};
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_INPUT_READ' },
      message: /corrupt; map task \d of .* on \/lisping-.*\/in\/cut\.gz/,
      hint: /gzip -t/,
    },
  },
  {
    name: 'a block of the input is missing',
    text: 'this unique text identifies the block on the DataNode\n',
    flags: [...ONE_ATTEMPT, '--property', 'dfs.client.retry.window.base=100'],
    before: async (fixture) => {
      await deleteBlock(fixture, 'this unique text identifies the block');
      return {};
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS' },
      message: /input block is missing from HDFS; map task 0.*\/in\/text/,
      hint: /hdfs fsck/,
    },
  },
  {
    name: 'the output exceeds the space quota',
    flags: ONE_ATTEMPT,
    ...OUT_OF_SPACE,
  },
  {
    name: 'the output exceeds the space quota while the task is blocked on its pipe',
    body: `reduce(word, values, emit) {\n    for (let i = 0; i < 20_000; i++) emit(word + i, 'x'.repeat(500));\n  },`,
    flags: ONE_ATTEMPT,
    ...OUT_OF_SPACE,
  },
  {
    name: 'another client writes into the output directory',
    during: async ({ hdfs, output }) => {
      await hdfs.mkdirs(output, '777');
      await hdfs.create(`${output}/part-00001`, Buffer.from('mine\n'));
    },
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_OUTPUT_EXISTS' },
      message: /another process/,
      hint: /another directory/,
    },
    output: 'foreign',
  },
];

/** Deletes the DataNode's file for the block that starts with `text`, like a disk failure. */
async function deleteBlock({ cluster }: Fixture, text: string): Promise<void> {
  const data = join(dirname(cluster.conf), 'data', 'dfs', 'data');
  const block = await poll(() =>
    readdirSync(data, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\/finalized\/.*blk_\d+$/.test(name))
      .map((name) => join(data, name))
      .find((file) => readBlock(file).startsWith(text)),
  );
  rmSync(block);
}

/** Returns the empty string for a block that another test has just deleted. */
function readBlock(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
