// Hadoop kills a task that reports no progress. The heartbeat must keep a busy map alive, but not
// one that is stuck on a record forever.
import { job } from '@lisping/core';
import { afterEach, expect, test } from 'vitest';
import { prepareJob, type PreparedJob } from '../support/children.ts';

// Long enough for the heartbeat thread to start, even on a loaded machine.
const BUSY_MS = 6000;
const TIMEOUT_MS = 2400;
const busyFor = (ms: number): string => `import { job } from 'lisping';
export default job({
  map(line, emit, { status }) {
    status('at work on ' + line);
    for (const end = performance.now() + ${ms}; performance.now() < end;);
    emit(line);
  },
});
`;

let children: PreparedJob;
afterEach(() => children.remove());

const beats = (log: readonly string[]): number =>
  log.filter((line) => line === 'lisping:order:status:at work on x').length;

test('beats several times per timeout while map blocks the main thread', async () => {
  children = await prepareJob(busyFor(BUSY_MS), job({ map() {} }));
  const { log, out, code } = children.map('0\tx\n', { mapreduce_task_timeout: String(TIMEOUT_MS) });
  expect([out, code]).toEqual(['x\n', 0]);
  expect(beats(log)).toBeGreaterThanOrEqual(4); // one from map itself, and ideally six more
});

test('stops and logs a message when a record takes too long', async () => {
  children = await prepareJob(busyFor(BUSY_MS), job({ map() {} }), { stuckAfterMs: 2000 });
  const { log } = children.map('0\tx\n', { mapreduce_task_timeout: String(TIMEOUT_MS) });
  expect(log.filter((line) => line.startsWith('lisping: no progress for'))).toHaveLength(1);
  expect(beats(log)).toBeLessThan(6);
});

test('beats rarely when the timeout is long', async () => {
  children = await prepareJob(busyFor(1000), job({ map() {} }));
  expect(beats(children.map('0\tx\n', { mapreduce_task_timeout: '600000' }).log)).toBe(1);
});

test('logs the record on which the heap fills up', async () => {
  const source = `import { job } from 'lisping';
    const all = [];
    export default job({ map(line) { while (line === 'y') all.push({ n: all.length }); } });`;
  children = await prepareJob(source, job({ map() {} }));
  const env = { NODE_OPTIONS: '--max-old-space-size=128', mapreduce_map_input_file: '/in/f' };
  const { log } = children.map('0\tx\n2\ty\n', env);
  expect(log.findLast((line) => line.startsWith('lisping:position'))).toBe(
    'lisping:position the record at byte 2 of /in/f',
  );
});
