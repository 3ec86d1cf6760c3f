// `lisping sim --workers` on real threads. workers.full.test.ts has variations.
import { expect, test } from 'vitest';
import { expectSameResult, simulateOnWorkers } from './support/sim-workers.ts';

test('one and two workers agree that a pipeline passes', async () => {
  await expectSameResult('passed', {}, [2]);
});

test('a short run starts no helper', async () => {
  expect(await simulateOnWorkers(7, { WAIT: '' }, '--schedules', '3')).toMatchObject({
    threads: 1,
  });
});
