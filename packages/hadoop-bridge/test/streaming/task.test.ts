// The line protocol of a mapper and a reducer, run in this process: what they read, print and
// report.
import { join } from 'node:path';
import { asOnlyPass, job, outlinePass, sum, type AnyJob, type InputFormat } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { localFile } from '@lisping/storage/io';
import { describe, expect, test } from 'vitest';
import { taskEnvironment } from '../../src/streaming/environment.ts';
import { encodeManifest, readManifestLine } from '../../src/streaming/manifest.ts';
import { planStreaming, type StreamingOptions } from '../../src/streaming/plan.ts';
import { buildProgram, readSettings } from '../../src/streaming/program.ts';
import { ByteOutput } from '../../src/streaming/standard-output.ts';
import { runTask, type Task, type TaskKind } from '../../src/streaming/task.ts';
import { captureWrites } from '../support/stub-streaming.ts';

const ENV = {
  mapreduce_task_partition: '7',
  mapreduce_task_attempt_id: 'attempt_1700000000000_0001_m_000007_2',
  mapreduce_map_input_file: 'hdfs://nn:8020/in/a file',
};

/** Returns a stream that, like standard input, reuses one buffer for its chunks. */
function streamOf(bytes: Uint8Array, chunkBytes: number): Task['input'] {
  const buffer = new Uint8Array(chunkBytes);
  let at = 0;
  return {
    next() {
      const chunk = bytes.subarray(at, at + chunkBytes);
      at += chunkBytes;
      buffer.set(chunk);
      return chunk.length === 0 ? null : buffer.subarray(0, chunk.length);
    },
  };
}

function captureOutput(write: (output: ByteOutput) => void): string {
  return captureWrites((fd) => write(new ByteOutput(fd))).toString();
}

interface RunOptions extends Partial<StreamingOptions>, Pick<Task, 'direct'> {
  readonly chunkBytes?: number;
}

function run(kind: TaskKind, given: AnyJob, stdin: string, options: RunOptions = {}) {
  const reduces = given.reduce === null ? 0 : 1;
  const plan = planStreaming({ outline: outlinePass(asOnlyPass(given)), reduces, ...options });
  const input = streamOf(Buffer.from(stdin), options.chunkBytes ?? 1024);
  const result = { recordsRead: 0, heartbeats: 0 };
  const out = captureOutput((output) => {
    result.recordsRead = runTask({
      kind,
      job: given,
      settings: readSettings(Buffer.from(buildProgram(Buffer.from('job();\n'), plan.settings))),
      environment: taskEnvironment(ENV),
      direct: options.direct,
      input,
      output,
      onProgress: () => result.heartbeats++,
      onStatus() {},
      trackPosition() {},
    }).recordsRead;
  });
  expect(input.next()).toBeNull(); // Hadoop silently drops what a task does not read
  return { ...result, out };
}

const COUNT = job({
  map: (line, emit) => emit(line, 1),
  reduce: (key, counts: Iterable<number>, emit) => emit(key, sum(counts)),
});

describe('a mapper', () => {
  test.each([1, 2, 5, 1024])('maps lines that arrive in chunks of %i bytes', (chunkBytes) => {
    const { out, recordsRead, heartbeats } = run('map', COUNT, '0\té\n3\t\n4\tb\n', { chunkBytes });
    expect({ out, recordsRead }).toEqual({ out: 'é\t1\n\t1\nb\t1\n', recordsRead: 3 });
    expect(heartbeats).toBeGreaterThanOrEqual(3);
  });

  test('prints each pair as one line with one TAB, which a reducer turns into the same key and value', () => {
    const odd = 'a\tb\nc\rd\\t';
    const echo = job({
      map: (_, emit) => emit(odd, odd),
      reduce: (key, values, emit) => emit(String(key === odd && [...values].join() === odd)),
    });
    const { out } = run('map', echo, '0\tx\n');
    expect(out).toMatch(/^[^\t\r\n]+\t[^\t\r\n]+\n$/);
    expect(run('reduce', echo, out).out).toBe('true\n');
  });

  test('puts a token before the key if the job has a partition function, and a reducer removes it', () => {
    const partitioned = job({
      map: (line, emit) => emit(line, 1),
      partition: (key) => Number(key),
      reduce: (key, counts: Iterable<number>, emit) => emit(key, sum(counts)),
    });
    // The bytes of "2" and "1" are 50 and 49, which are 0 and 4 modulo 5.
    const { out } = run('map', partitioned, '0\t0\n2\t4\n', { reduces: 5 });
    expect(out).toBe('2\t0\t1\n1\t4\t1\n');
    expect(run('reduce', partitioned, '1\t4\t1\n1\t4\t1\n', { reduces: 5 }).out).toBe('4\t2\n');
  });

  test('gives the job its task, attempt, parameters, side files and the planned path of its file', () => {
    const describing = job({
      map(_, emit, context) {
        const { task, attempt, input } = context;
        emit([task, attempt, input.file, input.offset, context.parameter('day')].join());
        emit(context.file('side'));
      },
    });
    const options = { parameters: { day: '\u2028' }, files: { side: 'link' } };
    expect(run('map', describing, '9\tx\n', options).out).toBe(
      `7,2,/in/a file,9,\u2028\n${join(process.cwd(), 'link')}\n`,
    );
    const aliases = { '/in/a file': { path: '/planned', input: 0 } };
    expect(run('map', describing, '9\tx\n', { ...options, aliases }).out).toMatch(
      /^7,2,\/planned,/,
    );
  });

  test('takes its task and its files from its line of a manifest, which is one record', () => {
    const slice = { file: { ...localFile(process.execPath, '/own'), input: 0 } };
    const direct: Task['direct'] = {
      task: 3,
      slices: [{ ...slice, range: { start: 0, length: 1 } }],
      read: () => [],
    };
    const numbered = job({ map() {}, mapCleanup: (emit, { task }) => emit(String(task)) });
    const result = run('map', numbered, '', { input: 'manifest', direct });
    expect(result).toMatchObject({ out: '3\n', recordsRead: 1 });
  });

  test('reads and counts the input that a custom format skips', () => {
    const input: InputFormat<string> = {
      name: 'first',
      splittable: true,
      open: () => expect.unreachable(),
      openNumbered: (_, onRecord) => ({
        write() {
          onRecord('first', 0);
          return false;
        },
        end() {},
      }),
    };
    const first = job({ input, map: (record, emit) => emit(record) });
    const result = run('map', first, '0\ta\n2\tb\n4\tc\n', { chunkBytes: 3 });
    expect(result).toMatchObject({ out: 'first\n', recordsRead: 3 });
  });

  test('writes a quoted LF, but a CR only if it uploads its part, since Hadoop ends a line there', () => {
    const parsing = job({ output: csv(), map: (line, emit) => emit(String(JSON.parse(line)), 1) });
    expect(run('map', parsing, '0\t"a\\nb"\n').out).toBe('"a\nb",1\n');
    expect(() => run('map', parsing, '0\t"a\\rb"\n')).toThrow('carriage return');
    expect(run('map', parsing, '0\t"a\\rb"\n', { writesFiles: true }).out).toBe('"a\rb",1\n');
  });
});

describe('a reducer', () => {
  test.each([1, 2, 5, 1024])('finds the groups in chunks of %i bytes', (chunkBytes) => {
    const result = run('reduce', COUNT, '\t1\na\t1\na\t2\naa\t4\né\t8', { chunkBytes });
    expect(result).toMatchObject({ out: '\t1\na\t3\naa\t4\né\t8\n', recordsRead: 5 });
  });

  test('counts the values that the job does not read, and reports progress for each group', () => {
    const keys = job({ map() {}, reduce: (key, _, emit) => emit(key) });
    const { out, recordsRead, heartbeats } = run(
      'reduce',
      keys,
      'aabcdefg'.replaceAll(/./g, '$&\t1\n'),
    );
    expect({ out, recordsRead }).toEqual({ out: 'a\nb\nc\nd\ne\nf\ng\n', recordsRead: 8 });
    expect(heartbeats).toBeGreaterThanOrEqual(7);
  });
});

test.each([
  ['map', 'no offset\n'],
  ['reduce', 'a\t1\nno pair\n'],
] as const)('a malformed line fails a %s task', (kind, stdin) => {
  expect(() => run(kind, COUNT, stdin)).toThrow();
});

test('standard output keeps the order of writes that are smaller and larger than its buffer', () => {
  const sizes = [1, 65_535, 1, 65_536, 2, 65_537, 3];
  const pieces = sizes.map((size, at) => String(at).repeat(size));
  const out = captureOutput((output) => {
    for (const piece of pieces) output.write(Buffer.from(`<${piece}>`), 1, piece.length + 1);
    output.flush();
    output.flush();
  });
  expect(out === pieces.join('')).toBe(true);
});

test("a task's details come from Hadoop's variables, which may be missing", () => {
  const env = {
    ...ENV,
    mapreduce_task_timeout: '0',
    mapreduce_task_output_dir: 'hdfs://nn/out/_temporary/1',
    HADOOP_TOKEN_FILE_LOCATION: '/tokens',
  };
  expect(taskEnvironment(env)).toEqual({
    task: 7,
    attempt: 2,
    inputFile: '/in/a file',
    timeoutMs: 0,
    outputDirectory: 'hdfs://nn/out/_temporary/1',
    tokenFile: '/tokens',
  });
  expect(taskEnvironment({})).toMatchObject({ task: 0, attempt: 0, timeoutMs: 600_000 });
  for (const file of ['file:/in/%41:b', 'hdfs:///in/%41:b', 's3a://bucket/in/%41:b'])
    expect(taskEnvironment({ mapreduce_map_input_file: file }).inputFile).toBe('/in/%41:b');
});

test('each line of a manifest starts at its offset, and is read back in chunks of any size', () => {
  const sliceOf = (path: string, start: number) => ({
    file: { path, location: `hdfs://${path}`, size: 9, version: '1', base: { directory: '/' } },
    range: { start, length: 4 },
  });
  const lines = [
    { task: 0, slices: [sliceOf('/é\t\n', 0), sliceOf('/b', 1)] },
    { task: 1, slices: [sliceOf('/c', 5)] },
  ] as const;
  const { bytes, offsets } = encodeManifest(lines);
  expect(offsets).toEqual([0, bytes.indexOf('\n') + 1]);
  for (const line of lines) {
    const own = bytes.subarray(offsets[line.task], offsets[line.task + 1]);
    const stdin = Buffer.concat([Buffer.from(`${offsets[line.task]}\t`), own]);
    for (const chunkBytes of [1, 7, 1024])
      expect(readManifestLine(streamOf(stdin, chunkBytes))).toEqual(line);
  }
});

test("a program's settings are its last comment, and cannot be read if they are cut short", () => {
  const { settings } = planStreaming({ outline: outlinePass(asOnlyPass(COUNT)), reduces: 2 });
  const code = buildProgram(Buffer.alloc(0), '{"version":2}');
  const program = Buffer.from(buildProgram(code, settings));
  expect(readSettings(program)).toEqual(JSON.parse(settings));
  const end = program.toString().replace(/=*\n$/, '').length;
  for (let length = 0; length < end; length += 1)
    expect(() => readSettings(program.subarray(0, length))).toThrow();
});
