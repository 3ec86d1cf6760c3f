// Spreads the schedules of a simulation over helper threads (`simulator/run/run-schedules.ts`). The
// simulation worker never waits for a helper: it runs later schedules meanwhile, and eventually the
// missing one. A helper that is slow or dies therefore costs only time.
import { receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { type SchedulePool, type ScheduleSummary, type SimulationOptions } from '@lisping/sim';
import { Claims } from './claims.ts';

/** Each helper needs this much remaining work to pay for its start and JIT warm-up. */
const WORK_PER_HELPER_MS = 1_000;
/** The remaining work is estimated only after this long, since the first schedules run cold. */
const ESTIMATE_AFTER_MS = 150;
/** How many schedules per thread may be claimed beyond the earliest unfinished one. */
const WINDOW_PER_THREAD = 64;

/** One pass for a helper to work on. */
export interface HelperTask {
  /** The index of the pass in its program. */
  readonly pass: number;
  /** Matches replies to this task. `pass` cannot, since a loop runs the same pass several times. */
  readonly id: number;
  readonly claims: Int32Array;
  /** Whether the swarm generates the faults and knobs. */
  readonly isSwarm: boolean;
  /** The pass's options without the job and without functions, which cannot cross threads. */
  readonly options: Omit<SimulationOptions, 'job'>;
  readonly jobHash: string | null;
}

export interface HelperReply {
  readonly id: number;
  readonly schedule: number;
  readonly summary: ScheduleSummary | null;
}

/** Runs one pass with a pool. */
export type WithPool = <Result>(
  pass: number,
  options: SimulationOptions,
  simulate: (pool?: SchedulePool) => Result,
) => Result;

export const withoutPool: WithPool = (_pass, _options, simulate) => simulate();

interface Helpers {
  /** One port for each helper that may be started. */
  readonly ports: readonly MessagePort[];
  /** Starts the helper with this index, unless it is already running. */
  readonly start: (helper: number) => void;
  readonly jobHash: string | null;
  /** True if the swarm generates the faults. */
  readonly isSwarm: boolean;
}

/**
 * Returns a function that runs a pass, and enlists as many helpers as its remaining work pays for.
 */
export function poolOf({ ports, start, jobHash, isSwarm }: Helpers): WithPool {
  if (ports.length === 0) return withoutPool;
  let count = 0;
  return (pass, options, simulate) => {
    // A function cannot be sent to a thread, and the only generator of faults that a helper has
    // itself is the swarm.
    if (typeof options.faults === 'function' && !isSwarm)
      return withoutPool(pass, options, simulate);
    const id = count++;
    const claims = Claims.create(options.schedules);
    const remainingMs = estimator(options.schedules);
    const summaries = new Map<number, ScheduleSummary | null>();
    const enlisted: MessagePort[] = [];

    const enlist = (schedule: number, makespan: number): void => {
      // This thread takes a share of the remaining schedules too.
      const wanted = Math.min(
        Math.floor(remainingMs(schedule) / WORK_PER_HELPER_MS),
        options.schedules - schedule - 1,
      );
      for (const port of ports.slice(enlisted.length, wanted)) {
        port.postMessage({
          pass,
          id,
          jobHash,
          claims: claims.shared,
          isSwarm,
          options: { ...cloneable(options), makespan },
        } satisfies HelperTask);
        start(enlisted.push(port) - 1);
      }
    };

    const pool: SchedulePool = (schedule, { makespan, runAhead }) => {
      claims.release(schedule + WINDOW_PER_THREAD * (enlisted.length + 1));
      enlist(schedule, makespan);
      for (;;) {
        for (const reply of enlisted.flatMap(receiveAll)) {
          if (reply.id === id && reply.schedule >= schedule)
            summaries.set(reply.schedule, reply.summary);
        }
        const summary = summaries.get(schedule) ?? null;
        if (summaries.delete(schedule)) return summary;
        const claimed = claims.tryClaim();
        if (claimed === null || claimed === schedule) return null;
        summaries.set(claimed, runAhead(claimed));
      }
    };

    try {
      return simulate(pool);
    } finally {
      claims.close();
    }
  };
}

/**
 * Returns a function that estimates the remaining milliseconds when a schedule starts. It ignores
 * schedule 0, which is slow because it fills the cache of task results.
 */
function estimator(schedules: number): (schedule: number) => number {
  let began = 0;
  return (schedule) => {
    if (schedule <= 1) began = performance.now();
    const elapsed = performance.now() - began;
    if (schedule <= 1 || elapsed < ESTIMATE_AFTER_MS) return 0;
    return (elapsed / (schedule - 1)) * (schedules - schedule);
  };
}

function cloneable(options: SimulationOptions): HelperTask['options'] {
  const entries = Object.entries(options).filter(
    ([name, value]) => name !== 'job' && typeof value !== 'function',
  );
  return Object.fromEntries(entries) as HelperTask['options']; // the helper restores the rest
}

function receiveAll(port: MessagePort): HelperReply[] {
  const replies: HelperReply[] = [];
  for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
    replies.push(next.message as HelperReply); // only helper.ts writes to this port
  return replies;
}
