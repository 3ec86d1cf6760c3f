// Runs replicas inside the primary's process, for a cluster on one machine. They cannot outlive it.
// Their tasks still run in processes of their own.
import { join } from 'node:path';
import { startReplica, type ReplicaDaemonOptions } from '../replica/replica.ts';
import { formatEndpoint, parseEndpoint, reachableEndpoint } from '../transport/address.ts';
import type { Daemon } from '../transport/daemon.ts';

/** The folder of the primary's data directory that holds those of its local replicas. */
export const LOCAL_REPLICAS = 'replicas';

/**
 * Adds `count` replicas to a running primary. `options.dataDir` is the primary's. The result stops
 * the replicas first, so that they can report their last attempts, and fails if any node does.
 */
export function addLocalReplicas(
  primary: Daemon,
  count: number,
  options: Omit<ReplicaDaemonOptions, 'join' | 'listen'>,
): Daemon {
  // Replicas on other machines may join, and must be able to fetch from these.
  const endpoint = reachableEndpoint(primary.address);
  const listen = formatEndpoint({ ...parseEndpoint(endpoint), port: 0 });
  const starting = Array.from({ length: count }, (_, index) =>
    startReplica({
      ...options,
      join: endpoint,
      listen,
      dataDir: join(options.dataDir, LOCAL_REPLICAS, String(index)),
      log: options.log.child({ localReplica: index }),
      isLocal: true,
    }),
  );
  const ended = starting.map(async (replica) => await (await replica).stopped);
  const { promise: stopping, resolve: stop } = Promise.withResolvers<void>();
  const shutDown = async (): Promise<void> => {
    await Promise.allSettled(starting.map(async (replica) => (await replica).stop()));
    await Promise.allSettled(ended);
    primary.stop();
    await primary.stopped;
    await Promise.all(ended);
  };
  const stopped = Promise.race([stopping, primary.stopped, ...ended]).then(shutDown, shutDown);
  return { address: primary.address, stopped, stop: () => stop() };
}
