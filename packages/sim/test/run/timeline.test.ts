// The timeline of a real invariant violation, produced by a mutant of the protocol.
import { expect, test } from 'vitest';
import { findKill, mutantNamed } from '@lisping/test-support/mutation';

test('shows both commits of a task, then the violation', { tags: 'long' }, async () => {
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
