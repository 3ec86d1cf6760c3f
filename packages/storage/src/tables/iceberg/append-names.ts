// Records the names of appends in an Iceberg table. A run with `--append NAME` "takes" its name,
// and a later run with a taken name is skipped. Restoring an old snapshot must reset the taken
// names to those of that snapshot and its ancestors, so that an append which was undone can run
// again.
//
// Ancestors expire, but their names must stay taken. So the names, and the points where a restore
// has forked the history, are kept in properties of the table. Say the appends `a` and `b` create
// the snapshots ID1 and ID2, with the sequence numbers 1 and 2. Then 1 is restored, and then `c` is
// appended as 3:
//
//   lisping.append.a = ID1,1     taken
//   lisping.append.c = ID3,3
//   lisping.freed.ID2,2 = b      undone, but a restore of 2 would take it again
//   lisping.fork.2 = 1           the commit after 2 continues from 1, so 2 is no ancestor of 3
import type { AppendNames } from '../lake-table.ts';
import { SUMMARY } from './commit.ts';
import type { NewSnapshot } from './manifest-writer.ts';
import { lineageOf, type Metadata, type Snapshot } from './metadata.ts';

const TAKEN = 'lisping.append.';
const FREED = 'lisping.freed.';
const FORK = 'lisping.fork.';

/**
 * `origin` is the snapshot that has made the append, as `ID,SEQUENCE_NUMBER`, and then any
 * `,INPUT_DIGEST`.
 */
type Append = readonly [name: string, origin: string];

export function appendNamesOf(metadata: Metadata): AppendNames {
  return new Map(
    propertiesWith(metadata, TAKEN).map(([name, origin]) => {
      const [, , digest] = origin.split(',');
      return [name, digest ?? null];
    }),
  );
}

/** Returns the update that takes a name. */
export function takeAppendName(
  name: string,
  snapshot: NewSnapshot,
  inputDigest: string | undefined,
): object {
  return {
    action: 'set-properties',
    updates: { [TAKEN + name]: originOf(snapshot, inputDigest) },
  };
}

function originOf({ id, sequenceNumber }: NewSnapshot, inputDigest: unknown): string {
  return typeof inputDigest === 'string'
    ? `${id},${sequenceNumber},${inputDigest}`
    : `${id},${sequenceNumber}`;
}

/**
 * Returns whether a snapshot that was once current is still the current one, or one of its
 * ancestors.
 */
export function isAncestorOfCurrent(metadata: Metadata, id: bigint): boolean | 'unknown' {
  const hasId = (snapshot: Snapshot): boolean => snapshot['snapshot-id'] === id;
  const lineage = lineageOf(metadata, metadata.currentSnapshotId);
  if (lineage.some(hasId)) return true;
  const oldest = lineage.at(-1);
  const isWholeLineage = oldest === undefined || oldest['sequence-number'] <= 1n;
  if (isWholeLineage) return false;
  const snapshot = metadata.snapshots.find(hasId);
  if (snapshot !== undefined)
    return createAncestorTest(metadata, oldest)(Number(snapshot['sequence-number']));
  return propertiesWith(metadata, FORK).length === 0 ? true : 'unknown';
}

/** Returns the updates that give the table the names that it had at `target`. */
export function restoreAppendNames(metadata: Metadata, target: Snapshot): object[] {
  const taken = new Map(propertiesWith(metadata, TAKEN));
  const restored = appendsUpTo(metadata, target);
  const updates = new Map([
    [FORK + metadata.lastSequenceNumber, String(target['sequence-number'])],
  ]);
  for (const [name, origin] of taken)
    if (restored.get(name) !== origin) updates.set(FREED + origin, name);
  for (const [name, origin] of restored)
    if (taken.get(name) !== origin) updates.set(TAKEN + name, origin);
  const removals = [...taken.keys()]
    .filter((name) => !restored.has(name))
    .map((name) => TAKEN + name);
  const setting = { action: 'set-properties', updates };
  return removals.length === 0 ? [setting] : [setting, { action: 'remove-properties', removals }];
}

/**
 * Returns the origin of each append that `target` or an ancestor has made, by name. Ancestors that
 * still exist are found by their parent ids. Beyond the oldest of them, ancestry is inferred from
 * sequence numbers and forks.
 */
function appendsUpTo(metadata: Metadata, target: Snapshot): Map<string, string> {
  const lineage = lineageOf(metadata, target['snapshot-id']);
  const ids = new Set(lineage.map((snapshot) => String(snapshot['snapshot-id'])));
  const isOlderAncestor = createAncestorTest(metadata, lineage.at(-1) ?? target);
  const isInherited = ([, origin]: Append): boolean => {
    const [id = '', recorded = '0'] = origin.split(',');
    const snapshot = metadata.snapshots.find((each) => String(each['snapshot-id']) === id);
    return ids.has(id) || isOlderAncestor(Number(snapshot?.['sequence-number'] ?? recorded));
  };
  const freed = propertiesWith(metadata, FREED).map(([origin, name]): Append => [name, origin]);
  const appends = new Map([...freed, ...propertiesWith(metadata, TAKEN)].filter(isInherited));
  for (const { 'snapshot-id': id, 'sequence-number': sequenceNumber, summary } of lineage) {
    const name = summary.get(SUMMARY.appendName);
    if (typeof name === 'string')
      appends.set(name, originOf({ id, sequenceNumber }, summary.get(SUMMARY.inputDigest)));
  }
  return appends;
}

/**
 * Returns a test for the sequence numbers of a snapshot's ancestors: all lower ones, except those
 * that a fork skips.
 */
function createAncestorTest(
  metadata: Metadata,
  snapshot: Snapshot,
): (sequenceNumber: number) => boolean {
  const forks = propertiesWith(metadata, FORK)
    .map(([after, from]) => ({ after: Number(after), from: Number(from) }))
    .sort((a, b) => b.after - a.after);
  return (wanted) => {
    let ancestor = Number(snapshot['sequence-number']);
    for (const { after, from } of forks) if (wanted <= after && after < ancestor) ancestor = from;
    return wanted <= ancestor;
  };
}

/** Returns the properties whose keys have a prefix, without that prefix. */
function propertiesWith({ properties }: Metadata, prefix: string): [key: string, value: string][] {
  return [...properties]
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, value]) => [key.slice(prefix.length), value]);
}
