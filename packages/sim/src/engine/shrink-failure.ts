// Shrinks a failing schedule, reporting progress and intermediate results as it goes.
import { recordText, type AnyJob, type InputBytes } from '@lisping/core';
import {
  readRecords,
  shrink,
  type ShrinkResult,
  simulate,
  type SimulationOptions,
} from '@lisping/sim';
import { encodeReplayId } from './replay/id.ts';
import type { ReplayRecord } from './replay/record.ts';
import type { PassesResult } from './engine.ts';
import { staysInFile } from './read-input.ts';
import { inputsAlone } from './single-pass.ts';
import { faultList, inputRecord } from './replay/record-run.ts';
import type { ShrunkReply } from './messages.ts';

interface ShrinkRun {
  readonly run: PassesResult;
  /** The replay record of the original failing schedule. */
  readonly record: ReplayRecord;
  readonly onShare: (share: number) => void;
  readonly onSmaller: (smaller: ShrunkReply) => void;
}

const PROGRESS_INTERVAL_MS = 50;
const RESULT_INTERVAL_MS = 500;

/** Returns the shrunk schedule, or `null` if nothing failed or the failure does not reproduce. */
export function shrinkFailure(
  request: ShrinkRun,
): { readonly shrunk: ShrinkResult; readonly reply: ShrunkReply } | null {
  const { run, onShare, onSmaller } = request;
  const { onTasks: _, splits: __, skipped: ___, ...rest } = run.last.options;
  const { failing, error } = run.last.result;
  if (failing === undefined) return null;
  const isStuck = error?.code === 'LISPING_E_TASK_STUCK';
  const options = isStuck ? { ...rest, taskTimeoutMs: SHRINK_TIMEOUT_MS } : rest;
  const shares = throttle();
  const smaller = throttle();
  const shrunk = shrink(options, failing, {
    onStep: (share, soFar) => {
      if (shares.passed(PROGRESS_INTERVAL_MS)) onShare(share);
      if (smaller.passed(RESULT_INTERVAL_MS)) {
        const known = soFar();
        if (known !== null) onSmaller(replyOf(known, request));
      }
      return true; // On Ctrl-C the main thread terminates this worker.
    },
  });
  const found = shrunk === null || !isStuck ? shrunk : confirmStuck(rest, shrunk);
  return found === null ? null : { shrunk: found, reply: replyOf(found, request) };
}

/**
 * The task timeout while shrinking an infinite loop. The full timeout would make every run slow.
 */
const SHRINK_TIMEOUT_MS = 500;

/** Reruns with the full timeout. Returns `null` if the task was only slow, not stuck. */
function confirmStuck(options: SimulationOptions, shrunk: ShrinkResult): ShrinkResult | null {
  const { makespan: _, ...rest } = options;
  const { failing, error } = simulate({ ...rest, ...shrunk, schedules: 1 });
  if (failing === undefined || error?.code !== 'LISPING_E_TASK_STUCK') return null;
  return { ...shrunk, error, timeline: failing.timeline };
}

/** Limits how often progress is reported. Wall-clock time affects nothing else. */
function throttle(): { passed(milliseconds: number): boolean } {
  let last = performance.now();
  return {
    passed: (milliseconds) => {
      const time = performance.now();
      if (time - last < milliseconds) return false;
      last = time;
      return true;
    },
  };
}

function replyOf(shrunk: ShrinkResult, { run, record }: ShrinkRun): ShrunkReply {
  const { faults, knobs, events, minimal, without, from, runs } = shrunk;
  const { replicas, reduces, maps, timeline } = shrunk;
  const options = run.last.options;
  const broken = shrunk.checks
    .filter((check) => !check.ok)
    .sort((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity))
    .at(0);
  const check =
    broken === undefined
      ? null
      : { name: broken.name, title: broken.title, detail: broken.detail ?? '' };
  return {
    faults: faults.length,
    events,
    replay: encodeReplayId(recordOf(shrunk, record, run.last)),
    schedule: faults,
    knobs,
    minimal,
    without,
    from,
    runs,
    replicas,
    maps,
    reduces,
    check,
    error: shrunk.error?.toJSON() ?? null,
    timeline,
    input: shrunk.inputReduced ? inputOf(shrunk, options) : null,
  };
}

/**
 * Builds the replay record of a shrunk schedule. It embeds any input that exists in no file, or is
 * small.
 */
function recordOf(
  shrunk: ShrinkResult,
  record: ReplayRecord,
  { plan, options }: PassesResult['last'],
): ReplayRecord {
  // If a pass's output is independent of its splits, the driver chooses them, and its choice may
  // differ from the shrinker's. So the record names such a pass, which makes the replay run it
  // alone with the recorded split size.
  const pass = record.pass ?? plan.index;
  const readsOwnInput = pass === 0 && !plan.independentOfSplits;
  const isWholeProgram = readsOwnInput && plan.pass === undefined && plan.inputs.length === 1;
  return {
    ...record,
    // The shrunk input is all that the failure needs, so it no longer counts as a part of a larger
    // input.
    share: undefined,
    inputs:
      readsOwnInput && !shrunk.inputReduced
        ? record.inputs
        : inputsAlone(options, shrunk.inputs).map((input) =>
            inputRecord({ ...input, isEmbedded: !staysInFile(input) }),
          ),
    ...(!isWholeProgram && { pass }),
    replicas: shrunk.replicas,
    reduces: shrunk.reduces,
    splitBytes: shrunk.splitBytes,
    seed: shrunk.seed,
    generator:
      record.generator.kind === 'drawn'
        ? { kind: 'drawn', passes: [faultList(shrunk)] }
        : { kind: 'list', ...faultList(shrunk) },
    traceHash: shrunk.traceHash,
  };
}

const RECORDS_SHOWN = 5;

function inputOf(
  { inputs }: ShrinkResult,
  { job, inputs: original, parameters }: SimulationOptions,
): NonNullable<ShrunkReply['input']> {
  const records = readRecords(job, inputs, parameters);
  return {
    lines: records.length,
    linesBefore: original.reduce((sum, file) => sum + countRecords(job, file, parameters), 0),
    bytes: inputs.reduce((sum, { bytes }) => sum + bytes.length, 0),
    shown: records
      .slice(0, RECORDS_SHOWN)
      .map(({ file, value }) => ({ path: file, text: recordText(value) })),
  };
}

/** Every intermediate result needs the size of the original input, which is slow to parse. */
const recordCounts = new WeakMap<InputBytes, number>();

function countRecords(
  job: AnyJob,
  file: InputBytes,
  parameters: SimulationOptions['parameters'],
): number {
  return recordCounts.getOrInsertComputed(file, () => readRecords(job, [file], parameters).length);
}
