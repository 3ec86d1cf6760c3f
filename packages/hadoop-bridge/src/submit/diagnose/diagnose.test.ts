import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LispingError } from '@lisping/core';
import { expect, onTestFinished, test } from 'vitest';
import { historyServerAt } from '../../yarn/container-log.ts';
import { taskMemory } from '../memory.ts';
import { diagnoseFailure } from './diagnose.ts';

/** Diagnoses a job on a stub cluster whose only reduce task has reported `error`. */
function diagnose(error: LispingError): Promise<LispingError> {
  return diagnoseExit(1, [`lisping:failure ${JSON.stringify({ error })}`]);
}

/**
 * Diagnoses a job on a stub cluster whose only reduce task has printed `stderr`, and exited with
 * `code`.
 */
async function diagnoseExit(code: number, stderr: readonly string[]): Promise<LispingError> {
  const diagnostics = `Error: java.lang.RuntimeException: PipeMapRed.waitOutputThreads(): subprocess failed with code ${code}`;
  const server = createServer((_, response) => response.end(stderr.join('\n')));
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const node = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const attempts = [{ node, container: 'container', diagnostics }];
  return await diagnoseFailure({
    application: 'application_1_1',
    history: { readFailedTasks: async () => [{ kind: 'reduce', number: 0, attempts }] },
    historyServer: historyServerAt('http://127.0.0.1:1', 'me'),
    resourceManager: null,
    shipsNode: false,
    containers: taskMemory(new Map([['mapreduce.reduce.memory.mb', '4096']]), 7000).containers,
    original: new LispingError('LISPING_E_HADOOP_JOB', 'failed'),
  });
}

test('a join that lacks memory names the property for its kind of task, and no other flag', async () => {
  const { hint } = await diagnose(new LispingError('LISPING_E_JOIN_MEMORY', 'Too large'));
  expect(hint.match(/--.*/g)).toEqual(['--property mapreduce.reduce.memory.mb=7000.']);
});

test("WebAssembly that exceeds its bound is not blamed on the job's input", async () => {
  const message = 'WebAssembly.Memory.grow(): Unable to grow instance memory';
  const { hint } = await diagnose(new LispingError('LISPING_E_JOB_THREW', message));
  expect(hint).toContain('mapreduce.reduce.memory.mb=6000');
});

test('another error keeps its hint', async () => {
  const error = new LispingError('LISPING_E_VALUE', 'Invalid');
  expect(await diagnose(error)).toMatchObject({ code: error.code, hint: error.hint });
});

test.each([
  [
    127,
    'lisping-node/bin/node: error while loading shared libraries: libnode.so.137: cannot open shared object file: No such file or directory',
    'needs the shared library libnode.so.137,',
  ],
  [
    1,
    "node: /lib64/libc.so.6: version `GLIBC_2.28' not found (required by node)",
    'needs a newer glibc',
  ],
  [9, 'node: bad option: --unknown', 'subprocess failed with code 9'],
  [137, "convert: /lib64/libc.so.6: version `GLIBC_2.28' not found", 'Node was killed'],
])('a task that exits with %i and no report shows its stderr: %s', async (code, line, message) => {
  expect(await diagnoseExit(code, [line])).toMatchObject({
    message: expect.stringContaining(message),
    printed: line,
  });
});

test('only the last 20 lines of stderr are shown, without noise', async () => {
  const lines = Array.from({ length: 30 }, (_, index) => `line ${index}`);
  const noise = ['lisping:position', ' 1: 0xb78db3 node::Abort()', 'log4j:WARN No appenders'];
  expect((await diagnoseExit(1, [...lines, ...noise])).printed).toBe(lines.slice(10).join('\n'));
  expect((await diagnoseExit(1, noise)).printed).toBeUndefined();
});

test('a long line of stderr keeps both ends', async () => {
  const { printed } = await diagnoseExit(1, [`start ${'x'.repeat(5000)} end`]);
  expect(printed).toMatch(/^start x{144}…x{146} end$/);
});

test.each([
  ['Task failed task_1_1_m_000000', /failed: Task failed task_1_1_m_000000/, /yarn logs/],
  ['AM Container for a exited with exitCode: 137', /master was killed/, /^The machine/],
])("without a history file, YARN's diagnostics are shown: %s", async (cause, message, hint) => {
  const unreadable = new LispingError('LISPING_E_HDFS_DENIED', 'Permission denied');
  const error = await diagnoseFailure({
    application: 'application_1_1',
    history: { readFailedTasks: () => Promise.reject(unreadable) },
    historyServer: historyServerAt('http://127.0.0.1:1', 'me'),
    resourceManager: null,
    shipsNode: false,
    containers: taskMemory(null, Infinity).containers,
    original: new LispingError('LISPING_E_HADOOP_JOB', 'failed', { cause }),
  });
  expect(error.message).toMatch(message);
  expect(error.hint).toMatch(hint);
});
