import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LispingError } from '@lisping/core';
import { expect, onTestFinished, test } from 'vitest';
import { historyServerAt } from '../../yarn/mapreduce-job.ts';
import { diagnoseFailure } from './diagnose.ts';

/** Diagnoses a job on a stub cluster whose only reduce task has reported `error`. */
async function diagnose(error: LispingError): Promise<LispingError> {
  const server = createServer(({ url = '', headers: { host } }, response) => {
    if (url.includes('/logs/')) return response.end(`lisping:failure ${JSON.stringify({ error })}`);
    const task = [{ id: 'task_0', type: 'REDUCE', state: 'FAILED' }];
    const taskAttempt = [
      { id: 'attempt_0', state: 'FAILED', nodeHttpAddress: host, assignedContainerId: 'container' },
    ];
    return response.end(JSON.stringify({ tasks: { task }, taskAttempts: { taskAttempt } }));
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return await diagnoseFailure({
    application: 'application_1_1',
    historyServer: historyServerAt(url, 'me'),
    resourceManager: null,
    original: new LispingError('LISPING_E_HADOOP_JOB', 'failed'),
  });
}

test('a join that lacks memory names the property for its kind of task, and no other flag', async () => {
  const { hint } = await diagnose(new LispingError('LISPING_E_JOIN_MEMORY', 'Too large'));
  expect(hint.match(/--.*/g)).toEqual(['--property mapreduce.reduce.memory.mb=2048.']);
});

test('another error keeps its hint', async () => {
  const error = new LispingError('LISPING_E_VALUE', 'Invalid');
  expect(await diagnose(error)).toMatchObject({ code: error.code, hint: error.hint });
});
