// Tests which progress messages the throttle drops.
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SimProgress } from './messages.ts';
import { progressReporters } from './progress.ts';

test('reports the end of a long schedule, although a task count has just been sent', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const sent: SimProgress[] = [];
  const { onSchedule, onTasks } = progressReporters((message) => void sent.push(message));
  vi.advanceTimersByTime(2000);
  onTasks({ schedule: 0, done: 9, total: 9 });
  onSchedule(1);
  onSchedule(2);
  expect(sent).toMatchObject([{ kind: 'tasks' }, { kind: 'schedules', done: 1 }]);
});
