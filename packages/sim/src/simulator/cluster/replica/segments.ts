/** Verifies the segments that a simulated reduce fetches, and finds those that it consumes. */
import { mixKey } from '@lisping/runtime/host/instruments';
import type {
  EffectResult,
  Fetch,
  FetchStatus,
  MapOutputLocation,
  RunReduce,
} from '@lisping/core/protocol';
import { attemptKey } from '../keys.ts';
import type { StoredMapOutput } from './disk.ts';
import type { ClusterOperation } from '../protocol.ts';

/** Verifies one fetched segment against the checksum in its location. */
export function verifySegment(
  location: MapOutputLocation | undefined,
  output: StoredMapOutput | null,
  partition: number,
): FetchStatus {
  if (location === undefined || output === null || partition >= output.checksums.length) {
    return 'missing';
  }
  if (output.corruptPartitions?.has(partition) === true) return 'corrupt';
  return output.checksums[partition] === location.checksum ? 'ok' : 'corrupt';
}

/** Returns true if the source has an intact copy of any segment that a fetch asks for. */
export function hasIntactSegment(
  { locations, partition }: Fetch,
  found: readonly (StoredMapOutput | null)[],
): boolean {
  return found.some((output, i) => verifySegment(locations[i], output, partition) === 'ok');
}

type Fetched = Extract<EffectResult, { kind: 'fetched' }>;

/** Shared, immutable results of fully successful fetches, indexed by the number of segments. */
const ALL_FETCHED: Fetched[] = [];

export function allFetched(count: number): Fetched {
  return (ALL_FETCHED[count] ??= {
    kind: 'fetched',
    statuses: new Array<FetchStatus>(count).fill('ok'),
  });
}

/** Looks up a reduce's sources in its directory. `consumed` has a null for each missing one. */
export function consumedOutputs(
  { workspace }: ClusterOperation,
  { attempt, sources }: RunReduce,
): { outputs: StoredMapOutput[]; consumed: (StoredMapOutput | null)[] } {
  const consumed = sources.map((source) => {
    const output = workspace?.find(source.attempt) ?? null;
    return output !== null && attempt.task < output.checksums.length ? output : null;
  });
  return { outputs: consumed.filter((output) => output !== null), consumed };
}

export function fetchKey({ attempt, from, locations }: Fetch): number {
  let key = mixKey(attemptKey(attempt), from);
  for (const { map, version } of locations) key = mixKey(key, map * 64 + version);
  return key;
}
