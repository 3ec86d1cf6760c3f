// The entry point of a task process. It runs one attempt with the local engine's task host, and
// reports to its replica. All I/O is blocking, because the job's functions are synchronous.
import { readFileSync, readSync, writeSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findPortableSourceLocation } from '@lisping/bundle/source-map';
import { enterEnvironment, jobEnvironment, type JobEnvironment } from '@lisping/bundle/environment';
import {
  assert,
  causesOf,
  compressionOf,
  LispingError,
  shortenError,
  toLispingError,
  type AnyJob,
  type RecordRef,
} from '@lisping/core';
import {
  evaluateJobFile,
  jobsOf,
  listenForAsyncErrors,
  processExitError,
  TaskHost,
  unexpectedExitError,
  type OpenInput,
} from '@lisping/runtime/task';
import { instrument, Pacer, traceRecords } from './instrument.ts';
import {
  CHANNEL_FD,
  inputRanges,
  type TaskMessage,
  type TaskOrder,
  ENVIRONMENT_PARAMETER,
} from './messages.ts';

/** Runs the attempt that stdin describes, and exits. `importJob` evaluates the job file `file`. */
export async function main(
  file: string,
  importJob: () => Promise<{ default?: unknown }>,
): Promise<void> {
  const order = JSON.parse(readFileSync(0, 'utf8')) as TaskOrder; // written by the replica
  const { request, number } = order;
  const { [ENVIRONMENT_PARAMETER]: shipped, ...parameters } = order.pass.parameters;
  const pass = { ...order.pass, parameters };
  const environment =
    shipped === undefined ? jobEnvironment({}, {}) : (JSON.parse(shipped) as JobEnvironment); // written by the client
  const reportReads = enterEnvironment(process, environment);
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  // `import.meta.url` is a placeholder in a portable bundle.
  const { href } = pathToFileURL(process.argv[1] ?? '');
  const locator = { find: (error: unknown) => findPortableSourceLocation(error, href) };
  let bytes = 0;
  const reportProgress = (): void => {
    send({ kind: 'progress', bytes: Math.max(bytes, bytesMapped(order, host.where())) });
  };
  const instantiate = async (): Promise<readonly AnyJob[]> => {
    const exported = await evaluateJobFile(async () => (await importJob()).default, {
      file,
      locator,
    });
    const pacer = new Pacer(reportProgress);
    const { recordFile } = order;
    const trace = recordFile === null ? null : traceRecords(recordFile, () => host.where());
    return jobsOf(exported, file).map((job) => instrument(job, pacer, trace));
  };
  const host: TaskHost = new TaskHost(
    { instantiate, locator },
    { open: (_file, { start }) => openInput(order, start) },
  );
  const onExit = (code: number): void => {
    const error = host.isLoading ? unexpectedExitError(code) : processExitError(code, host.where());
    sendFailure(error.with({ where: locator.find(error) }));
  };
  process.once('exit', onExit);
  // The permission model does not cover signals, which could stop the replica or start its debugger.
  for (const name of ['kill', '_kill', '_debugProcess']) Reflect.set(process, name, denySignal);
  const late = listenForAsyncErrors();
  reportProgress(); // starts the timeout
  try {
    const result = await host.runOnce(pass, request, number, (event) => {
      if (event.kind === 'read') bytes = event.bytes;
      reportProgress();
    });
    await host.finish(() => late.settled());
    const counters = reportReads(result.counters, locator.find);
    if (result.kind === 'part') send({ kind: 'part', records: result.file.records, counters });
    else send({ kind: 'mapped', counters });
  } catch (error) {
    sendFailure(explainSandbox(toLispingError(error)));
  }
  process.off('exit', onExit);
  process.exit(0); // do not wait for timers that the job left running
}

function sendFailure(error: LispingError): void {
  send({ kind: 'failed', error: shortenError(error.toJSON()) });
}

function send(message: TaskMessage): void {
  const line = Buffer.from(`${JSON.stringify(message)}\n`);
  for (let done = 0; done < line.length;) done += writeSync(CHANNEL_FD, line, done);
}

/** Measures a slow map more finely than its reads do. */
function bytesMapped({ request }: TaskOrder, record: RecordRef | undefined): number {
  if (request.kind !== 'map' || request.input === null) return 0;
  const { file, split } = request.input;
  // In a compressed file, the offset of a record counts decompressed bytes.
  const isComparable = record?.input === file.path && compressionOf(file.path) === null;
  return isComparable ? record.offset - split.start : 0;
}

/** A header and a split are each read once and in order, as a stream. The replica detects changes. */
function openInput({ request }: TaskOrder, start: number): OpenInput {
  assert(request.kind === 'map' && request.input !== null, 'only a map with a split reads input');
  const { file, split } = request.input;
  const ranges = inputRanges(split, file.size);
  const isHeader = start < split.start;
  if (isHeader) send({ kind: 'header' });
  let end = isHeader ? undefined : start; // of the bytes requested from `ranges`
  return {
    size: file.size,
    read(buffer, position) {
      if (position === end) {
        end = ranges.next().value?.end;
        send({ kind: 'more' });
      }
      return readSync(CHANNEL_FD, buffer);
    },
    verify: () => undefined,
    close: () => undefined,
  };
}

const DENIED = 'ERR_ACCESS_DENIED';

function denySignal(): never {
  throw Object.assign(new Error('Access to this API has been restricted'), { code: DENIED });
}

/** Node's errors do not mention the sandbox, and that for a denied access omits the path. */
function explainSandbox(error: LispingError): LispingError {
  const { code, message, where, record } = error;
  const hint =
    'On a cluster, a task can use only files in its own working directory, which starts without your files, and cannot start processes or threads, or send signals. Ship a data file with --file NAME=PATH, and read it at context.file(NAME).';
  const causes: (NodeJS.ErrnoException & { resource?: unknown })[] = causesOf(error);
  for (const cause of causes) {
    const { resource, path } = cause;
    if (cause.code === DENIED) {
      const subject = typeof resource === 'string' && resource !== '' ? resource : 'this API';
      const denial = `The task sandbox denies access to ${subject}`;
      const explained = message.replace(cause.message, () => denial);
      return new LispingError(code, explained, { hint, where, record });
    }
    if (cause.code === 'ENOENT' && typeof path === 'string' && !isAbsolute(path)) {
      return new LispingError(code, message, { hint, where, record });
    }
  }
  return error;
}
