// Finds out whether a cluster has a single node, which a job's tasks must then share with its
// application master.
import type { Configuration } from '@lisping/storage/hdfs';
import { nullOnLispingError } from '@lisping/storage/io';
import * as v from 'valibot';
import type { ResourceManager } from './resource-manager.ts';
import { parseResponse } from './rest.ts';

/** The only active node of a cluster. */
export interface SingleNode {
  /** The memory that the node has for containers. */
  readonly memoryMb: number;
  /** The size of the scheduler's smallest container. */
  readonly minimumMb: number;
  /** The scheduler rounds a request up to a multiple of this size. */
  readonly incrementMb: number;
  /** The size of the scheduler's largest container, or Infinity if it is unknown. */
  readonly maximumMb: number;
  /** False if the rounding is only assumed, or if YARN knows of other nodes, which may return. */
  readonly isCertain: boolean;
}

const DEFAULT_ALLOCATION_MB = 1024;

/**
 * Returns null unless the ResourceManager reports exactly one active node. `remote` is its
 * configuration, or null if that is not accessible.
 */
export async function findSingleNode(
  resourceManager: Pick<ResourceManager, 'request'>,
  remote: Configuration | null,
): Promise<SingleNode | null> {
  // A job can run without these figures.
  const asking = resourceManager.request({ path: '/ws/v1/cluster/metrics' });
  const response = await nullOnLispingError(asking);
  const metrics = response && parseResponse(METRICS, response)?.clusterMetrics;
  if (metrics?.activeNodes !== 1 || metrics.totalMB <= 0) return null;
  const { activeNodes: _, totalMB, ...otherNodes } = metrics;
  const read = (...names: string[]): number =>
    names.map((name) => Number(remote?.get(name))).find((sizeMb) => sizeMb > 0) ??
    DEFAULT_ALLOCATION_MB;
  const minimumMb = read('yarn.scheduler.minimum-allocation-mb');
  const isFair = remote?.get('yarn.resourcemanager.scheduler.class')?.includes('FairScheduler');
  return {
    memoryMb: totalMB,
    minimumMb,
    incrementMb: isFair === true ? read(...FAIR_INCREMENT) : minimumMb,
    maximumMb: Number(remote?.get('yarn.scheduler.maximum-allocation-mb')) || Infinity,
    isCertain: remote !== null && Object.values(otherNodes).every((count) => count === 0),
  };
}

/**
 * Returns the size of the container that YARN grants for a request. The rounding stops at the
 * maximum: with steps of 1,024 MB and a maximum of 1,536 MB, a request of 1,226 MB gets 1,536 MB. A
 * request above the maximum, which YARN rejects, keeps its size.
 */
export function roundRequest(node: SingleNode, requestMb: number): number {
  const { minimumMb, incrementMb, maximumMb } = node;
  const roundedMb = Math.ceil(Math.max(requestMb, minimumMb) / incrementMb) * incrementMb;
  return Math.max(requestMb, Math.min(roundedMb, maximumMb));
}

/** Returns the largest request that fits beside an application master, or 0 if none does. */
export function roomBesideMaster(node: SingleNode, masterMb: number): number {
  const freeMb = node.memoryMb - roundRequest(node, masterMb);
  const roomMb = Math.floor(freeMb / node.incrementMb) * node.incrementMb;
  // If the largest container fits, so does every request that YARN accepts.
  if (freeMb >= node.maximumMb) return Math.max(roomMb, node.maximumMb);
  return roomMb >= node.minimumMb ? roomMb : 0;
}

const FAIR_INCREMENT = [
  'yarn.resource-types.memory-mb.increment-allocation',
  'yarn.scheduler.increment-allocation-mb',
];

const COUNT = v.optional(v.number(), 0);
const METRICS = v.object({
  clusterMetrics: v.object({
    activeNodes: v.number(),
    totalMB: v.number(),
    unhealthyNodes: COUNT,
    lostNodes: COUNT,
    rebootedNodes: COUNT,
    shutdownNodes: COUNT,
    decommissioningNodes: COUNT,
    decommissionedNodes: COUNT,
  }),
});
