// The entry point of a task worker. It answers the pool's requests, one at a time.
import { once } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import type { JobModule } from '@lisping/bundle';
import { loadProgram } from '@lisping/bundle/load';
import { loadAnalyzer } from '@lisping/bundle/load-analyzer';
import { assert } from '@lisping/core';
import type { TaskEvent, WorkerRequest } from '../task/messages.ts';
import { TaskHost } from '../task/task-host.ts';
import type { RunSettings } from '@lisping/driver';
import { createRecordWriter, type JobEnvironment, type SharedRecord } from '@lisping/host';
import { createRequestHandler } from './handle-request.ts';
import { releaseBuffers } from './release-buffers.ts';
import { processExitError } from './supervise.ts';
import { workerMain } from './worker-main.ts';

export interface WorkerData {
  readonly settings: RunSettings;
  readonly environment: JobEnvironment;
  /** Carries `ToWorker` messages. Each is sent only after the response to the previous one. */
  readonly requests: MessagePort;
  readonly sharedRecord: SharedRecord;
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
  const { environment, settings } = data;
  const factory = loadProgram(next.module, {
    parameters: settings.parameters,
    host: { environment },
    loadAnalyzer: (exported) => loadAnalyzer(exported, settings),
  });
  const files = context.fileSystems;
  const host = new TaskHost(factory, files.open, createRecordWriter(data.sharedRecord));
  const handleRequest = createRequestHandler(host, files);
  context.onExit((code) => {
    if (host.isLoading) return null;
    const error = processExitError(code, host.where());
    return error.with({ where: factory.locator.find(error) });
  });
  while (next.request.kind !== 'finish') {
    const response = await handleRequest(next.request, send);
    send({ kind: 'response', response });
    if (next.request.kind === 'task') releaseBuffers(next.request.settings.memoryBytes);
    next = await receive(data);
  }
  await host.finish(() => context.settled());
  return null;
});
