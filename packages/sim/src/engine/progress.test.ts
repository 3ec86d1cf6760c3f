// Tests which progress messages the throttle drops.
import { expect, onTestFinished, test, vi } from 'vitest';
import type { FiguresSoFar, SimProgress } from './messages.ts';
import { progressReporters } from './progress.ts';

const NO_TASKS = { total: 0, attempts: 0, lost: 0 };
const figures = (): FiguresSoFar => ({
  faults: {},
  ineffectiveFaults: 0,
  endedAttempts: 0,
  tasks: { map: NO_TASKS, reduce: NO_TASKS },
  jobTime: null,
  hasFailed: false,
});

test('reports the end of a long schedule and of the last one, however soon they follow', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const sent: SimProgress[] = [];
  const { onSchedule, onTasks } = progressReporters((message) => void sent.push(message), 3);
  vi.advanceTimersByTime(2000);
  onTasks({ schedule: 0, done: 9, total: 9 });
  for (const done of [1, 2, 3]) onSchedule(done, figures);
  expect(sent).toMatchObject([
    { kind: 'tasks' },
    { kind: 'schedules', done: 1 },
    { kind: 'schedules', done: 3 },
  ]);
});
