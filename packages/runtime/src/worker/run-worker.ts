// The entry point of a task worker. It answers the pool's requests, one at a time.
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import type { MessagePort } from 'node:worker_threads';
import { enterEnvironment, type JobEnvironment } from '@lisping/bundle/environment';
import { assert } from '@lisping/core';
import { createInputClient } from '../input/input-client.ts';
import type { InputPort } from '../input/input-port.ts';
import { localFiles } from '../input/local-files.ts';
import type { InputChannel } from '../input/remote-input.ts';
import type { JobModule } from '../load/job-module.ts';
import { importJobModule } from '../load/load-job.ts';
import type { JobOutline, Pass, TaskEvent, TaskRequest, TaskResult } from '../task/messages.ts';
import { TaskHost } from '../task/task-host.ts';
import { createRecordWriter, type SharedRecord } from './current-record.ts';
import { releaseBuffers } from './release-buffers.ts';
import { processExitError } from './supervise.ts';
import { workerMain } from './worker-main.ts';

export interface WorkerData {
  /** Carries `WorkerRequest`s. Each is sent only after the response to the previous one. */
  readonly requests: MessagePort;
  readonly inputChannel: InputChannel;
  readonly sharedRecord: SharedRecord;
  readonly environment: JobEnvironment;
}

export interface WorkerRequest {
  /** `finish` checks for asynchronous work, and ends the worker. */
  readonly request: TaskRequest | { readonly kind: 'outline' } | { readonly kind: 'finish' };
  /** Present in the first request only. */
  readonly module?: JobModule | undefined;
  /** Present for a task. */
  readonly pass?: Pass | undefined;
}

export type WorkerEvent =
  TaskEvent | { readonly kind: 'response'; readonly response: JobOutline[] | TaskResult };

/** Listens only while idle, so that Node ends the thread if a job file waits forever on loading. */
async function receive({ requests }: WorkerData): Promise<WorkerRequest> {
  return (await once(requests, 'message'))[0] as WorkerRequest; // only the pool writes to this port
}

await workerMain<WorkerData, WorkerEvent, null>(async (data, send, context) => {
  let next = await receive(data);
  assert(next.module !== undefined, 'the first request names the job');
  const reportReads = enterEnvironment(process, data.environment);
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  const factory = await importJobModule(next.module);
  const remote = createInputClient(data.inputChannel);
  const open: InputPort['open'] = (file, range) =>
    (file.remoteId === undefined ? localFiles : remote).open(file, range);
  const host = new TaskHost(factory, { open }, createRecordWriter(data.sharedRecord));
  context.onExit((code) => {
    if (host.isLoading) return null;
    const error = processExitError(code, host.where());
    return error.with({ where: factory.locator.find(error) });
  });
  while (next.request.kind !== 'finish') {
    if (next.request.kind === 'outline') send({ kind: 'response', response: await host.outline() });
    else {
      assert(next.pass !== undefined, 'a task names its pass');
      const result = await host.run(next.pass, next.request, send);
      const counters = reportReads(result.counters, (read) => factory.locator.find(read));
      send({ kind: 'response', response: { ...result, counters } });
      releaseBuffers(next.pass.memoryBytes);
    }
    next = await receive(data);
  }
  await host.finish(() => context.settled());
  return null;
});
