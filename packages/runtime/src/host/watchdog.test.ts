import inspector from 'node:inspector';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runWithWatchdog, WatchdogTimeout } from './watchdog.ts';

const pauseFor = (ms: number) => () =>
  runWithWatchdog(() => () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms), 10);

test('a pause is a hang, except under a debugger', () => {
  expect(pauseFor(Infinity)).toThrow(WatchdogTimeout);
  const url = vi.spyOn(inspector, 'url').mockReturnValue('ws://127.0.0.1:9229');
  onTestFinished(() => url.mockRestore());
  expect(pauseFor(100)).not.toThrow();
});

test('a slow step on a busy machine is no hang', () => {
  // The thread seems to get a tenth of a core, so the step takes 30 ms of its 100.
  const usage = vi.spyOn(process, 'threadCpuUsage');
  usage.mockImplementation(() => ({ user: 100 * performance.now(), system: 0 }));
  onTestFinished(() => usage.mockRestore());
  const wait = (ms: number) => () =>
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  expect(runWithWatchdog(() => wait(300), 100)).toBe('timed-out');
  expect(() => runWithWatchdog(() => wait(Infinity), 20)).toThrow(WatchdogTimeout);
});
