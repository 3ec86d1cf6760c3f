/** Groups journaled process deaths by input record, to recognize a record that kills its task. */
import type { Epoch, NodeId } from '@lisping/core/protocol';
import type { CommittedLog } from './committed-log.ts';

/** A record is at fault once it has killed a process on this many replicas. */
export const POISON_RECORD_REPLICAS = 3;

export interface Death {
  readonly replica: NodeId;
  /** The epoch that journaled the death. */
  readonly epoch: Epoch;
}

/** Returns the process deaths among `failures`, with one list per task and record. */
export function deathsByRecord(failures: CommittedLog['failures']): readonly (readonly Death[])[] {
  const deaths = new Map<string, Death[]>();
  for (const { entry, epoch } of failures) {
    if (entry.kind !== 'process-lost') continue;
    const { attempt, record, replica } = entry;
    const where = `${attempt.kind} ${attempt.task} ${record}`;
    deaths.getOrInsert(where, []).push({ replica, epoch });
  }
  return [...deaths.values()];
}

export function countReplicas(deaths: readonly Death[]): number {
  return new Set(deaths.map(({ replica }) => replica)).size;
}
