import { compileJobs, job, type FoldDefinition } from '@lisping/core';
import { THREAD_HEAP } from '@lisping/runtime/host';
import { localFile } from '@lisping/storage/io';
import { useDirectory } from '@lisping/test-support/directory';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runMapAttempt } from './attempts.ts';

const directory = useDirectory();

test.each([true, false])('a map watches the heap unless it is repeatable: %s', (isRepeatable) => {
  const usedBytes = vi.spyOn(THREAD_HEAP, 'usedBytes');
  onTestFinished(() => usedBytes.mockRestore());
  const combine: FoldDefinition<number, number> = {
    start: () => 0,
    add: (total, n) => total + n,
    merge: (left, right) => left + right,
  };
  const counting = job({
    source: () => ['a'],
    map: (word, emit) => emit(word, 1),
    combine,
    reduce() {},
  });
  const settings = {
    index: 0,
    maps: 1,
    reduces: 1,
    parameters: {},
    files: {},
    memoryBytes: 2 ** 20,
    directory,
    displayPath: 'out',
    capturesResults: false,
    isRepeatable,
  };
  const listeners = { onRead() {}, onAttempt() {}, onLate() {} };
  runMapAttempt(
    {
      job: compileJobs(counting).passes[0]!,
      settings,
      task: 0,
      number: 0,
      sink: undefined,
      ...listeners,
    },
    {
      slices: [{ file: localFile(directory, 'in'), range: { start: 0, length: 0 } }],
      open: () => expect.unreachable(),
      currentRecord: undefined,
    },
  );
  expect(usedBytes.mock.calls.length === 0).toBe(isRepeatable);
});
