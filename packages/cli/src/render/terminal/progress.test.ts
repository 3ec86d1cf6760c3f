import { Writable } from 'node:stream';
import { expect, test } from 'vitest';
import { describeRunProgress } from '../run/progress.ts';
import { PLAIN } from './output.ts';
import { createProgress } from './progress.ts';

const CLEAR_LINE = '\r\u001B[2K';

/** A terminal that stdout and stderr share. `lines` returns what it shows. */
function terminal(width: number) {
  let text = '';
  const write = (chunk: string): void => void (text += chunk);
  const progress = createProgress({ ...PLAIN, isTerminal: true, width, write });
  const stdout = new Writable({
    write(chunk: Buffer, _encoding, done) {
      write(chunk.toString());
      done();
    },
  });
  const job = progress.above(Object.assign(stdout, { isTTY: true }));
  return {
    progress,
    print: (chunk: string) => new Promise((resolve) => job.write(chunk, resolve)),
    lines: () => text.split('\n').map((line) => line.split(CLEAR_LINE).at(-1)),
  };
}

test('what the job prints appears above the bar, even a line in two parts', async () => {
  const { progress, print, lines } = terminal(80);
  progress.update({ label: 'Map', done: 1, total: 4 });
  await print('one\n');
  expect(lines()).toEqual(['one', expect.stringMatching(/░ Map 1\/4$/)]);
  await print('tw');
  progress.update({ label: 'Map', done: 2, total: 4 });
  await print('o\n');
  progress.clear();
  expect(lines()).toEqual(['one', 'two', '']);
});

test('the amounts fit in a narrow terminal', () => {
  const { progress, lines } = terminal(50);
  progress.update({ label: 'Schedule 1: tasks', done: 19, total: 26 });
  expect(lines()[0]).toMatch(/tasks 19\/26$/);
});

const MIB = 1024 * 1024;
const progress = {
  job: 'sort',
  phase: 'map',
  tasks: { done: 1, total: 4 },
  bytes: { done: 100 * MIB, total: 400 * MIB },
} as const;

test('shows tasks, throughput and time left', () => {
  expect(describeRunProgress(progress, 2000).details).toEqual([
    '1/4 tasks',
    '50.0 MiB/s',
    '6s left',
  ]);
});

test('shows no rate at the very start', () => {
  expect(describeRunProgress(progress, 10).details).toEqual(['1/4 tasks']);
});
