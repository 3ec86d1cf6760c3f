// Tests how a check samples its input, and what it reports when the job does not run.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join as joinPath } from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  compileJobs,
  job,
  pipeline,
  type AnyJob,
  type Emit,
  type InputBytes,
  type Pipeline,
} from '@lisping/core';
import { resolveSettings } from '@lisping/runtime/driver';
import { csv, keyValue, parquet } from '@lisping/core/formats';
import { MemoryFileSystem, type FileRef } from '@lisping/storage/io';
import { describe, expect, it, onTestFinished } from 'vitest';
import { duckdb } from '@lisping/test-support/duckdb';
import { checkProgram } from './check-program.ts';
import { createSubject } from './harness/harness.ts';
import { readRecords } from './harness/read.ts';
import { runs } from './job/properties/runs.ts';
import { samplePass } from './job/sample.ts';

const memory = new MemoryFileSystem();
const { open } = memory;
const stored = (...files: InputBytes[]): FileRef[] =>
  files.map(({ path, bytes }) => memory.add(path, bytes));

const OPTIONS = {
  size: { kind: 'first', scale: 1 } as const,
  open,
  pass: 0,
  seed: 'a',
  reduces: 1,
  parameters: {},
  locate: () => undefined,
  progress: () => {},
};

function fileOf(path: string, count: number, line: (index: number) => string): InputBytes {
  return {
    path,
    bytes: Buffer.from(Array.from({ length: count }, (_, i) => `${line(i)}\n`).join('')),
  };
}

const lines = job({ map: (line: string, emit) => emit(line) });
const three = fileOf('in', 3, (i) => ['a', 'bad', 'a'][i]!);
const check = (program: AnyJob | Pipeline, ...inputs: InputBytes[]) =>
  checkProgram(compileJobs(program), { inputs, seed: 'a', run: resolveSettings() });

describe('reading', () => {
  const budget = { files: 2, records: 1000, bytes: 100_000 };
  const large = fileOf('large', 50_000, (i) => (i === 0 ? 'id,name' : `${i},x`));

  it('reads a small file whole, and a large one at several places with its header', () => {
    const rows = job({ input: csv({ header: true, quotedNewlines: false }), map: () => {} });
    const small = fileOf('small', 101, (i) => (i === 0 ? 'id,name' : `${i},y`));
    const { records, isWhole } = readRecords(
      { job: rows, open },
      stored(large, small),
      budget,
      () => {},
    );
    const ids = (name: string): number[] =>
      records.filter(({ file }) => file === name).map(({ value }) => Number(Object(value).id));
    expect(isWhole).toBe(false);
    expect(ids('small')).toHaveLength(100);
    expect(ids('large')).toHaveLength(900);
    expect(ids('large').at(-1)).toBeGreaterThan(40_000);
  });

  it('reads CSV with quoted line breaks, and the row groups of Parquet, at several places', async () => {
    const path = joinPath(mkdtempSync(joinPath(tmpdir(), 'lisping-sample-')), 'table');
    onTestFinished(() => rmSync(dirname(path), { recursive: true }));
    const table = `SELECT range::INT AS id, chr(10) || md5(range::TEXT) AS name FROM range(50000)`;
    for (const [input, options] of [
      [csv({ header: true }), 'FORMAT csv'],
      [parquet(), 'FORMAT parquet, ROW_GROUP_SIZE 2048'],
    ] as const) {
      await duckdb(`COPY (${table}) TO '${path}' (${options})`);
      const file = memory.add(path, readFileSync(path));
      const reader = { job: job({ input, map: () => {} }), open };
      const { records } = readRecords(reader, [file], budget, () => {});
      const ids = records.map(({ value }) => Number(Object(value).id));
      expect(new Set(ids.map((id) => Math.floor(id / 12_500)))).toEqual(new Set([0, 1, 2, 3]));
      expect(new Set(ids).size).toBe(ids.length);
    }
  });

  it('thins out and then stops in a compressed file and in an endless source', () => {
    const compressed = memory.add('large.gz', gzipSync(large.bytes));
    const endless = job({
      *source() {
        for (;;) yield 'a';
      },
      map: () => {},
    });
    for (const reading of [
      readRecords({ job: lines, open }, [compressed], budget, () => {}),
      readRecords({ job: endless, open }, [], budget, () => {}),
    ]) {
      expect(reading.records).toHaveLength(1000);
      expect(reading.records.at(-1)?.offset).toBeGreaterThan(7000);
      expect(reading.isWhole).toBe(false);
    }
  });
});

describe('a join that rejects an order without a user', () => {
  const join = job({
    map: (line: string, emit) => emit(line.slice(1), line[0]!),
    reduce(id, tags, emit) {
      const all = [...tags].sort().join('');
      if (!all.includes('u')) throw new Error(`No user ${id}`);
      emit(id, all);
    },
  });
  const users = fileOf('users', 6000, (i) => `u${i}`);
  const orders = fileOf('orders', 6000, (i) => `o${(i * 7) % 6000}`);
  const orphan = fileOf('orphan', 1, () => 'o-1');

  it('keeps both sides of every key in the sample', () => {
    const { selected } = samplePass({ ...OPTIONS, job: join }, stored(users, orders), true);
    const output = selected.run({ splits: [selected.records] }).lines;
    expect(output).toHaveLength(2500);
    expect(output.filter((line) => !line.endsWith('\tou'))).toEqual([]);
  });

  it.each([
    [true, 'failed'],
    [false, 'warning'],
  ])('with whole input %s, an orphan is reported as %s', (isWhole, status) => {
    const inputs = stored(
      fileOf('users', 2, (i) => `u${i}`),
      orphan,
    );
    expect(runs(samplePass({ ...OPTIONS, job: join }, inputs, isWhole))).toMatchObject({
      status,
      counterexample: { records: [{ text: 'o-1' }] },
    });
  });
});

describe('a job that does not run', () => {
  const record = { input: 'in', offset: 2, text: 'bad' };
  const failing = (fail: () => unknown): AnyJob =>
    job({
      map(line: string, emit) {
        if (line === 'bad') fail();
        else emit(line);
      },
    });

  it('names the record on which it exits, even if it catches the exception', async () => {
    const exits = failing(() => {
      try {
        process.exit(3);
      } catch {
        return;
      }
    });
    const { error } = await check(exits, three);
    expect(error).toMatchObject({ code: 'LISPING_E_TASK_DIED', record });
  });

  it('names the record on which it loops', () => {
    const loops = failing(() => {
      for (;;);
    });
    const records = [{ file: 'in', offset: 2, value: 'bad', bytes: 4 }];
    const subject = createSubject({ ...OPTIONS, job: loops, reduces: 0, records });
    const { error } = subject.run({ splits: [records], timeoutMs: 1000 });
    expect(error).toMatchObject({ code: 'LISPING_E_TASK_STUCK', record });
  });

  it('does not mistake a key with many slow values for a loop', () => {
    const slow = job({
      map: (line: string, emit) => emit('all', line),
      reduce(key, values, emit) {
        const cell = new Int32Array(new SharedArrayBuffer(4));
        emit(key, Array.from(values, () => Atomics.wait(cell, 0, 0, 16)).length);
      },
    });
    const records = Array.from({ length: 80 }, (_, offset) => ({
      file: 'in',
      offset,
      value: 'a',
      bytes: 2,
    }));
    const subject = createSubject({ ...OPTIONS, job: slow, reduces: 1, records });
    const outcome = subject.run({ splits: [records], timeoutMs: 1000 });
    expect(outcome).toMatchObject({ error: null, lines: ['all\t80'] });
  });

  it('rejects a missing parameter, missing input and a source without records', async () => {
    const asks = job({ map: (_line, emit, context) => emit(context.parameter('x')) });
    await expect(check(asks, three)).rejects.toMatchObject({ code: 'LISPING_E_PARAMETER' });
    await expect(check(lines)).rejects.toThrow('Missing required flag --input');
    await expect(check(job({ source: () => [], map() {} }))).rejects.toThrow('Nothing was tested');
  });
});

it('does not claim to have tested the order of single values', async () => {
  const first = job({
    map: (line: string, emit) => emit(line, line),
    reduce: (key, [value], emit) => emit(key, value),
  });
  const { properties } = await check(first, fileOf('in', 3, String));
  expect(properties.find(({ name }) => name === 'value-order')?.status).toBe('skipped');
});

it.each([
  ['failed', (emit: Emit<string, number>) => emit('total', 1)],
  ['passed', () => {}],
])('compares the lines of three reduce tasks with those of one: %s', async (status, cleanup) => {
  const counts = job({
    map: (line: string, emit) => emit(line, 1),
    reduce: (key, _ones, emit: Emit<string, number>) => emit(key, 1),
    reduceCleanup: cleanup,
    reduces: 3,
  });
  const { properties } = await check(counts, fileOf('in', 9, String));
  expect(properties.find(({ name }) => name === 'partition')?.status).toBe(status);
});

describe('a pipeline', () => {
  const second = job({
    input: keyValue(),
    map([key, count], emit) {
      if (count === '2') throw new Error('Twice');
      emit(key);
    },
  });

  it('checks each pass on the output of the previous one', async () => {
    const first = job({
      map: (line: string, emit) => emit(line, 1),
      reduce: (key, counts, emit) => emit(key, [...counts].length),
    });
    const { properties, error } = await check(pipeline([first, second]), three);
    expect(properties.at(-1)).toMatchObject({ name: 'runs', pass: 1, status: 'failed' });
    expect(error?.record).toEqual({
      kind: 'record',
      input: 'pass-1/part-00000',
      offset: 0,
      text: '["a","2"]',
    });
  });

  it.each([
    [true, 'failed'],
    [false, 'warning'],
  ])('with whole input %s, an error in a later pass is reported as %s', (isWhole, status) => {
    const total = job({
      map: (_line: string, emit) => emit('rows', 1),
      reduce() {
        throw new Error('Lost rows');
      },
    });
    for (const later of [total, second]) {
      const input = stored(fileOf('part', 1, () => 'a\t2'));
      const sample = samplePass({ ...OPTIONS, pass: 1, job: later }, input, isWhole);
      expect(runs(sample).status).toBe(status);
    }
  });

  it('says that later passes were not tested', async () => {
    const { warnings } = await check(pipeline([job({ map: () => {} }), second]), three);
    expect(warnings[0]?.message).toBe('map() emitted nothing, so later jobs were not tested');
  });
});
