// Plans programs for input of a cluster's size, with the real driver. The file system only has
// listings, and the engine only reports sizes.
import { createAnalyzer } from '@lisping/runtime/bundle/analysis';
import { compileProgram } from '@lisping/core';
import { read } from '@lisping/core/dataset';
import {
  programOf,
  resolveInputs,
  resolveSettings,
  runPasses,
  type PassPlan,
  type PassResult,
} from '@lisping/runtime/driver';
import { parquet } from '@lisping/core/formats';
import {
  FileSystems,
  localFileSystem,
  toLocation,
  type FileStatus,
  type FileSystem,
} from '@lisping/storage/io';
import { expect } from 'vitest';
import { HOST_WITHOUT_FILES } from './dry-run.ts';

const MIB = 2 ** 20;
const ORIGIN = 'hdfs://cluster';
/** What a container of 1 GiB leaves for data. */
const TASK_MEMORY_BYTES = 100 * MIB;

interface Table {
  readonly directories: number;
  readonly filesPerDirectory: number;
  readonly fileBytes: number;
}

export const TERABYTE: Table = { directories: 128, filesPerDirectory: 64, fileBytes: 128 * MIB };
export const SMALL_FILES: Table = {
  directories: 2000,
  filesPerDirectory: 100,
  fileBytes: 16 * 1024,
};

/**
 * Has that table at every path. A read fails, because no file is large enough to need its footer.
 */
function remoteWith({ directories, filesPerDirectory, fileBytes }: Table) {
  const requests: string[] = [];
  const directory: FileStatus = { kind: 'directory', size: 0, version: '' };
  const file: FileStatus = { kind: 'file', size: fileBytes, version: '1', blockSize: 128 * MIB };
  const entries = (length: number, name: (at: number) => string, status: FileStatus) =>
    Array.from({ length }, (_, at) => ({ name: name(at), status }));
  const remote: FileSystem = {
    ...localFileSystem,
    read: () => expect.unreachable(),
    async status(location) {
      requests.push(`status ${location}`);
      return /\/(t|u|day=\d+)$/.test(location) ? directory : null;
    },
    async list(location) {
      requests.push(`list ${location}`);
      return location.includes('day=')
        ? entries(filesPerDirectory, (at) => `part-${at}.parquet`, file)
        : entries(directories, (at) => `day=${at}`, directory);
    },
  };
  return { files: new FileSystems(remote), requests };
}

/**
 * A pass that aggregates writes 4 rows, and one that samples writes 1. Any other writes what it
 * reads.
 */
function resultOf({ files, splits, reduces, hasCombine, role }: PassPlan): PassResult {
  const bytesRead = files.reduce((sum, { size }) => sum + size, 0);
  const groups = role === 'sample' ? 1 : 4;
  const rows = hasCombine || role === 'sample' ? groups : Math.ceil(bytesRead / 100);
  const tasks = reduces === 0 ? splits.length : reduces;
  const parts = Array.from({ length: tasks }, (_, task) => {
    const size = 100 * Math.max(0, Math.ceil((rows - task) / tasks));
    const path = `/pass/part-${task}`;
    return { file: { path, location: ORIGIN + path, size, version: '1' } };
  });
  return { parts, counters: { 'lisping.reduce_output_records': rows } };
}

export async function plan(exported: unknown, table: Table, parts?: number) {
  const { files, requests } = remoteWith(table);
  const compiled = compileProgram(exported, {
    ...HOST_WITHOUT_FILES,
    analyzer: createAnalyzer(),
  });
  const program = programOf(compiled, files);
  const names = new Set(
    program.passes.flatMap(({ inputs }) => inputs.flatMap(({ origin }) => origin?.input ?? [])),
  );
  const paths = [...names].map((name) => toLocation(`${name}=${ORIGIN}/${name}`));
  const inputs = await resolveInputs(
    program,
    { command: 'submit', settings: resolveSettings(), inputs: paths },
    files,
  );
  const plans: PassPlan[] = [];
  const { outputs } = await runPasses(
    program,
    {
      inputs,
      settings: resolveSettings({ parts }),
      environment: { passed: { TZ: 'UTC' }, unpassed: [] },
      warnings: [],
    },
    {
      taskMemoryBytes: TASK_MEMORY_BYTES,
      async runPass(each) {
        plans.push(each);
        return resultOf(each);
      },
    },
  );
  return {
    // The maps and the reduces of each pass.
    tasks: plans.map(({ splits, reduces }) => `${splits.length}/${reduces}`),
    parts: outputs?.[0]?.parts.length,
    requests,
    planBytes: Math.max(...plans.map((each) => JSON.stringify(each).length)),
  };
}

const tableOf = (name: string) => read(name, parquet({ schema: { k: 'int', n: 'int' } }));
export const totals = tableOf('t')
  .groupBy('k')
  .aggregate((a) => ({ n: a.sum('n') }));
const PROGRAMS = {
  aggregate: totals,
  join: tableOf('t').join(tableOf('u'), 'k', 'k'),
  sort: tableOf('t').sortBy('n'),
};

/** Checks the maps and reduces of each pass, the number of parts, and the cost of planning. */
export async function expectPlan(
  name: keyof typeof PROGRAMS,
  table: Table,
  expected: { readonly tasks: readonly string[]; readonly parts: number },
): Promise<void> {
  const tables = name === 'join' ? 2 : 1;
  const planned = await plan(PROGRAMS[name], table);
  expect(planned).toMatchObject(expected);
  // The input is listed twice, to notice a commit in between.
  expect(planned.requests.length).toBeLessThanOrEqual(2 * new Set(planned.requests).size);
  expect(planned.requests.length).toBeLessThanOrEqual(2 * tables * (table.directories + 12));
  const files = tables * table.directories * table.filesPerDirectory;
  expect(planned.planBytes / files).toBeLessThan(320);
}
