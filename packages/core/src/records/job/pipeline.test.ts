import { expect, test } from 'vitest';
import { runRecords } from '../../../test/records/support/run-records.ts';
import { job } from './job.ts';
import { pipeline } from './pipeline.ts';

test('an error in a job without map shows the key, and not its encoding', () => {
  const failing = job({
    reduce(_key: unknown) {
      throw new Error('No');
    },
  });
  const [, second] = pipeline([job({ map() {} }), failing]).jobs;
  expect(() => runRecords(second!, [[[[9, 2n], 'a']] as never])).toThrow(
    expect.objectContaining({ record: expect.objectContaining({ text: '[9,"2n"]' }) }),
  );
});
