// Tests that the conditions which a check varies, such as the host, apply only to the job.
import os from 'node:os';
import { expect, test } from 'vitest';
import { ConditionControl, thenRestore, usualConditions, withConditions } from './conditions.ts';
import { LARGE_HOST } from './host.ts';

const ELSEWHERE = { ...usualConditions(), host: LARGE_HOST };
const readHost = (): unknown[] => [os.hostname(), process.pid];

test('only the job sees another host', () => {
  const real = readHost();
  expect(withConditions(ELSEWHERE, readHost).result).toEqual([LARGE_HOST.name, LARGE_HOST.pid]);
  const outsideJob = new ConditionControl(
    () => {},
    () => false,
  );
  expect(thenRestore([outsideJob.apply(ELSEWHERE), outsideJob.install()], readHost)).toEqual(real);
  expect(Object.getOwnPropertyDescriptor(process, 'pid')?.value).toBe(real[1]);
});
