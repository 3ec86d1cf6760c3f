// The process that Hadoop Streaming starts as a mapper or reducer. It exits with 0 once it has read
// all input and written all output. On failure it writes an error report to standard error.
import { readFileSync, realpathSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { pathToFileURL } from 'node:url';
import { findPortableSourceLocation } from '@lisping/bundle/source-map';
import { enterEnvironment, type ReportReads } from '@lisping/bundle/environment';
import {
  isJob,
  isLispingError,
  isPipeline,
  pendingWorkError,
  LispingError,
  drainTimeoutMs,
  toLispingError,
  type AnyJob,
  type ErrorCode,
  type RecordRef,
} from '@lisping/core';
import { taskEnvironment } from './environment.ts';
import { startHeartbeat } from './heartbeat.ts';
import type { ChildResult } from './map-child.ts';
import type { ChildSettings } from './plan.ts';
import { readSettings } from './program.ts';
import { createStatus, oneLine, reportCounters, reportFailure } from './reporter.ts';
import { readStream } from './standard-input.ts';
import { ByteOutput, isolateOutput } from './standard-output.ts';
import { runTask, type TaskKind } from './task.ts';

const KINDS: readonly TaskKind[] = ['map', 'reduce'];
const environment = taskEnvironment(process.env);
const kind = KINDS.find((known) => known === process.argv[2]) ?? 'map';
/**
 * The URL of this bundle, as it appears in stack traces. `import.meta.url` is a placeholder here.
 */
const program = pathToFileURL(realpathSync(process.argv[1] ?? ''));
let phase: 'loading' | 'running' | 'ended' = 'loading';
let jobName = 'job';
const output = new ByteOutput(isolateOutput());
let settings: ChildSettings;
let reportReads: ReportReads;
let currentRecord = (): RecordRef | undefined => undefined;

/** Must run before the job module is evaluated, so that load errors are reported too. */
export function prepareChild(): void {
  process.on('uncaughtException', (cause) => fail(wrapUncaught(cause)));
  process.on('exit', (code) => {
    if (phase === 'ended') return;
    fail(earlyExitError(code));
  });
  // Standard output is the task's data, so send the job's prints to standard error. This also keeps
  // Node from creating its stdout stream, which would make the pipe non-blocking.
  Object.defineProperty(process, 'stdout', { configurable: true, get: () => process.stderr });
  settings = readSettings(readFileSync(program));
  reportReads = enterEnvironment(process, settings.environment);
  syncBuiltinESMExports(); // also for `import { env, stdout } from 'node:process'`
}

/** Runs this task. `exported` is the default export of the job file. */
export async function runChild(exported: unknown): Promise<void> {
  try {
    const job = jobOf(exported, settings.pass);
    jobName = job.name;
    phase = 'running';
    const before = process.getActiveResourcesInfo();
    const { counters, recordsRead } = runWithHeartbeat(job);
    const left = pendingWorkError(before, process.getActiveResourcesInfo());
    await drainEventLoop(); // an error thrown by a timer is more useful than "a timer was pending"
    if (left !== null) fail(left);
    const all = reportReads(counters, (read) => findPortableSourceLocation(read, program.href));
    reportCounters(all, recordsRead, { kind, task: environment.task });
    phase = 'ended';
    process.exit(0); // do not wait for timers that the job left running
  } catch (error) {
    fail(toLispingError(error));
  }
}

function runWithHeartbeat(job: AnyJob): ChildResult {
  const { timeoutMs } = environment;
  const heartbeat = startHeartbeat({ timeoutMs, stuckAfterMs: settings.stuckAfterMs });
  const onStatus = createStatus((text) => heartbeat.status(oneLine(text)));
  return runTask({
    kind,
    job,
    settings,
    environment,
    input: readStream(),
    output,
    onProgress: heartbeat.onProgress,
    onLate: fail,
    onStatus,
    trackPosition: (where) => void (currentRecord = where),
  });
}

function jobOf(exported: unknown, pass: number): AnyJob {
  const jobs = isPipeline(exported) ? exported.jobs : [exported];
  const job = jobs[pass];
  if (isJob(job)) return job;
  throw new LispingError('LISPING_E_NOT_A_JOB', 'The default export of the job file is not a job');
}

const POLL_MS = 20;

/** Waits briefly for the job's pending async work, so that late errors and emits are reported. */
async function drainEventLoop(): Promise<void> {
  const began = performance.now();
  await new Promise((resolve) => setTimeout(resolve, 1));
  await new Promise((resolve) => {
    setInterval(() => {
      const timeoutMs = drainTimeoutMs(process.getActiveResourcesInfo());
      if (performance.now() - began > timeoutMs) resolve(null);
    }, POLL_MS).unref();
    process.once('beforeExit', resolve);
  });
}

/** Reports the error and exits. */
function fail(error: LispingError): never {
  phase = 'ended';
  if (output.isPipeClosed) exitOnClosedPipe();
  const where = error.where ?? findPortableSourceLocation(error, program.href);
  const { task, attempt } = environment;
  const report = error.with({ where }).toJSON();
  reportFailure({ version: 1, job: jobName, kind, task, attempt, error: report });
  process.exitCode = 1; // inside an 'exit' handler, only this takes effect
  process.exit(1);
}

/**
 * Hadoop closes the pipe when it cannot write the task's output. It then fails the task with the
 * real cause, but only if this process exits with 0. No counters are reported, so the output cannot
 * be mistaken for complete.
 */
function exitOnClosedPipe(): never {
  process.exitCode = 0;
  process.exit(0);
}

/** Wraps an uncaught exception from loading the job, or from one of its timers or promises. */
function wrapUncaught(cause: unknown): LispingError {
  if (isLispingError(cause)) return cause;
  const detail = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
  const [code, what]: [ErrorCode, string] =
    phase === 'loading'
      ? ['LISPING_E_JOB_LOAD', 'The job file threw while loading']
      : ['LISPING_E_ASYNC', 'A timer or promise in the job threw'];
  return new LispingError(code, `${what}: ${detail}`, { cause });
}

function earlyExitError(code: number): LispingError {
  return new LispingError(
    'LISPING_E_TASK_DIED',
    `The job exited the task process (exit code ${code})`,
    {
      hint: 'A job must not call process.exit().',
      record: currentRecord(),
    },
  );
}
