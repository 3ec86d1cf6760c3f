// How the simulator reports bugs that are patched into a copy of the protocol.
import { buildMutant, findKill, mutantNamed } from '@lisping/test-support/mutation';
import { expect, test } from 'vitest';
import { clusterOptions } from '../support/run-schedule.ts';

// A replica that misreports a failure still gets the right output, so only S12 detects it.
test.each([
  {
    anchor: "batch, 'corrupt', corrupt,",
    replacement: "batch, 'missing', corrupt,",
    detail: 'as missing, but none of its fetches had that result',
  },
  {
    anchor: "reason: 'disk-full'",
    replacement: "reason: 'store-full'",
    detail: 'reported store-full, but its host returned no such result',
  },
])('a false report is detected: $replacement', async ({ detail, ...edit }) => {
  const edits = [{ file: 'core/src/protocol/replica/attempts.ts', ...edit }];
  const kill = await findKill({ edits }, { schedules: 200 });
  expect(kill?.failedChecks).toMatchObject([
    { name: 'reported-failures-happened', detail: expect.stringContaining(detail) },
  ]);
});

test('a job that keeps moving its maps and reduces is reported within minutes', async () => {
  const file = 'core/src/protocol/primary/shuffle-stall.ts';
  const neverFails = [
    { file, anchor: '!mayRestart(task.job.restarts, task)', replacement: 'false' },
  ];
  const mutated = await buildMutant({ edits: neverFails });
  const { verdict, checks, simulatedMicroseconds } = mutated.simulate({
    ...clusterOptions('default'),
    knobs: { permanentPartition: 1_000 },
  });
  expect(verdict).toBe('no-convergence');
  expect(checks.filter(({ ok }) => !ok)).toMatchObject([
    { name: 'finished-in-time', detail: expect.stringContaining('after its last progress') },
  ]);
  expect(simulatedMicroseconds).toBeLessThan(600_000_000);
});

test('the timeline shows both commits of a task, then the violation', async () => {
  const kill = await findKill(mutantNamed('map-committed-twice'), { schedules: 2000 });
  const timeline = kill?.failing.timeline ?? [];
  const violation = timeline.at(-1);
  expect(violation?.isViolation).toBe(true);
  const task = /((?:map|reduce)-\d+) attempt \d+/.exec(violation?.text ?? '')?.[1];
  // Commits of one journal write share a line.
  const events = timeline.flatMap(({ text }) => text.split(', '));
  const commits = events.filter((text) => text.startsWith(`commits ${task} attempt`));
  expect(commits.length).toBeGreaterThan(1);
});
