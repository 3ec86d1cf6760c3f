// Runs a job's code so that neither an infinite loop nor `process.exit()` ends the check.
// The job runs many times, so what it prints is discarded.
import {
  LispingError,
  type CompiledProgram,
  type InputDirectory,
  type PartitionVerdict,
  type RecordRef,
} from '@lisping/core';
import { intercept, sharePatch } from '@lisping/runtime/host';
import {
  runWithWatchdog,
  suppressSideEffects,
  WatchdogTimeout,
  type Step,
} from '@lisping/runtime/host/instruments';
import { processExitError } from '@lisping/runtime/local';

/** How long the job may spend on one record, key or value. */
export const CALL_TIMEOUT_MS = 5000;

/** Tells the guard how far the job has come. */
export interface Tracker {
  /** Returns the current record or key, if any. */
  where: () => RecordRef | undefined;
  /** Called before each record, key or value. */
  readonly step: Step;
}

/** Handles `process.exit()` for the innermost running call of `guarded`. */
let onExit: ((code: number) => never) | null = null;

/**
 * Patches `process.exit`. A check holds the patch throughout, so that its many tasks need not
 * install it.
 */
export const interceptExit: () => () => void = sharePatch(() => [
  intercept(process, 'exit', ([code]) => onExit?.(Number(code ?? 0))),
]);

/**
 * Runs `action`. If it is slow but makes progress, it is started again with more time. An
 * `expectedMs` for the whole action avoids that.
 *
 * @throws `LISPING_E_TASK_STUCK` if one step takes `timeoutMs`, and `LISPING_E_TASK_DIED` if the
 * job calls `process.exit()`, even if it catches the resulting exception.
 */
export function guarded<T>(action: (tracker: Tracker) => T, timeoutMs: number, expectedMs = 0): T {
  const restoreExit = interceptExit();
  const outer = onExit;
  const exits: LispingError[] = [];
  let tracker: Tracker | undefined;
  onExit = (code) => {
    exits.push(processExitError(code, tracker?.where()));
    throw exits[0];
  };
  const unmute = [mute(process.stdout), mute(process.stderr)];
  try {
    const prepare = (step: Step): (() => T) => {
      if (exits.length > 0) throw exits[0];
      const current = (tracker = { where: () => undefined, step });
      return () => action(current);
    };
    const result = runWithWatchdog(prepare, timeoutMs, expectedMs);
    if (exits.length > 0) throw exits[0];
    return result;
  } catch (error) {
    if (exits.length > 0) throw exits[0];
    if (!(error instanceof WatchdogTimeout)) throw error;
    throw new LispingError('LISPING_E_TASK_STUCK', error.message, { record: tracker?.where() });
  } finally {
    onExit = outer;
    restoreExit();
    for (const restore of unmute) restore();
  }
}

/**
 * Guards the filters that the driver calls outside any task, to decide whether it can skip a
 * partition.
 */
export function guardPartitionFilters(
  program: CompiledProgram,
  timeoutMs: number = CALL_TIMEOUT_MS,
): CompiledProgram {
  const filters = Array.from(program.partitionFilters, ([input, filter]) => {
    const judge = (directory: InputDirectory): PartitionVerdict =>
      suppressSideEffects(() =>
        guarded((tracker) => {
          tracker.where = () => ({ kind: 'record', input: directory.path, offset: 0, text: '' });
          return filter.judge(directory);
        }, timeoutMs),
      );
    return [input, { ...filter, judge }] as const;
  });
  return { ...program, partitionFilters: new Map(filters) };
}

function mute(stream: NodeJS.WriteStream): () => void {
  const own = Object.getOwnPropertyDescriptor(stream, 'write');
  stream.write = () => true;
  return () => {
    if (own === undefined) Reflect.deleteProperty(stream, 'write');
    else Object.defineProperty(stream, 'write', own);
  };
}
