// `lisping submit` writes S3 from the client, after a pass on YARN.
// @module-tag needs-seaweedfs
import { expect, test } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { parseJson } from '../../support/lisping.ts';
import { TOTALS, useS3Submitter } from '../support/s3-submitter.ts';

const { start, readOutput } = useS3Submitter('client');

test('a pass on the client writes S3', { timeout: JOB_TIMEOUT_MS }, async () => {
  const result = await start('--json').result;
  expect(parseJson(result)).toMatchObject({ passes: [{ ranOn: 'yarn' }, { ranOn: 'client' }] });
  expect(await readOutput()).toEqual(TOTALS);
});
