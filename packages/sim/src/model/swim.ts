/**
 * Parses the traces of SWIM, the Statistical Workload Injector for MapReduce. Each line is a job with
 * tab-separated fields: ID, submit time in seconds, gap since the previous job, and the map input,
 * shuffle and output sizes in bytes. Further fields are ignored. A trace lists no tasks, so task
 * counts and durations are derived from the sizes.
 */
import { formatCount } from '@lisping/core';
import type { Microseconds } from '@lisping/protocol';
import type { ModelJob } from './model.ts';
import type { Fail } from './parse-error.ts';

/** The input of one map: HDFS's default block size. */
const SPLIT_BYTES = 134_217_728;
/** The input of one reduce, close to Hive's default. */
const REDUCE_BYTES = 268_435_456;
/** A task takes this startup time plus its bytes at the rate below. */
const TASK_STARTUP: Microseconds = 3_000_000;
const BYTES_PER_MICROSECOND = 20;
/** A sanity limit for the maps, and for the reduces, of one job. */
const MAX_TASKS = 1_000_000;
/** 100 years. */
const MAX_SUBMIT_SECONDS = 3_155_760_000;

const FIELDS = ['job ID', 'submit time', 'gap', 'map input size', 'shuffle size', 'output size'];

export function parseSwim(text: string, fail: Fail): ModelJob[] {
  const jobs: ModelJob[] = [];
  const lines = new Map<string, number>();
  text.split('\n').forEach((raw, index) => {
    if (raw.trim() === '') return;
    const failHere: Fail = (problem) => fail(`line ${index + 1}: ${problem}`);
    const job = parseLine(raw.replace(/\r$/, ''), failHere);
    const firstLine = lines.get(job.id);
    if (firstLine !== undefined)
      failHere(`Duplicate job ID "${job.id}", first used on line ${firstLine}`);
    lines.set(job.id, index + 1);
    jobs.push(job);
  });
  return jobs;
}

function parseLine(line: string, fail: Fail): ModelJob {
  const fields = line.split('\t').map((field) => field.trim());
  if (fields.length < FIELDS.length) {
    fail(`Expected ${FIELDS.length} tab-separated fields, got ${fields.length}`);
  }
  const [id = ''] = fields;
  if (id === '') fail('The job ID is empty');
  const seconds = readNumber(fields, 1, fail);
  if (seconds > MAX_SUBMIT_SECONDS)
    fail(`The submit time must be in seconds and at most 100 years, got ${seconds}`);
  readNumber(fields, 2, fail);
  const inputBytes = readNumber(fields, 3, fail);
  const shuffleBytes = readNumber(fields, 4, fail);
  const outputBytes = readNumber(fields, 5, fail);
  const maps = Math.max(1, Math.ceil(inputBytes / SPLIT_BYTES));
  const isMapOnly = shuffleBytes === 0;
  const reduces = isMapOnly ? 0 : Math.ceil(shuffleBytes / REDUCE_BYTES);
  if (Math.max(maps, reduces) > MAX_TASKS) {
    fail(`Job "${id}" exceeds the limit of ${formatCount(MAX_TASKS)} maps or reduces`);
  }
  const mapBytes = inputBytes + (isMapOnly ? outputBytes : shuffleBytes);
  return {
    id,
    after: Math.round(seconds * 1_000_000),
    maps: { count: maps, durations: [durationForBytes(mapBytes / maps)] },
    reduces: {
      count: reduces,
      durations: reduces === 0 ? [] : [durationForBytes((shuffleBytes + outputBytes) / reduces)],
    },
    inputBytes,
    shuffleBytes,
    outputBytes,
  };
}

function durationForBytes(bytes: number): Microseconds {
  return TASK_STARTUP + Math.ceil(bytes / BYTES_PER_MICROSECOND);
}

function readNumber(fields: readonly string[], index: number, fail: Fail): number {
  const text = fields[index] ?? '';
  const name = FIELDS[index] ?? '';
  const value = Number(text);
  if (!/^\d+(\.\d+)?$/.test(text)) {
    return fail(`The ${name} must be a non-negative decimal number, got ${JSON.stringify(text)}`);
  }
  return value <= Number.MAX_SAFE_INTEGER ? value : fail(`The ${name} is too large: ${text}`);
}
