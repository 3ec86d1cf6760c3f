// The entry point of a task worker. It answers the pool's requests, one at a time, for one run
// after another.
import { once } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import type { JobModule } from '@lisping/runtime/bundle';
import { evaluateProgram } from '@lisping/runtime/bundle/evaluate';
import { loadAnalyzer } from '@lisping/runtime/bundle/load-analyzer';
import { assert } from '@lisping/core';
import type { TaskEvent, WorkerRequest } from '../task/messages.ts';
import { TaskHost } from '../task/task-host.ts';
import type { RunSettings } from '@lisping/runtime/driver';
import {
  createRecordWriter,
  watchLocalTimeOfThread,
  type LocalTimeWatcher,
  type Watchers,
  type JobEnvironment,
  type SharedRecord,
  type ZoneMismatch,
} from '@lisping/runtime/host';
import { createRequestHandler } from './handle-request.ts';
import { releaseBuffers } from '../task/release-buffers.ts';
import { processExitError } from '../task/exit-errors.ts';
import { enterHost, resetVariables, watchThreadState } from './thread-state.ts';
import { workerMain, type WorkerContext } from './worker-main.ts';

export interface WorkerData {
  /** Carries `ToWorker` messages. Each is sent only after the response to the previous one. */
  readonly requests: MessagePort;
  readonly sharedRecord: SharedRecord;
}

/** What a thread must know of a run. All runs of one thread have the same module. */
interface RunStart {
  readonly module: JobModule;
  readonly settings: RunSettings;
  readonly environment: JobEnvironment;
  readonly isClusterClient: boolean;
  /** Null unless the run's tasks are local, and need another time zone than the process has. */
  readonly zones: ZoneMismatch | null;
  /** The variables of the calling thread, which may have changed since this thread started. */
  readonly inherited: NodeJS.ProcessEnv;
  /**
   * Whether the thread waits for another run after this one, provided that the job has left no
   * state or work behind.
   */
  readonly mayStay: boolean;
}

export interface ToWorker {
  /**
   * `finish` checks for asynchronous work, and ends the run. The thread responds if it stays, and
   * otherwise ends.
   */
  readonly request: WorkerRequest | { readonly kind: 'finish' };
  /** Present in the first message of a run only. */
  readonly start?: RunStart | undefined;
}

export type WorkerEvent = TaskEvent | { readonly kind: 'response'; readonly response: unknown };

/**
 * Listens only while idle, so that Node ends the thread if the evaluation of a job file never ends.
 */
async function receive({ requests }: WorkerData): Promise<ToWorker> {
  return (await once(requests, 'message'))[0] as ToWorker; // only the pool writes to this port
}

/** What lasts for the life of the thread. */
interface Thread {
  readonly data: WorkerData;
  readonly send: (event: WorkerEvent) => void;
  readonly context: WorkerContext;
  readonly watchers: Watchers;
  readonly localTime: LocalTimeWatcher | undefined;
}

/** Answers the requests of one run, up to its `finish`. */
async function serveRun(
  { data, send, context, watchers, localTime }: Thread,
  { module, settings, environment, isClusterClient }: RunStart,
  first: ToWorker['request'],
): Promise<void> {
  const factory = evaluateProgram(module, {
    parameters: settings.parameters,
    host: { environment },
    watchers,
    loadAnalyzer,
    optimize: settings.optimize,
  });
  const files = context.fileSystems;
  const currentRecord = createRecordWriter(data.sharedRecord);
  const host = new TaskHost(factory, files.open, { currentRecord, localTime, isClusterClient });
  const handleRequest = createRequestHandler(host, files);
  context.onExit((code) => {
    if (host.isEvaluating) return null;
    const error = processExitError(code, host.where());
    return error.with({ where: factory.locator.find(error) });
  });
  for (let request = first; request.kind !== 'finish'; request = (await receive(data)).request) {
    const response = await handleRequest(request, send);
    send({ kind: 'response', response });
    if (request.kind === 'task') releaseBuffers(request.settings.memoryBytes);
  }
  await host.finish(() => context.settled());
}

await workerMain<WorkerData, WorkerEvent, null>(async (data, send, context) => {
  for (;;) {
    const { start, request } = await receive(data);
    assert(start !== undefined, 'the first request of a run names the job');
    resetVariables(start.inherited);
    const { environment, isClusterClient, zones } = start;
    const watchers = enterHost(start.module.file, { environment, isClusterClient });
    const localTime = zones === null ? undefined : watchLocalTimeOfThread(zones);
    const isClean = start.mayStay ? watchThreadState() : null;
    await serveRun({ data, send, context, watchers, localTime }, start, request);
    if (isClean === null || !(await isClean())) return null;
    send({ kind: 'response', response: undefined });
  }
});
