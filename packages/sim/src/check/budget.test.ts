import { expect, onTestFinished, test, vi } from 'vitest';
import { DEFAULT_LIMIT, Meter } from './budget.ts';

test('the default limit counts CPU time, and a limit of the user the clock', () => {
  const usage = vi.spyOn(process, 'threadCpuUsage').mockReturnValue({ user: 0, system: 0 });
  onTestFinished(() => usage.mockRestore());
  const [ofCpu, ofClock] = [new Meter(DEFAULT_LIMIT), new Meter({ seconds: 30 })];
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  usage.mockReturnValue({ user: 2000, system: 1000 });
  expect(ofCpu.read()).toBe(3);
  expect(ofClock.read()).toBeGreaterThan(15);
});
