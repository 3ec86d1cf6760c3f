// The limits on what a replica keeps of its tasks' output.
import { mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { epoch, jobId } from '@lisping/core/protocol';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { createLogger } from '../transport/log.ts';
import { Printed, TaskLogs } from './task-logs.ts';

let directory: string;

beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'lisping-test-'))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function openLogs(bytesMax?: number): Promise<TaskLogs> {
  const logs = new TaskLogs(directory, createLogger({ json: false, level: 'silent' }), bytesMax);
  await logs.recover();
  onTestFinished(() => logs.close());
  return logs;
}

function store(logs: TaskLogs, job: string, task: number): void {
  const printed = new Printed();
  printed.add(Buffer.from(`${task}`));
  logs.begin(
    { job: jobId(job), kind: 'map', task, epoch: epoch(1), number: 0 },
    printed,
  )('succeeded');
}

async function read(logs: TaskLogs, job: string, bytesMax = Infinity): Promise<object> {
  const { attempts, ...rest } = await logs.read({ jobs: [job], task: null }, bytesMax);
  return { texts: attempts.map(({ text }) => text), ...rest };
}

test.each([1, 1000, 1_000_000])('long output keeps its ends, in writes of %i bytes', (size) => {
  const all = Buffer.from(Array.from({ length: 40_000 }, (_, line) => `${line}\n`).join(''));
  const printed = new Printed();
  for (let at = 0; at < all.length; at += size) printed.add(all.subarray(at, at + size));
  const { text, omittedBytes } = printed.read();
  const [head = '', tail = ''] = text.split(/\[[\d,]+ bytes omitted\]\n/);
  expect([head.length, tail.length]).toEqual([32_765, 32_766]);
  expect(all.toString('utf8', 0, head.length)).toBe(head);
  expect(all.toString('utf8', head.length + omittedBytes)).toBe(tail);
});

test('the oldest logs make room for new ones, and their job is told so after a restart too', async () => {
  const logs = await openLogs(4 * 4096);
  for (const task of [0, 1, 2]) store(logs, 'old', task);
  for (const task of [0, 1]) store(logs, 'new', task);
  await logs.close();
  expect(readdirSync(directory)).toHaveLength(4);
  const restarted = await openLogs(4 * 4096);
  expect(await read(restarted, 'old')).toMatchObject({ texts: ['2'], hasEvicted: true });
  expect(await read(restarted, 'new')).toMatchObject({ texts: ['0', '1'], hasEvicted: false });
});

test('a log is deleted after a day', async () => {
  const logs = await openLogs();
  for (const task of [0, 1]) store(logs, 'job', task);
  await logs.close();
  const yesterday = new Date(Date.now() - 25 * 3600 * 1000);
  utimesSync(join(directory, 'job.map-1.1.0'), yesterday, yesterday);
  expect(await read(await openLogs(), 'job')).toMatchObject({ texts: ['0'] });
  expect(readdirSync(directory)).toEqual(['job.map-0.1.0']);
});

test('a response has the first tasks that fit, and counts the others', async () => {
  const logs = await openLogs();
  for (const task of [10, 9, 11, 2]) store(logs, 'job', task);
  expect(await read(logs, 'job', 300)).toMatchObject({ texts: ['2', '9'], omittedAttempts: 2 });
});
