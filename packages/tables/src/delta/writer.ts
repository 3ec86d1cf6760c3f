// Commits to a Delta Lake table, by creating the next file of its log. Of several writers, only one can create it.
import { assert, LispingError, type TableColumn } from '@lisping/core';
import type { FileSystem } from '@lisping/io';
import * as v from 'valibot';
import { unsupportedError } from '../errors.ts';
import { stringifyExactJson } from '../metadata/json.ts';
import type {
  Change,
  NewFile,
  PreparedCommit,
  TableWriter,
  TypedPartitionField,
} from '../table.ts';
import { readActions, type AddAction } from './actions.ts';
import { commitLocation, NO_VERSION, type Snapshot } from './log.ts';
import { parseSchema, type DeltaSchema } from './schema.ts';
import { formatStatistics } from './statistics.ts';
import { identityOf } from './table.ts';

const WRITER_VERSION_MAX = 7;
/** The features that ask nothing of a writer of whole files, unless `findObstacle` sees them in use. */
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
/** The keys in the metadata of a field that set a rule for its values, with the name of that rule. */
const RULES_OF_FIELDS: ReadonlyMap<string, string> = new Map([
  ['delta.invariants', 'a constraint on a column'],
  ['delta.generationExpression', 'a generated column'],
  ['delta.identity.start', 'an identity column'],
  ['CURRENT_DEFAULT', 'a column with a default'],
  ['__CHAR_VARCHAR_TYPE_STRING', 'a constraint on the length of a column'],
]);

export class DeltaWriter implements TableWriter {
  readonly dataRoot: string;
  readonly storedColumns: readonly TableColumn[];
  readonly partitions: readonly TypedPartitionField[];
  readonly #files: FileSystem;
  readonly #snapshot: Snapshot;

  constructor(
    files: FileSystem,
    snapshot: Snapshot,
    { removesFiles }: { readonly removesFiles: boolean },
  ) {
    const schema = parseSchema(snapshot);
    const obstacle = findObstacle(snapshot, schema);
    if (obstacle !== undefined) throw unsupportedError(snapshot.root, 'write', obstacle);
    if (removesFiles) assertAllowsRemoval(snapshot);
    this.#files = files;
    this.#snapshot = snapshot;
    this.dataRoot = snapshot.root;
    this.storedColumns = schema.columns.filter(
      (column) => !schema.partitionColumns.includes(column),
    );
    this.partitions = schema.partitionColumns.map(({ name, type }) => ({
      name,
      column: name,
      transform: 'identity',
      type,
    }));
  }

  hasAppend(name: string): boolean {
    return this.#snapshot.applications.has(applicationIdOf(name));
  }

  async prepare(change: Change): Promise<PreparedCommit> {
    const lines = this.#actionsOf(change, Date.now()).map(
      (action) => `${stringifyExactJson(action)}\n`,
    );
    return { send: () => this.#send(Buffer.from(lines.join('')), change.runId) };
  }

  async #send(bytes: Buffer, runId: string): Promise<string | null> {
    const version = this.#snapshot.version + 1;
    const location = commitLocation(this.#snapshot.root, version);
    // A request whose response was lost may have created the file, so its content decides.
    const isOwn = async (): Promise<boolean> => {
      const OwnInfo = v.object({ txnId: v.literal(runId) });
      return (await readActions(this.#files, location)).some(({ commitInfo }) =>
        v.is(OwnInfo, commitInfo),
      );
    };
    try {
      if (await this.#files.createExclusive(location, bytes)) return String(version);
    } catch (error) {
      if ((await this.#files.status(location)) === null) throw error;
    }
    return (await isOwn()) ? String(version) : null;
  }

  #actionsOf({ runId, appendName, added, removed }: Change, now: number): object[] {
    const { version, protocol, metadata, files } = this.#snapshot;
    const operationParameters = { mode: removed.length > 0 ? 'Overwrite' : 'Append' };
    const actions: object[] = [
      {
        commitInfo: {
          timestamp: now,
          operation: 'WRITE',
          operationParameters,
          engineInfo: 'lisping',
          txnId: runId,
        },
      },
    ];
    if (version === NO_VERSION) {
      const format = { ...metadata.format, options: {} };
      actions.push({ protocol }, { metaData: { ...metadata, format, createdTime: now } });
    }
    if (appendName !== undefined)
      actions.push({ txn: { appId: applicationIdOf(appendName), version: 0, lastUpdated: now } });
    const identities = new Set(removed.map(({ identity }) => identity));
    return actions.concat(
      files.filter((add) => identities.has(identityOf(add))).map((add) => removeAction(add, now)),
      added.map((file) => this.#addAction(file, now)),
    );
  }

  #addAction(file: NewFile, now: number): object {
    const { location, size, partition } = file;
    assert(location.startsWith(`${this.dataRoot}/`), 'a new file lies below the table');
    const values = this.partitions.map(
      ({ name, type }, at) => [name, formatPartitionValue(type, partition[at] ?? null)] as const,
    );
    // `encodeURIComponent` would write + as %2B, with which deltalake 1.7 cannot maintain the table.
    const path = encodeURI(location.slice(this.dataRoot.length + 1));
    const stats = formatStatistics(file);
    return {
      add: {
        path,
        partitionValues: new Map(values),
        size,
        modificationTime: now,
        dataChange: true,
        stats,
      },
    };
  }
}

function applicationIdOf(appendName: string): string {
  return `lisping:${appendName}`;
}

/** The action must repeat the file's deletion vector, or it would remove nothing. */
function removeAction(
  { path, size, partitionValues, deletionVector }: AddAction,
  now: number,
): object {
  const vector = deletionVector
    ? { ...deletionVector, offset: deletionVector.offset ?? undefined }
    : undefined;
  const file = { path, size, partitionValues, deletionVector: vector };
  return {
    remove: { ...file, deletionTimestamp: now, dataChange: true, extendedFileMetadata: true },
  };
}

function formatPartitionValue(type: string, text: string | null): string | null {
  return type === 'datetime' && text !== null ? text.replace('T', ' ') : text;
}

/** Names a feature of the table that Lisping cannot write, if there is one. */
function findObstacle({ protocol, metadata }: Snapshot, schema: DeltaSchema): string | undefined {
  const { minWriterVersion: version, writerFeatures: features } = protocol;
  if (version > WRITER_VERSION_MAX) return `writer version ${version}`;
  const unknown = features?.find((name) => !WRITER_FEATURES.includes(name));
  if (unknown !== undefined) return `the feature ${unknown}`;
  const constraint = [...metadata.configuration.keys()].find((name) =>
    name.startsWith('delta.constraints.'),
  );
  if (constraint !== undefined) return `the constraint ${constraint}`;
  if (schema.mapping !== 'none') return 'column mapping';
  if (schema.partitionColumns.some(({ type }) => type === 'bytes'))
    return 'a binary partition column';
  return [...RULES_OF_FIELDS].find(([key]) => schema.annotations.has(key))?.[1];
}

function assertAllowsRemoval({ root, metadata }: Snapshot): void {
  if (metadata.configuration.get('delta.appendOnly')?.toLowerCase() !== 'true') return;
  const message = `Cannot replace rows of the table ${root}: it has the property delta.appendOnly`;
  throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: 'Pass `--append NAME` with a program that gives only the new rows.',
  });
}
