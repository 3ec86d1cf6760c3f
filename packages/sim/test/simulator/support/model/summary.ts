/** Summarizes a model run: job counts, slot utilization and latency percentiles. */
import { jobId, type Microseconds } from '@lisping/core/protocol';
import type { ScheduleOutcome } from '../../../../src/simulator/cluster/cluster.ts';
import type { ModelWorkload } from './model.ts';

/** Statistics of one schedule. Times are in simulated microseconds. */
export interface ModelSummary {
  readonly workload: string;
  readonly jobs: {
    readonly total: number;
    readonly succeeded: number;
    readonly failed: number;
    readonly cancelled: number;
  };
  readonly tasks: { readonly maps: number; readonly reduces: number };
  /** The time from the first submission to the completion of the last job. */
  readonly makespan: Microseconds;
  /**
   * The share of slot time within the makespan, from 0 to 1, spent on tasks that ran to completion.
   */
  readonly slotUtilization: number;
  /** The time from submission until the client reports success, over the successful jobs. */
  readonly latency: {
    readonly p50: Microseconds;
    readonly p90: Microseconds;
    readonly p99: Microseconds;
    readonly max: Microseconds;
  };
}

export function summarizeModel(
  workload: ModelWorkload,
  outcome: ScheduleOutcome,
  slots: number,
  clientStart: Microseconds,
): ModelSummary {
  const count = { succeeded: 0, failed: 0, cancelled: 0 };
  const latencies: Microseconds[] = [];
  let first = Number.POSITIVE_INFINITY;
  let last = 0;
  let maps = 0;
  let reduces = 0;
  for (const job of workload.jobs) {
    maps += job.maps.count;
    reduces += job.reduces.count;
    const submitted = clientStart + job.after;
    first = Math.min(first, submitted);
    const end = outcome.completions.get(jobId(job.id));
    if (end === undefined) continue;
    last = Math.max(last, end.at);
    count[end.result.status]++;
    if (end.result.status === 'succeeded') latencies.push(end.at - submitted);
  }
  const makespan = Math.max(0, last - first);
  latencies.sort((a, b) => a - b);
  return {
    workload: workload.name,
    jobs: { total: workload.jobs.length, ...count },
    tasks: { maps, reduces },
    makespan,
    slotUtilization: makespan === 0 ? 0 : outcome.stats.computeTime / (slots * makespan),
    latency: {
      p50: percentile(latencies, 50),
      p90: percentile(latencies, 90),
      p99: percentile(latencies, 99),
      max: latencies.at(-1) ?? 0,
    },
  };
}

/** Returns a percentile by the nearest-rank method, or 0 for an empty list. */
function percentile(sorted: readonly number[], percent: number): number {
  return sorted[Math.max(0, Math.ceil((sorted.length * percent) / 100) - 1)] ?? 0;
}
