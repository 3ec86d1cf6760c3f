// Replays what a real YARN has said about each failed application of the catalog, and expects the
// catalog's error from the bridge. To record the answers again, run failures.full.test.ts with
// REWRITE=1.
import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { isLispingError, type LispingError } from '@lisping/core';
import type { FileStatus, Hdfs } from '@lisping/storage/hdfs';
import { expect, test } from 'vitest';
import { diagnoseFailure } from '../../../packages/hadoop-bridge/src/submit/diagnose/diagnose.ts';
import { createLauncher } from '../../../packages/hadoop-bridge/src/submit/create-launcher.ts';
import { taskMemory } from '../../../packages/hadoop-bridge/src/submit/memory.ts';
import type { HttpRoute } from '../../../packages/hadoop-bridge/src/submit/route.ts';
import { createResourceManager } from '../../../packages/hadoop-bridge/src/yarn/resource-manager.ts';
import { historyFile } from '../../../packages/hadoop-bridge/test/support/history-file.ts';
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
    const error = await followApplication(readRecording(failureCase));
    expectError(failureCase, error.toJSON());
  });
}

/** Starts one server in place of the ResourceManager and the NodeManager. Returns its URL. */
async function serve(recording: Recording): Promise<string> {
  const server = createServer(({ url = '', headers: { host = '' } }, response) => {
    const body = recording[url.replace(/\?.*/, '')];
    if (body === undefined) return response.writeHead(404).end();
    const text = Array.isArray(body) ? body.join('\n') : JSON.stringify(body);
    return response.end(text.replaceAll(RECORDED_ADDRESS, host));
  });
  return `http://127.0.0.1:${await listen(server)}`;
}

/** Returns the parts of HDFS with which the client reads the history file, and deletes it. */
function hdfsWithHistory(recording: Recording, url: string): Hdfs {
  const { hostname, port } = new URL(url);
  const bytes = Buffer.from(
    historyFile(recording['history'] as object[]).replaceAll(
      '"trackerName":"cluster.example.org","httpPort":8042',
      `"trackerName":"${hostname}","httpPort":${port}`,
    ),
  );
  const file = { path: '/job_1.jhist', length: bytes.length } as FileStatus;
  const hdfs: Pick<Hdfs, 'status' | 'list' | 'open' | 'delete'> = {
    status: async () => file,
    list: async () => [file],
    async *open() {
      yield bytes;
    },
    delete: async () => false,
  };
  return hdfs as Hdfs;
}

/** Follows the application to its end, and returns the error that the user gets. */
async function followApplication(recording: Recording): Promise<LispingError> {
  const url = await serve(recording);
  const user = 'lisping-user';
  const resourceManager = createResourceManager({ resourceManager: url, user });
  // To follow an application, the launcher needs only these parts of a route.
  const route = {
    via: 'http',
    user,
    resourceManager,
    application: { id: application },
    cluster: { historyServer: url },
  } as HttpRoute;
  const hdfs = hdfsWithHistory(recording, url);
  const launcher = createLauncher(route, { hdfs, hdfsOptions: { nameNodes: [] } });
  const running = launcher.attach(application, { properties: {}, onProgress() {}, onNote() {} });
  const original: unknown = await running.counters.catch((error: unknown) => error);
  if (!isLispingError(original)) expect.unreachable(`Expected an error, got ${String(original)}`);
  if (original.code !== 'LISPING_E_HADOOP_JOB') return original;
  const { historyServer } = launcher;
  const { containers } = taskMemory(null, Infinity);
  return await diagnoseFailure({
    application,
    containers,
    history: launcher.historyOf(application),
    historyServer,
    resourceManager,
    shipsNode: false,
    original,
  });
}
