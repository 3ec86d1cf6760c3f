// The entry point of a task worker. It answers the pool's requests, one at a time.
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import type { MessagePort } from 'node:worker_threads';
import { enterEnvironment, type JobEnvironment } from '@lisping/bundle/environment';
import { watchUnbundled } from '@lisping/bundle/unbundled';
import { assert } from '@lisping/core';
import type { JobModule } from '../load/job-module.ts';
import { importJobModule } from '../load/load-job.ts';
import type { TaskEvent, TaskResult, WorkerRequest } from '../task/messages.ts';
import { TaskHost } from '../task/task-host.ts';
import { createRecordWriter, type SharedRecord } from '@lisping/bundle/current-record';
import { handleRequest } from './handle-request.ts';
import { releaseBuffers } from './release-buffers.ts';
import { processExitError } from './supervise.ts';
import { workerMain } from './worker-main.ts';

export interface WorkerData {
  /** Carries `ToWorker` messages. Each is sent only after the response to the previous one. */
  readonly requests: MessagePort;
  readonly sharedRecord: SharedRecord;
  readonly environment: JobEnvironment;
}

export interface ToWorker {
  /** `finish` checks for asynchronous work, and ends the worker. */
  readonly request: WorkerRequest | { readonly kind: 'finish' };
  /** Present in the first message only. */
  readonly module?: JobModule | undefined;
}

export type WorkerEvent = TaskEvent | { readonly kind: 'response'; readonly response: unknown };

/** Listens only while idle, so that Node ends the thread if a job file waits forever on loading. */
async function receive({ requests }: WorkerData): Promise<ToWorker> {
  return (await once(requests, 'message'))[0] as ToWorker; // only the pool writes to this port
}

await workerMain<WorkerData, WorkerEvent, null>(async (data, send, context) => {
  let next = await receive(data);
  assert(next.module !== undefined, 'the first request names the job');
  const reportReads = enterEnvironment(process, data.environment);
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  watchUnbundled(next.module.file);
  const factory = await importJobModule(next.module);
  const files = context.fileSystems;
  const host = new TaskHost(factory, files.open, createRecordWriter(data.sharedRecord));
  context.onExit((code) => {
    if (host.isLoading) return null;
    const error = processExitError(code, host.where());
    return error.with({ where: factory.locator.find(error) });
  });
  while (next.request.kind !== 'finish') {
    const response = await handleRequest(host, files, next.request, send);
    if (next.request.kind === 'task') {
      const result = response as TaskResult; // the kind of a request determines its response
      const counters = reportReads(result.counters, (read) => factory.locator.find(read));
      send({ kind: 'response', response: { ...result, counters } });
      releaseBuffers(next.request.settings.memoryBytes);
    } else send({ kind: 'response', response });
    next = await receive(data);
  }
  await host.finish(() => context.settled());
  return null;
});
