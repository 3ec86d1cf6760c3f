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
