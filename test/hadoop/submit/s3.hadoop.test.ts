// A program of two passes on YARN, from S3 to S3, whose client is killed and resumed. The tier can
// afford only a few YARN applications, so these two also have a side file, compressed input and
// nested partitions.
// @module-tag needs-seaweedfs
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { parseJson } from '../../support/lisping.ts';
import { TOTALS, useS3Submitter } from '../support/s3-submitter.ts';

const { fixture, start, readOutput, expectNoSecrets } = useS3Submitter('resumed');

test(
  'the same command reuses the first pass, and adopts the running second pass',
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const first = start('--local-bytes=0');
    let printed = '';
    first.process.stderr?.on('data', (chunk: Buffer) => {
      printed += chunk.toString();
      if (/YARN accepted.*YARN accepted/s.test(printed)) first.process.kill('SIGKILL');
    });
    expect((await first.result).signal, printed).toBe('SIGKILL');

    const resumed = await start('--local-bytes=0', '--json').result;
    expect(parseJson(resumed), resumed.stdout).toMatchObject({
      passes: [
        { ranOn: 'yarn', reused: true },
        { ranOn: 'yarn', reused: true },
      ],
    });
    expect(await readOutput()).toEqual(TOTALS);

    const { cluster, hdfs, staging } = fixture();
    const [, id] = /YARN accepted application_(\w+)/.exec(printed) ?? [];
    const url = `${cluster.historyServer}/ws/v1/history/mapreduce/jobs/job_${id}/conf`;
    const configuration = await (await fetch(url)).text();
    expect(configuration).toContain('stream.map.streamprocessor');
    expect(configuration).toMatch(/mapreduce\.map\.output\.compress\W+value\W+true/);
    expectNoSecrets(configuration + printed + resumed.stdout + resumed.stderr);
    const left = await hdfs.list(join(staging, '..'));
    expect(left.map(({ path }) => path)).toEqual([staging]);
  },
);
