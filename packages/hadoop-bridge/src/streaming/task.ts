// Runs one map or reduce task of a Streaming job. The caller owns the process and decides how it
// exits.
import { resolve } from 'node:path';
import {
  isOutputFormat,
  LispingError,
  SOURCE_FILE,
  withInput,
  type AnyJob,
  type InputFile,
  type PartFormatter,
  type TaskConfig,
} from '@lisping/core';
import { THREAD_HEAP } from '@lisping/runtime/host';
import { taskEnvironment, type TaskEnvironment } from './environment.ts';
import type { ReadSplit } from './hdfs-access.ts';
import { readManifestLine } from './manifest.ts';
import { runMapChild, type ChildContext, type ChildResult, type MapChild } from './map-child.ts';
import type { ChildSettings } from './plan.ts';
import { runReduceChild } from './reduce-child.ts';
import { reportCounters } from './reporter.ts';
import { readStream } from './standard-input.ts';
import { ByteOutput } from './standard-output.ts';

export type TaskKind = 'map' | 'reduce';

/** The arguments of {@link runTask}. */
export interface Task extends ChildContext, Pick<MapChild, 'direct'>, Pick<TaskConfig, 'onResult'> {
  readonly kind: TaskKind;
  readonly job: AnyJob;
  readonly environment: TaskEnvironment;
  readonly onStatus: (text: string) => void;
  /** Called if the job emits or counts after its function has returned. */
  readonly onLate?: (error: LispingError) => void;
}

/** Runs a task to completion. */
export function runTask(options: Task): ChildResult {
  const { kind, settings, environment, direct } = options;
  const { task, attempt } = environment;
  const file = direct?.slices[0].file ?? findInputFile(options);
  const job = withInput(options.job, file.input);
  const config: TaskConfig = {
    job: settings.writesFiles ? job : rejectingCarriageReturns(job),
    task: direct?.task ?? task,
    attempt,
    reduces: settings.reduces,
    parameters: settings.parameters,
    files: Object.fromEntries(
      Object.entries(settings.files ?? {}).map(([name, link]) => [name, resolve(link)]),
    ),
    scratchDirectory: process.cwd(),
    heap: THREAD_HEAP,
    onStatus: options.onStatus,
    onLate: options.onLate,
    ...(options.onResult && { onResult: options.onResult }),
  };

  switch (kind) {
    case 'map': {
      const path = job.source === null ? file.path : SOURCE_FILE;
      return runMapChild({ ...options, base: file.base, config: { ...config, file: path } });
    }
    case 'reduce':
      return runReduceChild(config, options);
  }
}

/**
 * Describes the file that Hadoop has given to a task. An unknown path is an error, since its rows
 * may belong to any input.
 */
function findInputFile({
  kind,
  settings: { aliases },
  environment: { inputFile },
}: Task): Pick<InputFile, 'path' | 'base' | 'input'> {
  const alias = kind === 'reduce' || aliases === undefined ? {} : aliases[inputFile];
  if (alias !== undefined) return { path: inputFile, ...alias };
  throw new LispingError(
    'LISPING_E_INPUT_CHANGED',
    `Hadoop gave a task the file ${inputFile}, which is not in the plan of the run`,
    {
      hint: 'If the file was added during the submission, repeat the command. Otherwise, please report this as a bug in Lisping.',
    },
  );
}

/**
 * Returns a job that throws if its output format writes a carriage return. Hadoop Streaming would
 * turn a CR in the output into an LF. Codecs escape it, and tasks upload CSV themselves, so this
 * concerns a job's own format.
 */
function rejectingCarriageReturns(job: AnyJob): AnyJob {
  const { output } = job;
  if (!isOutputFormat(output)) return job;
  return {
    ...job,
    output: { openOutput: (warn) => withCarriageReturnCheck(output.openOutput(warn)) },
  };
}

function withCarriageReturnCheck(part: PartFormatter): PartFormatter {
  const format = (key: unknown, value: unknown): string | Uint8Array => {
    const record = part.format(key, value);
    if (typeof record !== 'string' || !record.includes('\r')) return record;
    throw new LispingError(
      'LISPING_E_VALUE',
      'Hadoop Streaming cannot write an output field that contains a carriage return',
      {
        hint: "Replace it first, as in `text.replace(/\\r\\n?/g, '\\n')`, or use `output: json()`.",
      },
    );
  };
  return { header: part.header, format };
}

/** A task that a stub child, started by Hadoop, delegates to this process. */
export interface DelegatedTask extends Pick<Task, 'onResult'> {
  readonly kind: TaskKind;
  readonly job: AnyJob;
  /** `StreamingPlan.settings`. */
  readonly settings: string;
  /** The child's environment. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Reads the split that a line of a manifest describes. */
  readonly read: ReadSplit;
  /** File descriptors of the child's standard input, output and error. */
  readonly streams: readonly [input: number, output: number, log: number];
}

/**
 * Runs a child's task in this process. Tests that run thousands of small jobs use it to avoid
 * starting Node for every task.
 *
 * @example
 * runDelegatedTask({
 *   kind: 'map',
 *   job,
 *   settings: plan.settings,
 *   env,
 *   read,
 *   streams: [stdin, stdout, stderr],
 * });
 */
export function runDelegatedTask(delegated: DelegatedTask): void {
  const { kind, env, read } = delegated;
  const [input, output, log] = delegated.streams;
  const settings = JSON.parse(delegated.settings) as ChildSettings; // written by planStreaming
  const hasManifest = kind === 'map' && settings.input === 'manifest';
  const { counters, recordsRead } = runTask({
    ...delegated,
    settings,
    direct: hasManifest ? { ...readManifestLine(readStream(input)), read } : undefined,
    environment: taskEnvironment(env),
    input: readStream(input),
    output: new ByteOutput(output),
    onProgress: () => undefined,
    onStatus: () => undefined,
    trackPosition: () => undefined,
  });
  reportCounters(counters, recordsRead, { kind, task: taskEnvironment(env).task }, log);
}
