// Tests the decoder of replay ids on damaged ids and records.
import { isLispingError } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeReplayId, encodeReplayId } from './id.ts';
import type { ReplayRecord } from './record.ts';

const HASH = '0'.repeat(16);
const RECORD: ReplayRecord = {
  fingerprint: HASH,
  job: { path: 'job.ts', hash: HASH },
  inputs: [],
  replicas: 3,
  memo: true,
  seed: 's',
  generator: { kind: 'list', faults: [] },
  traceHash: HASH,
};

test('a damaged id gives a record, or is refused', async () => {
  const id = encodeReplayId(RECORD);
  expect(decodeReplayId(id)).toEqual(RECORD);
  const edited = fc
    .tuple(fc.constantFrom('job', 'replicas', 'generator', 'env', 'allow'), fc.jsonValue())
    .map(([name, value]) => encodeReplayId({ ...RECORD, [name]: value }));
  const cut = fc.nat(id.length).map((at) => id.slice(0, at) + id.slice(at + 1));
  const property = fc.property(fc.oneof(edited, cut), (damaged) => {
    try {
      return decodeReplayId(damaged).seed === 's';
    } catch (error) {
      return isLispingError(error) && error.code === 'LISPING_E_REPLAY_FORMAT';
    }
  });
  await fc.assert(property, { numRuns: caseCount(500, { quick: 20 }) });
});
