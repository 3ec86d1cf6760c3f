// Records the trace of a small simulated run in memory.
import {
  referenceWorkload,
  simulate,
  type SimulationOptions,
  type SimulationResult,
  type TraceEvent,
} from '@lisping/sim';

const SPLIT_BYTES = 100;
const { job, inputs } = referenceWorkload();

export interface Traced {
  readonly events: readonly TraceEvent[];
  readonly result: SimulationResult;
}

/**
 * Runs the start of the reference workload in `maps` small maps and 4 reduces, by default on eight
 * replicas with two slots each. A task's simulated time hardly depends on its size.
 */
export function tracedRun(options: Partial<SimulationOptions>, maps = 60): Traced {
  const events: TraceEvent[] = [];
  const result = simulate({
    job,
    inputs: inputs.map(({ path, bytes }) => ({
      path,
      bytes: bytes.subarray(0, maps * SPLIT_BYTES),
    })),
    splitBytes: SPLIT_BYTES,
    reduces: 4,
    jobName: 'word-count',
    replicas: 8,
    slots: 2,
    failRate: 0,
    seed: 'traced',
    schedules: 1,
    keepGoing: false,
    faults: null,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    trace: (event) => events.push(event),
    ...options,
  });
  return { events, result };
}
