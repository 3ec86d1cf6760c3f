/**
 * Parses the JSON traces of YARN's Scheduler Load Simulator (SLS). A trace lists jobs, concatenated
 * or in an array, with the timing of their tasks. Hosts, queues, users and priorities are ignored,
 * because Lisping's scheduler places the tasks itself.
 */
import { formatCount } from '@lisping/core';
import type { Microseconds } from '@lisping/protocol';
import { parseJsonObjects } from './json-objects.ts';
import type { ModelJob } from './model.ts';
import type { Fail } from './parse-error.ts';

type Fields = Readonly<Record<string, unknown>>;

const TASK_TYPES = ['map', 'reduce'] as const;
type TaskType = (typeof TASK_TYPES)[number];

/** A sanity limit for `job.count` and a task's `count`. */
const MAX_COUNT = 1_000_000;

export function parseSls(text: string, fail: Fail): ModelJob[] {
  const jobs: ModelJob[] = [];
  const ids = new Set<string>();
  parseJsonObjects(text, fail).forEach(({ value, line }, index) => {
    const failHere: Fail = (problem) => fail(`job ${index} (line ${line}): ${problem}`);
    const fields = readObject(value, failHere);
    if ('num.nodes' in fields && !('job.tasks' in fields)) return; // A cluster description.
    const id = readId(fields, index, failHere);
    const count = readCount(fields, 'job.count', failHere);
    for (let copy = 0; copy < count; copy++) {
      const name = count === 1 ? id : `${id}-${copy}`;
      if (ids.has(name)) failHere(`Duplicate job ID "${name}"`);
      ids.add(name);
      jobs.push(readJob(name, fields, failHere));
    }
  });
  return jobs;
}

function readId(fields: Fields, index: number, fail: Fail): string {
  const id = fields['job.id'] ?? `job-${index}`;
  if (typeof id === 'string' && id !== '') return id;
  return typeof id === 'number'
    ? String(id)
    : fail('job.id must be a non-empty string or a number');
}

function readJob(id: string, fields: Fields, fail: Fail): ModelJob {
  const type = fields['am.type'] ?? 'mapreduce';
  if (type !== 'mapreduce') {
    fail(`Unsupported am.type ${JSON.stringify(type)}. Supported: mapreduce`);
  }
  const durations: Record<TaskType, Microseconds[]> = { map: [], reduce: [] };
  const tasks = fields['job.tasks'];
  if (!Array.isArray(tasks)) return fail('job.tasks must be an array');
  const list: readonly unknown[] = tasks;
  list.forEach((value, index) => {
    const failHere: Fail = (problem) => fail(`task ${index}: ${problem}`);
    addTask(durations, readObject(value, failHere), failHere);
  });
  if (durations.map.length === 0) fail('job.tasks must contain at least one map task');
  return {
    id,
    after: Math.round((readInteger(fields, 'job.start.ms', fail) ?? 0) * 1000),
    maps: { count: durations.map.length, durations: durations.map },
    reduces: { count: durations.reduce.length, durations: durations.reduce },
    inputBytes: 0,
    shuffleBytes: 0,
    outputBytes: 0,
  };
}

function addTask(durations: Record<TaskType, Microseconds[]>, task: Fields, fail: Fail): void {
  const given = task['container.type'] ?? 'map';
  const type = TASK_TYPES.find((known) => known === given);
  if (type === undefined) {
    return fail(`Unsupported container.type ${JSON.stringify(given)}. Supported: map, reduce`);
  }
  const duration = readDurationMs(task, fail) * 1000;
  const count = readCount(task, 'count', fail);
  for (let i = 0; i < count; i++) durations[type].push(duration);
}

/** Reads a task's duration, or derives it from its start and end. As in SLS, it must be positive. */
function readDurationMs(task: Fields, fail: Fail): number {
  const given =
    readInteger(task, 'container.duration.ms', fail) ?? readInteger(task, 'duration.ms', fail);
  if (given !== undefined) return given > 0 ? given : fail('The duration must be positive');
  const start = readInteger(task, 'container.start.ms', fail);
  const end = readInteger(task, 'container.end.ms', fail);
  if (start === undefined || end === undefined) {
    return fail('Missing duration. Set duration.ms, or container.start.ms and container.end.ms');
  }
  return end > start
    ? end - start
    : fail(`container.end.ms (${end}) must be greater than container.start.ms (${start})`);
}

function readCount(fields: Fields, name: string, fail: Fail): number {
  const count = readInteger(fields, name, fail) ?? 1;
  if (count >= 1 && count <= MAX_COUNT) return count;
  return fail(`${name} must be between 1 and ${formatCount(MAX_COUNT)}, got ${count}`);
}

/** Reads an optional non-negative integer. Some tools write numbers as strings. */
function readInteger(fields: Fields, name: string, fail: Fail): number | undefined {
  const given = fields[name];
  if (given === undefined) return undefined;
  const value = typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : given;
  // The value must stay exact when it is converted to microseconds.
  if (typeof value === 'number' && Number.isSafeInteger(value * 1000) && value >= 0) return value;
  return fail(`${name} must be a non-negative integer, got ${JSON.stringify(given)}`);
}

function readObject(value: unknown, fail: Fail): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return fail('Expected a JSON object');
  }
  return { ...value };
}
