// Which remote CSV files the driver scans after a task has failed.
import { compileProgram, LispingError, type RecordRef } from '@lisping/core';
import { outputs, read } from '@lisping/core/dataset';
import {
  DISCARDED,
  programOf,
  resolveSettings,
  runPasses,
  type Engine,
  type Program,
} from '@lisping/runtime/driver';
import { csv } from '@lisping/core/formats';
import { jobEnvironment } from '@lisping/runtime/host';
import { expect, test } from 'vitest';
import { HOST_WITHOUT_FILES } from './support/dry-run.ts';

const rows = read('t', csv({ header: true, schema: { k: 'int', n: 'int' } }));
const countBy = (column: 'k' | 'n') =>
  rows.groupBy(column).aggregate((a) => ({ count: a.count() }));
const files = Object.entries({ plain: 200, quoted: 200, small: 50 }).map(([path, size]) => ({
  path,
  size,
  location: `hdfs:///${path}`,
  version: '',
}));
const inFile = (input: string): RecordRef => ({ kind: 'record', input, offset: 9, text: '' });

test.each([
  ['a file with right cuts', inFile('plain'), 'map', 'failed', ['plain']],
  ['an undivided file', inFile('small'), 'map', 'failed', []],
  ['a reduce task', { ...inFile('reduce-0'), kind: 'key' }, 'map', 'failed', []],
  ['a reduce task that dies', undefined, 'reduce', 'failed', []],
  ['a file with a wrong cut', inFile('quoted'), 'map', 'repeated', ['quoted', 'plain', 'small']],
  ['a map task that dies', undefined, 'map', 'repeated', ['plain', 'quoted', 'small']],
] as const)('after an error in %s', async (_, record, phase, outcome, expected) => {
  const compiled = compileProgram(
    outputs({ a: countBy('k'), b: countBy('n') }),
    HOST_WITHOUT_FILES,
  );
  const scanned: string[] = [];
  const program: Program = {
    ...programOf(compiled, { read: () => expect.unreachable() }),
    readHeaders: async () => [],
    planSplits: async (request) =>
      request.files.map(({ file: { path, size } }) => {
        scanned.push(path);
        const cut = size / 2 + (path === 'quoted' ? 7 : 0);
        return [
          { start: 0, length: cut },
          { start: cut, length: size - cut },
        ];
      }),
  };
  const error = new LispingError('LISPING_E_JOB_THREW', 'failed', { record });
  const engine: Engine = {
    runsTentativePasses: true,
    async runPass({ isTentative }, onProgress, mayBlameCut) {
      if (isTentative !== true) return { parts: [], counters: {} };
      onProgress({ phase, tasks: { done: 0, total: 1 }, bytes: { done: 0, total: 1 } });
      if (await mayBlameCut?.(error)) return DISCARDED;
      throw error;
    },
  };
  const request = {
    inputs: { bound: new Map(), files: new Map([['t', files]]), sideFiles: {} },
    settings: resolveSettings({ splitBytes: 100 }),
    environment: jobEnvironment({}, {}),
    warnings: [],
  };
  const ended = runPasses(program, request, engine).then(
    () => 'repeated',
    ({ message }: Error) => message,
  );
  expect([await ended, scanned]).toEqual([outcome, expected]);
});
