/**
 * Decides which end of a broken link is at fault: the replica that reads, or the source.
 *
 * The evidence is which replicas have recently failed to reach which others. It belongs to replicas
 * and not to attempts, since a faulty reader gets one attempt after another. The reader is at fault
 * if the share of sources that it cannot reach exceeds the share of readers that cannot reach this
 * source. For example, a reader fails with 8 of 19 sources, and only 2 of 16 readers fail with the
 * source in question. The reader is then at fault, although another replica confirms its report.
 * So is a reader that cannot reach half of the cluster.
 *
 * A link may have healed since it failed. A new attempt tries every source again, so the reader is
 * at fault only if the reporting attempt confirms several of its broken links.
 *
 * We compare shares because counts would be biased: one reader tries every source, and few replicas
 * read. If a cluster is split into two nearly equal groups, the shares are too close to tell which
 * group is larger. A job may then fail with `LISPING_E_SHUFFLE_STALLED`, although the larger group
 * could finish it.
 */
import type { Microseconds, NodeId } from '../ids.ts';
import type { LiveAttempt, PrimaryState, ReplicaRecord } from './state.ts';

/**
 * The share of readers is computed as if this many more had reached the source. Otherwise a job's
 * only reduce would always be all of the readers, and never be at fault.
 */
const ASSUMED_READERS = 2;

/** What is known about the two ends of a broken link. */
export interface LinkEvidence {
  /** The members that the reader cannot reach. */
  readonly unreachable: readonly NodeId[];
  /** The members that cannot reach the source, including the reader. */
  readonly witnesses: readonly NodeId[];
  readonly isReaderAtFault: boolean;
}

export function recordBrokenLink(
  now: Microseconds,
  reader: ReplicaRecord,
  source: ReplicaRecord,
): void {
  reader.unreachable ??= new Map();
  reader.unreachable.set(source.id, now);
}

/**
 * Returns true if the reader has failed to reach the source within the last shuffle timeout. An
 * older failure may be from a fault that has ended.
 */
export function isLinkBroken(
  { timing }: PrimaryState,
  now: Microseconds,
  reader: ReplicaRecord,
  source: ReplicaRecord,
): boolean {
  return now - (reader.unreachable?.get(source.id) ?? -Infinity) < timing.shuffleTimeout;
}

/** Weighs the broken links of the reporting attempt's replica against those of the source. */
export function weighEvidence(
  state: PrimaryState,
  now: Microseconds,
  { replica: reader, startedAt }: LiveAttempt,
  source: ReplicaRecord,
): LinkEvidence {
  const { failedSourcesPerReporter } = state.timing;
  const isBroken = (from: ReplicaRecord, to: ReplicaRecord): boolean =>
    isLinkBroken(state, now, from, to);
  const members = [...state.replicas.values()].filter(({ status }) => status === 'member');
  const unreachable = members.filter((other) => isBroken(reader, other));
  const witnesses = members.filter((other) => isBroken(other, source));
  const sources = members.filter(
    (other) => other !== reader && (other.outputs.length > 0 || isBroken(reader, other)),
  );
  const readers = members.filter(
    (other) => other !== source && (runsReduce(other) || isBroken(other, source)),
  );
  const failsWithLargerShare =
    unreachable.length / sources.length > witnesses.length / (readers.length + ASSUMED_READERS);
  // A reader outside the majority must not have the majority's outputs dropped. If there is no
  // majority, each group would otherwise keep running the maps of the others again.
  const isOutsideMajority = 2 * unreachable.length >= members.length;
  // The attempt cannot try a replica whose outputs have moved, so that link stays as evidence.
  const confirmed = unreachable.filter(
    ({ id, outputs }) => outputs.length === 0 || (reader.unreachable?.get(id) ?? 0) >= startedAt,
  );
  const failsWithSeveral = confirmed.length >= failedSourcesPerReporter;
  // Between two replicas, there is no other evidence. Their map outputs could move back and forth
  // forever, so the one that has more of them gets the work.
  const hasFewerOutputsThanOnlyPeer =
    members.length === 2 && countOutputs(reader) < countOutputs(source);
  return {
    unreachable: unreachable.map(({ id }) => id),
    witnesses: witnesses.map(({ id }) => id),
    isReaderAtFault:
      (failsWithSeveral && (failsWithLargerShare || isOutsideMajority)) ||
      hasFewerOutputsThanOnlyPeer,
  };
}

function runsReduce({ live }: ReplicaRecord): boolean {
  return live.some(({ task }) => task.kind === 'reduce');
}

function countOutputs({ outputs }: ReplicaRecord): number {
  return outputs.reduce((sum, { attempts }) => sum + attempts.length, 0);
}
