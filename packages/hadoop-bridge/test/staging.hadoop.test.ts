// Tests the upload of a job's files against a real HDFS.
import { webHdfs } from '@lisping/storage/hdfs';
import { expect, test } from 'vitest';
import { hadoopCluster } from '@lisping/test-support/hadoop';
import { withFixture } from '../../storage/test/hdfs/support/fixture.ts';
import { openStaging, resourceOf, upload } from '../src/submit/http/staging.ts';

const FILES = [
  { name: 'empty', bytes: Buffer.alloc(0) },
  { name: 'long', bytes: Buffer.alloc(3_000_000, 'job();\n') },
  { name: 'short', bytes: Buffer.from('no line break') },
];

test('staged files keep their bytes, and have the declared size and time', async () => {
  await withFixture(await hadoopCluster(), webHdfs, async ({ open, dir, oracle }) => {
    const hdfs = await open();
    const staging = await openStaging({ hdfs, directory: `${dir}/job`, fileSystem: 'hdfs://' });
    await upload(staging, FILES);
    for (const file of FILES) {
      const path = `${staging.directory}/${file.name}`;
      const { size, timestamp } = resourceOf(staging, file);
      expect(await hdfs.status(path)).toMatchObject({
        length: size,
        modificationTimeMs: timestamp,
      });
      expect((await oracle.read(path))?.equals(file.bytes)).toBe(true);
    }
  });
});
