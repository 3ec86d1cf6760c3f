// How `run()` relates the progress of each pass to the whole run.
import { lines, read, run, tryRead, type RunProgress } from 'lisping';
import { expect, test } from 'vitest';

test('a sort advances through its sample, its maps and its reduces', async () => {
  const ends: RunProgress[] = [];
  const result = await run(
    read('words', lines()).sortBy((word) => word),
    {
      input: { lines: ['b', 'a', 'c'] },
      parts: 2,
      onProgress(progress) {
        if (progress.tasks.done === progress.tasks.total) ends.push(progress);
      },
    },
  );
  result[Symbol.dispose]();
  const described = ends.map(({ phase, fraction, isSampling, isLastPhase }) =>
    [phase, fraction.toFixed(2), isSampling && 'sample', isLastPhase && 'last']
      .filter(Boolean)
      .join(' '),
  );
  expect([...new Set(described)]).toEqual([
    'map 0.15 sample',
    'reduce 0.25 sample',
    'map 0.70',
    'reduce 1.00 last',
  ]);
});

test('a run reaches its end without the verdict on a maxRejected, which it skips', async () => {
  let last: RunProgress | undefined;
  const result = await run(tryRead('words', lines(), { maxRejected: 0 }).rows, {
    input: { lines: ['a'] },
    onProgress(progress) {
      last = progress;
    },
  });
  result[Symbol.dispose]();
  expect(last).toMatchObject({ pass: { index: 0 }, fraction: 1, isLastPhase: true });
});
