// Tests how the client checks the parts on the primary's disk against the job's status.
import { partName } from '@lisping/core';
import { jobId, partsDigest, type JobStatus } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { identityOf } from '../part-identity.ts';
import { verifyParts } from './transfers.ts';

const PARTS = [0, 1, 2].map((task) => ({
  part: { name: partName(task), bytes: 2, records: 1, sha256: String(task).repeat(64) },
  results: null,
}));
// The check reads no other field.
const STATUS = {
  progress: { maps: 1, reduces: 3 },
  partsDigest: partsDigest(PARTS.map(({ part }) => identityOf(part))),
} as JobStatus;

test('accepts the committed parts, and names a missing one', () => {
  const verify = (count: number) => () => verifyParts(jobId('a'), PARTS.slice(0, count), STATUS);
  expect(verify(3)).not.toThrow();
  expect(verify(2)).toThrow(/lacks part-00002$/);
  expect(verify(1)).toThrow(/lacks part-00001 and 1 more part$/);
});
