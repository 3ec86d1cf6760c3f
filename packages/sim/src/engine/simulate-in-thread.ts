// Simulates job objects, which cannot be sent to a worker.
import type { CompiledProgram } from '@lisping/core';
import { interceptSideEffects, printSynchronously } from '@lisping/runtime/host';
import type { FileSystems } from '@lisping/storage/io';
import { fromJobObjects } from './prepare.ts';
import type { SimProgress, SimReply, SimRequest } from './messages.ts';
import { simulateEvaluated } from './simulate-evaluated.ts';

/** Runs on the calling thread. An exception in `onProgress` ends the simulation. */
export async function simulateInThread(
  compiled: CompiledProgram,
  request: SimRequest,
  fileSystems: FileSystems,
  onProgress: (progress: SimProgress) => void,
): Promise<SimReply> {
  const patches = [printSynchronously(), interceptSideEffects()];
  try {
    return await simulateEvaluated(request, fromJobObjects(request, compiled), {
      fileSystems,
      ports: [],
      progress: (event) =>
        event.kind === 'start-helper' || event.kind === 'verdict' ? undefined : onProgress(event),
      // The thread's uncaught errors and its exit belong to the calling program.
      settled: async () => undefined,
      onExit: () => undefined,
    });
  } finally {
    for (const release of patches.toReversed()) release();
  }
}
