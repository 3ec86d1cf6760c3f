// Records the names of appends in an Iceberg table, and restores them with a snapshot.
//
// A snapshot expires, but its name must stay taken, so each name is a property of the table:
//
//   lisping.append.NAME = SNAPSHOT_ID,SEQUENCE_NUMBER
//
// A restore must find out which names an old snapshot had. Its ancestors have their names in their summaries. For those
// that have expired, the sequence number in the property tells whether the append came before the snapshot.
import * as v from 'valibot';
import { mapOf, parseJsonAs, stringifyExactJson } from '../metadata/json.ts';
import { SUMMARY } from './commit.ts';
import type { NewSnapshot } from './manifest-writer.ts';
import { lineageOf, type Metadata, type Snapshot } from './metadata.ts';

const TAKEN = 'lisping.append.';
/** With the id of a snapshot that a restore has left: the freed properties as JSON, for a restore back to it. */
const FREED = 'lisping.freed.';

type Property = readonly [key: string, value: string];

export function hasAppend({ properties }: Metadata, name: string): boolean {
  return properties.has(TAKEN + name);
}

/** Returns the update that takes a name. */
export function takeAppendName(name: string, snapshot: NewSnapshot): object {
  return { action: 'set-properties', updates: new Map([propertyOf(name, snapshot)]) };
}

function propertyOf(name: string, { id, sequenceNumber }: NewSnapshot): Property {
  return [TAKEN + name, `${id},${sequenceNumber}`];
}

/** Returns the updates that give the table the names that it had at `target`. */
export function restoreAppendNames(metadata: Metadata, target: Snapshot): object[] {
  const taken = [...metadata.properties].filter(([key]) => key.startsWith(TAKEN));
  const restored = namesAt(metadata, target, taken);
  const freed = new Map(taken.filter(([key, value]) => restored.get(key) !== value));
  const removals = [...freed.keys()].filter((key) => !restored.has(key));
  const updates = new Map(
    [...restored].filter(([key, value]) => metadata.properties.get(key) !== value),
  );
  if (freed.size > 0) updates.set(FREED + metadata.currentSnapshotId, stringifyExactJson(freed));
  return [
    ...(removals.length > 0 ? [{ action: 'remove-properties', removals }] : []),
    ...(updates.size > 0 ? [{ action: 'set-properties', updates }] : []),
  ];
}

function namesAt(
  metadata: Metadata,
  target: Snapshot,
  taken: readonly Property[],
): Map<string, string> {
  const lineage = lineageOf(metadata, target['snapshot-id']);
  const oldest = lineage.at(-1) ?? target;
  const ids = new Set(lineage.map((snapshot) => String(snapshot['snapshot-id'])));
  const precedesTarget = ([, value]: Property): boolean => {
    const [id = '', recorded = '0'] = value.split(',');
    const snapshot = metadata.snapshots.find((each) => String(each['snapshot-id']) === id);
    return (
      ids.has(id) || (snapshot?.['sequence-number'] ?? Number(recorded)) < oldest['sequence-number']
    );
  };
  const names = new Map([...taken, ...freedAfter(metadata, oldest)].filter(precedesTarget));
  for (const { 'snapshot-id': id, 'sequence-number': sequenceNumber, summary } of lineage) {
    const name = summary.get(SUMMARY.appendName);
    if (typeof name === 'string') names.set(...propertyOf(name, { id, sequenceNumber }));
  }
  return names;
}

/** Returns the names that restores have freed when they left `ancestor` or one of its descendants. */
function freedAfter(metadata: Metadata, ancestor: Snapshot): Property[] {
  return metadata.snapshots.flatMap(({ 'snapshot-id': id }) => {
    const json = metadata.properties.get(FREED + id);
    if (json === undefined || !lineageOf(metadata, id).includes(ancestor)) return [];
    return [...parseJsonAs(mapOf(v.string()), json, metadata.source)];
  });
}
