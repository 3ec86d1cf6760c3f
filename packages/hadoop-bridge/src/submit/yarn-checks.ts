// The preflight checks of what a job requests from YARN.
import { LispingError } from '@lisping/core';
import type { Configuration } from '@lisping/storage/hdfs';
import { findQueue, type Queue } from '../yarn/resource-manager.ts';
import { readSize, sizeProperty } from './container-sizes.ts';

/**
 * Checks that the queue exists and is running. Does nothing if the scheduler does not list its
 * queues. `wanted` is the queue of `--queue`, and `configured` that of the configuration.
 *
 * @throws LISPING_E_YARN if the queue does not exist or is stopped.
 */
export function checkQueue(
  wanted: string | null,
  queues: readonly Queue[] | null,
  configured: string | null = null,
): void {
  if (queues === null || queues.length === 0) return;
  const name = wanted ?? configured ?? 'default';
  const queue = findQueue(queues, name);
  const others = queues.filter(({ isRunning }) => isRunning).map((each) => each.name);
  const hint = `Choose one with --queue: ${others.join(', ')}.`;
  if (queue === undefined) {
    // The cluster may have placement rules that choose or create the queue.
    if (wanted === null) return;
    throw new LispingError('LISPING_E_YARN', `Unknown queue "${name}"`, { hint });
  }
  if (queue.isRunning) return;
  throw new LispingError('LISPING_E_YARN', `Queue "${name}" is stopped`, { hint });
}

/**
 * Checks that each task fits in a container. Otherwise, the application master would fail the job
 * half a minute after the submission.
 *
 * @throws LISPING_E_YARN if a task requests more than the maximum container size.
 */
export function checkMemory(configuration: Configuration, memoryMax: number): void {
  for (const side of ['map', 'reduce'] as const) {
    const requested = readSize(configuration, side) ?? 0;
    if (requested <= memoryMax) continue;
    throw new LispingError(
      'LISPING_E_YARN',
      `A ${side} task requests ${requested} MB, but the maximum container size is ${memoryMax} MB`,
      { hint: `Request less: --property ${sizeProperty(configuration, side)}=${memoryMax}.` },
    );
  }
}
