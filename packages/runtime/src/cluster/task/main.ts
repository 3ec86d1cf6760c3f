// The entry point of a task process. It runs attempts of one job with the local engine's task host,
// one after the other, each with a fresh instance of the job's module.
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { evaluateProgram, type JobFactory } from '@lisping/runtime/bundle/evaluate';
import {
  causesOf,
  compressionOf,
  type CompiledProgram,
  type LispingError,
  toLispingError,
  withInput,
  type RecordRef,
  type SegmentInfo,
} from '@lisping/core';
import { shortenError } from '@lisping/core/protocol';
import { bufferWrites } from '@lisping/storage/io';
import {
  listenForAsyncErrors,
  processExitError,
  releaseBuffers,
  TaskHost,
  unexpectedExitError,
  type OutputSink,
} from '@lisping/runtime/local/task';
import { openInput, receiveOrder, redirectPrinting, send, sendBytes } from './channel.ts';
import { instrument, Pacer, traceRecords } from './instrument.ts';
import { JOB_MODULE, RECORD_FD, type TaskOrder } from './messages.ts';
import { watchProcessState } from './process-state.ts';

/** Runs the replica's orders until it ends the process. The job imports `api` as `lisping`. */
export async function main(file: string, api: object): Promise<never> {
  // This code is bundled to run on any machine, which replaces `import.meta.url` by a placeholder.
  // So the job's module is found from the path of the running script.
  const url = new URL(JOB_MODULE, pathToFileURL(process.argv[1] ?? '')).href;
  // The permission model does not cover signals, which could stop the replica or start its
  // debugger.
  for (const name of ['kill', '_kill', '_debugProcess']) Reflect.set(process, name, denySignal);
  redirectPrinting();
  const late = listenForAsyncErrors();
  let order = receiveOrder();
  // All orders of a process belong to one job, and so have the same environment and parameters.
  const {
    environment,
    settings: { parameters },
  } = order;
  const factory = evaluateProgram({ file, url, api }, { parameters, host: { environment } });
  for (;;) {
    await runAttempt(order, factory, () => late.settled());
    order = receiveOrder();
  }
}

async function runAttempt(
  order: TaskOrder,
  factory: JobFactory,
  settled: () => Promise<void>,
): Promise<void> {
  const { settings, request, number } = order;
  const state = watchProcessState();
  let bytes = 0;
  const reportProgress = (): void => {
    send({ kind: 'progress', bytes: Math.max(bytes, bytesMapped(order, host.where())) });
  };
  const instantiate = async (analysis?: string): Promise<CompiledProgram> => {
    const program = await factory.instantiate(analysis);
    const pacer = new Pacer(reportProgress);
    const trace = order.isTraced ? traceRecords(RECORD_FD, () => host.where()) : null;
    const input = request.kind === 'map' ? request.slices[0].file.input : 0;
    const passes = program.passes.map((pass) => ({
      ...instrument(withInput(pass, input), pacer, trace),
      links: pass.links,
    }));
    return { ...program, passes };
  };
  const host: TaskHost = new TaskHost({ ...factory, instantiate }, openInput);
  const onExit = (code: number): void => {
    const error = host.isEvaluating
      ? unexpectedExitError(code)
      : processExitError(code, host.where());
    sendFailure(error.with({ where: factory.locator.find(error) }));
  };
  process.once('exit', onExit);
  let segments: readonly SegmentInfo[] = [];
  const sink: OutputSink = {
    open: (name) => bufferWrites((chunk) => sendBytes(name, chunk)),
    writeIndex: (index) => void (segments = index),
  };
  reportProgress(); // starts the timeout
  try {
    const result = await host.runOnce(
      settings,
      request,
      number,
      (event) => {
        if (event.kind === 'read') bytes = event.bytes;
        reportProgress();
      },
      sink,
    );
    await host.finish(settled);
    releaseBuffers(settings.memoryBytes);
    const success = { counters: result.counters, isReusable: await state.restore() };
    if (result.kind === 'part') send({ kind: 'part', records: result.part.records, ...success });
    else send({ kind: 'mapped', segments, ...success });
  } catch (error) {
    sendFailure(explainSandbox(toLispingError(error)));
  }
}

function sendFailure(error: LispingError): void {
  send({ kind: 'failed', error: shortenError(error.toJSON()) });
}

/**
 * Returns how far into its split a map is, from its current record. That is finer than counting the
 * bytes read.
 */
function bytesMapped({ request }: TaskOrder, record: RecordRef | undefined): number {
  if (request.kind !== 'map') return 0;
  let before = 0;
  for (const { file, range } of request.slices) {
    // In a compressed file, the offset of a record counts decompressed bytes.
    if (record?.input === file.path)
      return before + (compressionOf(file.path) === null ? record.offset - range.start : 0);
    before += range.length;
  }
  return 0;
}

const DENIED = 'ERR_ACCESS_DENIED';

function denySignal(): never {
  throw Object.assign(new Error('Access to this API has been restricted'), { code: DENIED });
}

/**
 * Explains an error that the sandbox has caused. Node's own message names neither the sandbox nor
 * the denied path.
 */
function explainSandbox(error: LispingError): LispingError {
  const hint =
    'On a cluster, a task can use only files in its own working directory, which starts without your files, and cannot start processes or threads, send signals or use the network. Ship a data file with --file NAME=PATH, and read it at context.file(NAME).';
  const causes: (NodeJS.ErrnoException & { resource?: unknown })[] = causesOf(error);
  for (const cause of causes) {
    const { resource, path } = cause;
    if (cause.code === DENIED) {
      const subject = typeof resource === 'string' && resource !== '' ? resource : 'this API';
      const denial = `The task sandbox denies access to ${subject}`;
      return error.replacing({ message: error.message.replace(cause.message, () => denial), hint });
    }
    // The sandbox removes `node:sqlite`. Node names the missing module only in its message.
    if (cause.code === 'ERR_UNKNOWN_BUILTIN_MODULE' && cause.message.includes('node:sqlite')) {
      return error.replacing({
        message: error.message.replace(
          cause.message,
          'The task sandbox denies access to node:sqlite',
        ),
        hint: 'On a cluster, a task cannot use node:sqlite. Export the table to a file, such as CSV, and join with it, or ship it with --file NAME=PATH.',
      });
    }
    if (cause.code === 'ENOENT' && typeof path === 'string' && !isAbsolute(path)) {
      return error.replacing({ hint });
    }
  }
  return error;
}
