// Runs a dataset program through the real driver, on files that have only a size and an engine that
// only reports sizes. A run takes a few milliseconds, whatever the size of its input.
import { createAnalyzer } from '@lisping/runtime/bundle/analysis';
import {
  compileProgram,
  counterOf,
  instructionsIn,
  type Counters,
  type JoinSide,
  type ProgramHost,
  type Statistic,
} from '@lisping/core';
import { read } from '@lisping/core/dataset';
import {
  programOf,
  resolveSettings,
  runPasses,
  type Engine,
  type PassPlan,
  type PassResult,
  type Program,
  type RunRequest,
  type SettingOptions,
} from '@lisping/runtime/driver';
import { jsonLines } from '@lisping/core/formats';
import type { FileRef } from '@lisping/storage/io';
import { expect } from 'vitest';

export const MIB = 2 ** 20;
/** One byte, in MiB. */
export const BYTE = 1 / MIB;

export const table = (name: string) => read(name, jsonLines({ schema: { k: 'int', n: 'int' } }));

/** What the engine reports for a pass. */
export interface Report {
  /** The size of each part, in MiB. [default: 1 KiB] */
  readonly partMib?: number;
  /** The size of the rows in a broadcast table, in MiB. */
  readonly tableMib?: number;
  /** [default: 10] */
  readonly rows?: number;
  readonly stoppedTasks?: number;
  /** Reported only if the pass is a quick trial. */
  readonly earlyTasks?: number;
  /** Replaces fields of the result. */
  readonly result?: Partial<PassResult>;
}

/** A file, or only its size in MiB. Without a `blockSize`, a file is one block. */
type SizedFile = number | (Partial<FileRef> & { readonly mib: number });

export interface DryRunOptions extends Omit<Engine, 'runPass'> {
  readonly settings?: SettingOptions;
  /** [default: true] */
  readonly optimize?: boolean;
  readonly request?: Partial<RunRequest>;
  readonly report?: (plan: PassPlan) => Report | undefined;
}

const analyzer = createAnalyzer();

/** For a program that is compiled, but whose tasks do not run. */
export const HOST_WITHOUT_FILES: ProgramHost = {
  parametersRead: [],
  readBlocks: () => expect.unreachable(),
  createSpillFile: () => expect.unreachable(),
  memoryBytes: Infinity,
};

/** Returns the side of its join that a trial stores. */
export function sideOfTrial({ inputs, mainIndex }: PassPlan): JoinSide {
  const choices = inputs.find(({ isActive }) => isActive)?.alternative?.choices;
  return choices?.find(({ join }) => join === mainIndex)?.loaded === 'left' ? 'left' : 'other';
}

function fileOf(name: string, file: SizedFile): FileRef {
  const { mib, ...given } = typeof file === 'number' ? { mib: file } : file;
  const size = Math.round(mib * MIB);
  return { path: name, location: `/${name}`, size, version: '', blockSize: 2 ** 50, ...given };
}

function countersOf(statistics: { [Name in Statistic]?: number | undefined }): Counters {
  const entries = Object.entries(statistics).flatMap(([name, value]) =>
    value === undefined ? [] : [[counterOf(name as Statistic), value] as const],
  );
  return Object.fromEntries(entries);
}

function resultOf(plan: PassPlan, report: Report = {}): PassResult {
  const { partMib = 1 / 1024, tableMib, rows = 10, stoppedTasks, earlyTasks } = report;
  const { quota } = instructionsIn(plan.parameters);
  const tableBytes = tableMib === undefined ? undefined : tableMib * MIB;
  // An exact trial, which has a reduce task, writes nothing if its side exceeds the quota.
  const isRefused = quota !== undefined && plan.hasReduce && (tableBytes ?? Infinity) > quota.bytes;
  const parts = Array.from({ length: plan.reduces || plan.splits.length }, (_, task) => ({
    file: fileOf(`step-${plan.step}/${task}`, isRefused ? 0 : partMib),
  }));
  const counters = countersOf({
    mapOutputRecords: rows,
    tableBytes,
    stoppedTasks,
    earlyTasks: quota?.rate && earlyTasks,
  });
  return { parts, counters, ...report.result };
}

/**
 * Returns the plan of each pass that the driver has started, and the steps whose output it has
 * deleted.
 */
export async function dryRun(
  exported: unknown,
  inputs: Readonly<Record<string, SizedFile | readonly SizedFile[]>>,
  { settings, optimize = true, request, report, ...engine }: DryRunOptions = {},
) {
  const compiled = compileProgram(exported, {
    ...HOST_WITHOUT_FILES,
    analyzer: optimize ? analyzer : undefined,
  });
  const program: Program = {
    ...programOf(compiled, { read: () => expect.unreachable() }),
    readHeaders: async () => [],
    // A format that is asked for its splits finds the end of a record wherever one is wanted.
    planSplits: async ({ files }) =>
      files.map(({ file: { size }, splitBytes }) =>
        Array.from({ length: Math.ceil(size / splitBytes) }, (_, at) => ({
          start: at * splitBytes,
          length: Math.min(splitBytes, size - at * splitBytes),
        })),
      ),
  };
  const files = Object.entries(inputs).map(
    ([name, given]) =>
      [name, [given].flat().map((file, at) => fileOf(`${name}/${at}`, file))] as const,
  );
  const plans: PassPlan[] = [];
  const deleted: number[] = [];
  const runPass = async (plan: PassPlan): Promise<PassResult> => {
    plans.push(plan);
    return { ...resultOf(plan, report?.(plan)), discard: async () => void deleted.push(plan.step) };
  };
  const result = await runPasses(
    program,
    {
      inputs: { bound: new Map(), files: new Map(files), sideFiles: {} },
      settings: resolveSettings(settings),
      environment: { passed: { TZ: 'UTC' }, unpassed: [] },
      warnings: [],
      ...request,
    },
    { ...engine, runPass },
  );
  return { ...result, program, plans, deleted };
}
