/**
 * Finds the work that remains in a running cluster, and applies the bounds of `deadline.ts` to it.
 */
import type { AttemptId, Microseconds } from '@lisping/core/protocol';
import { replicaNode } from './nodes.ts';
import {
  convergenceBound,
  extraTransferBound,
  fetchRoundTripTime,
  locationLogReadTime,
  makespanBound,
  maxLatency,
  partitionedBound,
  type RemainingWork,
} from './deadline.ts';
import { longestDuration, type HostContext } from './context.ts';
import { deadlineFactor, type Minority } from './liveness-mode.ts';
import type { OutputLosses } from './output-losses.ts';
import type { ReplicaHost } from './replica/host.ts';
import type { StoreHost } from './store/host.ts';
import { isPartitioned } from './config.ts';

interface ClusterParts {
  readonly hosts: readonly ReplicaHost[];
  /** The slots of each replica. */
  readonly slots: number;
  readonly store: StoreHost['store'];
  readonly losses: OutputLosses;
  readonly minority: Minority;
}

export class WorkEstimator {
  private readonly context: HostContext;
  private readonly cluster: ClusterParts;

  constructor(context: HostContext, cluster: ClusterParts) {
    this.context = context;
    this.cluster = cluster;
  }

  /** The time allowed for the jobs (L1), if the cluster heals now. */
  timeAllowed(): Microseconds {
    const { config, timing } = this.context;
    const usual = convergenceBound(timing, config, this.remainingMakespan());
    const bound = usual * deadlineFactor(this.cluster.minority);
    return isPartitioned(config) ? partitionedBound(timing, config, bound, this.mostMaps()) : bound;
  }

  /** An upper bound on the time that the remaining work takes without further faults. */
  private remainingMakespan(): Microseconds {
    const { makespan, tasks = [], slots } = this.workWithout((output) => this.mayRunAgain(output));
    if (makespan !== undefined) return makespan;
    const { config, timing } = this.context;
    const { map, reduce } = config;
    const maps = this.mostMaps();
    const size = { maps, replicas: this.cluster.hosts.length };
    const roundTrips = fetchRoundTripTime(size, timing, maxLatency(config));
    const transfers = {
      map: extraTransferBound(config, 0),
      // `partitionedBound` adds the transfers of one reduce, since each reduce makes progress.
      reduce: roundTrips + (isPartitioned(config) ? 0 : extraTransferBound(config, maps)),
    };
    const durations = (kind: 'map' | 'reduce'): Microseconds[] =>
      tasks
        .filter(({ attempt }) => attempt.kind === kind)
        .map(
          ({ attempt, bytes }) =>
            longestDuration(this.context, kind === 'map' ? map : reduce, bytes, attempt) +
            transfers[kind],
        );
    const reduces = durations('reduce');
    return (
      makespanBound(durations('map'), reduces, slots) +
      locationLogReadTime(reduces.length === 0 ? 0 : maps, timing, config)
    );
  }

  /** The number of maps of the largest job. */
  private mostMaps(): number {
    const { work } = this.context;
    return Math.max(...work.jobs.map(({ spec }) => work.plan(spec).splits.length));
  }

  /** The tasks whose results do not exist at this moment. */
  remainingWork(): RemainingWork {
    return this.workWithout(() => false);
  }

  /** Whether the map of this output may have to run again, although the output is intact. */
  private mayRunAgain(output: AttemptId): boolean {
    // Under a permanent partition, every map may have to run again on another replica.
    return isPartitioned(this.context.config) || this.cluster.losses.isInDoubt(output);
  }

  /** The work that remains if some of the intact map outputs count as lost. */
  private workWithout(isLost: (output: AttemptId) => boolean): RemainingWork {
    const { world, work } = this.context;
    const { hosts, minority, store, slots } = this.cluster;
    const up = hosts.filter((_host, index) => {
      const process = world.process(replicaNode(index));
      return process.up && !minority.replicas.has(process.name);
    });
    return work.remaining({
      held: ({ job }) => {
        const intact = up.flatMap(({ disk }) => disk.intactOutputs(job));
        return new Set(intact.filter((output) => !isLost(output)).map(({ task }) => task));
      },
      store,
      slots: up.length * slots,
      now: world.now,
    });
  }
}
