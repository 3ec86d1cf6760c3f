// Replays what a real YARN has said about each failed application of the catalog, and expects the
// catalog's error from the bridge. To record the answers again, run failures.full.test.ts with
// REWRITE=1.
import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { isLispingError, type LispingError } from '@lisping/core';
import type { Hdfs } from '@lisping/storage/hdfs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { diagnoseFailure } from '../../../packages/hadoop-bridge/src/submit/diagnose/diagnose.ts';
import { createLauncher } from '../../../packages/hadoop-bridge/src/submit/create-launcher.ts';
import { taskMemory } from '../../../packages/hadoop-bridge/src/submit/memory.ts';
import type { HttpRoute } from '../../../packages/hadoop-bridge/src/submit/route.ts';
import { createResourceManager } from '../../../packages/hadoop-bridge/src/yarn/resource-manager.ts';
import { FAILURE_CASES, RECORDED_CASES } from '../support/failures/catalog.ts';
import { expectError } from '../support/failures/failure-case.ts';
import {
  readRecording,
  RECORDED_ADDRESS,
  RECORDED_APPLICATION as application,
  recordingName,
  RECORDINGS,
  type Recording,
} from '../support/failures/recording.ts';
import { listen } from '../../support/listen.ts';

test('the cases have unique names, and each recording belongs to a case', () => {
  expect(new Set(FAILURE_CASES.map(recordingName)).size).toBe(FAILURE_CASES.length);
  expect(readdirSync(RECORDINGS).sort()).toEqual(RECORDED_CASES.map(recordingName).sort());
});

for (const failureCase of RECORDED_CASES) {
  test(failureCase.name, async () => {
    const error = await followApplication(await serve(readRecording(failureCase)));
    expectError(failureCase, error.toJSON());
  });
}

/**
 * Starts one server in place of the ResourceManager, the history server and the NodeManager.
 * Returns its URL.
 */
async function serve(recording: Recording): Promise<string> {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const server = createServer(({ url = '', headers: { host = '' } }, response) => {
    const body = recording[url.replace(/\?.*/, '')];
    if (body === undefined) {
      // The client would wait for the history server to learn of the job.
      vi.advanceTimersByTime(60_000);
      response.writeHead(404).end();
      return;
    }
    const text = Array.isArray(body) ? body.join('\n') : JSON.stringify(body);
    response.end(text.replaceAll(RECORDED_ADDRESS, host));
  });
  return `http://127.0.0.1:${await listen(server)}`;
}

/** Follows the application to its end, and returns the error that the user gets. */
async function followApplication(url: string): Promise<LispingError> {
  const user = 'lisping-user';
  const resourceManager = createResourceManager({ resourceManager: url, user });
  // To follow an application, the launcher needs only these parts of a route and of HDFS.
  const route = {
    via: 'http',
    user,
    resourceManager,
    application: { id: application },
    cluster: { historyServer: url },
  } as HttpRoute;
  const hdfs: Pick<Hdfs, 'delete'> = { delete: async () => false };
  const launcher = createLauncher(route, { hdfs: hdfs as Hdfs, hdfsOptions: { nameNodes: [] } });
  const running = launcher.attach(application, { properties: {}, onProgress() {}, onNote() {} });
  const original: unknown = await running.counters.catch((error: unknown) => error);
  if (!isLispingError(original)) expect.unreachable(`Expected an error, got ${String(original)}`);
  if (original.code !== 'LISPING_E_HADOOP_JOB') return original;
  const { historyServer } = launcher;
  const { containers } = taskMemory(null, Infinity);
  return await diagnoseFailure({
    application,
    containers,
    historyServer,
    resourceManager,
    shipsNode: false,
    original,
  });
}
