// Checks that Lisping may change a Delta Lake table, given its protocol and its settings.
import { createWarning, LispingError, plural, type Warning } from '@lisping/core';
import { unsupportedError } from '../errors.ts';
import type { PlannedChange, RowEffect } from '../lake-table.ts';
import type { Snapshot } from './log.ts';
import { parseSchema } from './schema.ts';

const WRITER_VERSION_MAX = 7;
/**
 * The writer features that a table's protocol may list. Some ask nothing of a writer that only adds
 * and removes whole files. The others, such as `checkConstraints`, matter only if the table uses
 * them, which `assertWritable` checks.
 */
const WRITER_FEATURES = [
  'allowColumnDefaults',
  'appendOnly',
  'changeDataFeed',
  'checkConstraints',
  'columnMapping',
  'deletionVectors',
  'domainMetadata',
  'generatedColumns',
  'identityColumns',
  'invariants',
  'timestampNtz',
  'typeWidening',
  'v2Checkpoint',
  'vacuumProtocolCheck',
];
/**
 * The keys in the metadata of a field that set a rule for its values, with the name of that rule.
 */
const RULES_OF_FIELDS: ReadonlyMap<string, string> = new Map([
  ['delta.invariants', 'a constraint on a column'],
  ['delta.generationExpression', 'a generated column'],
  ['delta.identity.start', 'an identity column'],
  ['CURRENT_DEFAULT', 'a column with a default'],
  ['__CHAR_VARCHAR_TYPE_STRING', 'a constraint on the length of a column'],
]);

/**
 * @throws `LISPING_E_TABLE_FORMAT` if the protocol asks something of writers that Lisping does not
 * know.
 */
export function assertKnownProtocol({ root, protocol }: Snapshot): void {
  const { minWriterVersion: version, writerFeatures: features } = protocol;
  if (version > WRITER_VERSION_MAX)
    throw unsupportedError(root, 'write', `writer version ${version}`);
  const unknown = features?.find((name) => !WRITER_FEATURES.includes(name));
  if (unknown !== undefined) throw unsupportedError(root, 'write', `the feature ${unknown}`);
}

/** @throws `LISPING_E_TABLE_FORMAT` unless Lisping can make a commit. */
export function assertWritable(snapshot: Snapshot, effect: RowEffect): void {
  assertKnownProtocol(snapshot);
  const obstacle = findObstacle(snapshot, effect);
  if (obstacle !== undefined) throw unsupportedError(snapshot.root, 'write', obstacle);
  if (effect === 'remove') assertAllowsRemoval(snapshot);
}

/**
 * Returns a stop if a change would need change data files ("Writer Requirements for AddCDCFile" in
 * PROTOCOL.md). Without them, the feed shows all rows of the removed files as deleted, and all rows
 * of the added files as inserted. That is right unless an update copies rows from one to the other.
 */
export function findChangeFeedStops(
  { root, metadata }: Snapshot,
  { mode, added, removed }: PlannedChange,
): Warning[] {
  const hasFeed =
    metadata.configuration.get('delta.enableChangeDataFeed')?.toLowerCase() === 'true';
  const rewritesFiles =
    mode === 'update' && removed.length > 0 && added.some(({ rows }) => rows > 0);
  if (!hasFeed || !rewritesFiles) return [];
  const message = `The table ${root} has a change data feed, which would show every row of ${plural(removed.length, 'rewritten file')} as changed`;
  return [createWarning('LISPING_W_CHANGE_FEED', message)];
}

/** Names a feature of the table that Lisping cannot write, if there is one. */
function findObstacle(snapshot: Snapshot, effect: RowEffect): string | undefined {
  const { metadata } = snapshot;
  const schema = parseSchema(snapshot);
  if (schema.mapping !== 'none') return 'column mapping';
  if (schema.partitionColumns.some(({ type }) => type === 'bytes'))
    return 'a binary partition column';
  // Rows that only move already follow the table's rules.
  if (effect === 'move') return undefined;
  const constraint = [...metadata.configuration.keys()].find((name) =>
    name.startsWith('delta.constraints.'),
  );
  if (constraint !== undefined) return `the constraint ${constraint}`;

  return [...RULES_OF_FIELDS].find(([key]) => schema.annotations.has(key))?.[1];
}

function assertAllowsRemoval({ root, metadata }: Snapshot): void {
  if (metadata.configuration.get('delta.appendOnly')?.toLowerCase() !== 'true') return;
  const message = `Cannot replace rows of the table ${root}: it has the property delta.appendOnly`;
  throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: "To add rows, pass `--append NAME` with a program that gives only the new ones. For any other change, the table's owner must remove the property.",
  });
}
