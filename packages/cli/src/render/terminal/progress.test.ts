import { Writable } from 'node:stream';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { describeRunProgress } from '../run/progress.ts';
import { showSubmission } from '../submit.ts';
import { PLAIN } from './output.ts';
import { createProgress, keepAlive } from './progress.ts';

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
  fraction: 0.7,
  isLastPhase: true,
} as const;

test('shows tasks, throughput and time left', () => {
  expect(describeRunProgress(progress, 2000)).toMatchObject({
    details: ['Map 1/4 tasks'],
    done: 0.7,
    total: 1,
    timing: ['6s left', '50.0 MiB/s'],
  });
});

test('names a sample, and shows no time left before the last phase', () => {
  const sampling = { ...progress, isSampling: true, isLastPhase: false };
  expect(describeRunProgress(sampling, 2000)).toMatchObject({
    details: ['Sample 1/4 tasks'],
    timing: ['50.0 MiB/s'],
  });
});

test('shows no rate at the very start', () => {
  expect(describeRunProgress(progress, 10).timing).toEqual([]);
});

describe('a log', () => {
  /**
   * Opens a log on a fake clock. Each of `lines` starts with the second in which it was written.
   */
  function openLog() {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const lines: string[] = [];
    const write = (text: string): void => {
      lines.push(`${performance.now() / 1000} ${text.replace(/^\[.*?\] /, '').trimEnd()}`);
    };
    return { log: createProgress({ ...PLAIN, write }), lines };
  }
  const wait = (seconds: number): void => void vi.advanceTimersByTime(1000 * seconds);
  const maps = (done: number) => ({ label: 'Map', done, total: 9 });

  test('gets the latest change every two seconds, and otherwise a line a minute', () => {
    const { log, lines } = openLog();
    log.update(maps(1));
    log.update(maps(2));
    wait(10);
    log.update(maps(3));
    log.update(maps(4));
    wait(130);
    expect(lines).toEqual(['2 Map 2/9', '10 Map 3/9', '12 Map 4/9', '72 Map 4/9', '132 Map 4/9']);
  });

  test('gets no line for a change of the throughput', () => {
    const { log, lines } = openLog();
    for (let second = 0; second < 70; second++) {
      log.update(describeRunProgress(progress, 1000 * second));
      wait(1);
    }
    expect(lines).toEqual([
      expect.stringMatching(/^2 .* left/),
      expect.stringMatching(/^62 .* left/),
    ]);
  });

  test("gets no line for a change of a step's age", () => {
    const { log, lines } = openLog();
    keepAlive(log).update(maps(1));
    wait(70);
    expect(lines).toHaveLength(2);
  });

  test('gets a line a minute after a phase, until it is closed', () => {
    const { log, lines } = openLog();
    log.update(maps(9));
    wait(60);
    log.clear();
    wait(60);
    log.close();
    wait(60);
    expect(lines).toEqual(['60 Map 9/9', '120 Still running']);
  });

  test('gets a waiting change before a note, except at the start', () => {
    const { log, lines } = openLog();
    log.update(maps(1));
    log.note('Retrying');
    wait(2);
    log.update(maps(2));
    log.note('Pass 2');
    wait(10);
    expect(lines).toEqual(['0 Retrying', '2 Map 1/9', '2 Map 2/9', '2 Pass 2']);
  });

  test('shows that an application waits in its queue', () => {
    const { log, lines } = openLog();
    const { onProgress } = showSubmission(log);
    const event = { ...progress, application: 'application_1_1', fraction: 0, phaseFraction: 0 };
    onProgress?.({ ...event, isQueued: true });
    wait(70);
    onProgress?.(event);
    const waiting = 'Waiting for YARN to start application_1_1';
    expect(lines).toEqual([`2 ${waiting}`, `62 ${waiting}`, '70 Map 0%, 1/4 tasks']);
  });
});
