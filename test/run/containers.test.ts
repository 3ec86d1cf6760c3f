// The defaults in a container with little memory, on a machine with 16 cores and 64 GiB.
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { chooseRunSize } from '@lisping/runtime/host';
import { fromRows, job, run } from 'lisping';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { chooseReplicaSize } from '../../packages/cli/src/handlers/replica-size.ts';

beforeEach(() => {
  vi.spyOn(os, 'availableParallelism').mockReturnValue(16);
  vi.spyOn(os, 'totalmem').mockReturnValue(2 ** 36);
  syncBuiltinESMExports();
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const MIB = 2 ** 20;

function limitTo(mib: number): void {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(mib * MIB);
}

test.each([
  { limit: 0, buffers: 4096, workers: 16, slots: 16, heap: 1024 },
  { limit: 2 ** 44, buffers: 4096, workers: 16, slots: 16, heap: 1024 },
  { limit: 4096, buffers: 1024, workers: 4, slots: 3, heap: 1024 },
  { limit: 1024, buffers: 256, workers: 2, slots: 1, heap: 512 },
  { limit: 128, buffers: 64, workers: 1, slots: 1, heap: 256 },
])('the defaults if Node reports $limit MiB', ({ limit, buffers, workers, slots, heap }) => {
  limitTo(limit);
  expect(chooseRunSize({})).toEqual({ workers, bufferBytes: buffers * MIB });
  expect(chooseReplicaSize(1)).toEqual({ slots, taskMemoryMiB: heap });
});

test.each([
  [{ maxMemory: 256 }, 2, 256],
  [{ maxMemory: 1100 }, 4, 1100],
  [{ maxMemory: 8192 }, 16, 8192],
  [{ maxMemory: 256, workers: 8 }, 8, 256],
  [{ workers: 1 }, 1, 512],
  [{ workers: 32 }, 32, 8192],
  [{ workers: 1024 }, 64, 16_384],
])('%j gives %i workers and %i MiB', (given, workers, buffers) => {
  limitTo(0);
  expect(chooseRunSize(given)).toEqual({ workers, bufferBytes: buffers * MIB });
});

test('a container gets no more workers than fit into it', () => {
  limitTo(1024);
  expect(chooseRunSize({ workers: 64 }).workers).toBe(16);
});

test('local replicas share the memory', () => {
  limitTo(4096);
  expect(chooseReplicaSize(2).slots).toBe(1);
});

test('a task gets buffers that fit', async () => {
  limitTo(512);
  const budgets: unknown[] = [];
  const recording = job({
    source: ['a'],
    map(_record, _emit, context) {
      budgets.push(context.memoryBytes);
    },
  });
  (await run(recording))[Symbol.dispose]();
  expect(budgets).toEqual([128 * MIB]);
});

test('refuses a memory limit above that of the container', async () => {
  limitTo(512);
  await expect(run(fromRows([{ id: 7 }]), { maxMemory: 513 })).rejects.toThrow(
    "exceeds this container's 512 MiB",
  );
});
