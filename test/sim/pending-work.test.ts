// A program object runs on the thread of its test, where the test runner starts timers too.
import { job, simulate } from 'lisping';
import { afterEach, expect, test } from 'vitest';

const OPTIONS = { input: { lines: ['a'] }, seed: 'a', replicas: 3, schedules: 1 };
const timers: NodeJS.Timeout[] = [];

function startTimer(): void {
  timers.push(setTimeout(() => undefined, 600_000));
}

afterEach(() => {
  for (const timer of timers.splice(0)) clearTimeout(timer);
});

test('a timer that the job has started is an error', async () => {
  await expect(simulate(job({ map: startTimer }), OPTIONS)).rejects.toThrow(/pending timer/);
});

test("the caller's timers are not blamed on the job", async () => {
  const result = await simulate(job({ map: (line, emit) => emit(line, 1) }), {
    ...OPTIONS,
    onProgress: () => queueMicrotask(startTimer),
  });
  expect([result.verdict, timers.length > 0]).toEqual(['passed', true]);
});
