// One table of an Iceberg catalog, in memory. It applies the updates that Lisping sends, if their
// requirements hold.
import type { CatalogTable, CommitRequest } from '../../../src/tables/catalog/catalog.ts';
import { parseExactJson, stringifyExactJson } from '../../../src/tables/metadata/json.ts';

interface Snapshot {
  readonly 'snapshot-id': string;
  readonly 'sequence-number': number;
}

/**
 * The members of a table's metadata that a commit checks or changes, as `parseExactJson` gives
 * them.
 */
export interface TableMetadata {
  [member: string]: unknown;
  'current-snapshot-id': string | null;
  snapshots: Snapshot[];
  'snapshot-log': { 'snapshot-id': string | null; 'timestamp-ms': number }[];
  schemas: unknown[];
  'partition-specs': unknown[];
  refs: Record<string, object>;
  properties: Record<string, string>;
}

/** The members of all requirements and updates. */
interface Instruction {
  readonly [member: string]: unknown;
  readonly type: string;
  readonly action: string;
  readonly snapshot: Snapshot;
  readonly 'snapshot-id': string | null;
  readonly 'snapshot-ids': readonly string[];
  readonly 'ref-name': string;
  readonly schema: { readonly 'schema-id': number };
  readonly updates: Record<string, string>;
  readonly removals: readonly string[];
}

export class MemoryCatalog implements CatalogTable {
  readonly name = 'table://test.rows';
  readonly #location: string;
  #metadata: TableMetadata | null;

  /** Without `metadata`, the table does not exist yet. */
  constructor(location: string, metadata: TableMetadata | null = null) {
    this.#location = location;
    this.#metadata = metadata;
  }

  /** The metadata itself, which a test may change as another writer would. */
  get metadata(): TableMetadata {
    if (this.#metadata === null) throw new Error('The table does not exist');
    return this.#metadata;
  }

  /** The snapshots, in the order of their commits. */
  get snapshots(): Snapshot[] {
    return this.#metadata?.snapshots ?? [];
  }

  async load(): Promise<object | null> {
    return structuredClone(this.#metadata);
  }

  async create(definition: object): Promise<void> {
    const { schema, 'partition-spec': spec }: Record<string, unknown> = { ...definition };
    const fieldIds = JSON.stringify(schema).match(/(?<=\bid":)\d+/g) ?? [];
    this.#metadata ??= {
      'format-version': 2,
      'table-uuid': 'only',
      location: this.#location,
      schemas: [schema],
      'current-schema-id': 0,
      'last-column-id': Math.max(...fieldIds.map(Number)),
      'partition-specs': [spec],
      'default-spec-id': 0,
      'current-snapshot-id': null,
      'snapshot-log': [],
      snapshots: [],
      refs: {},
      properties: {},
    };
  }

  async commit(request: CommitRequest): Promise<'committed' | 'conflict'> {
    const { requirements, updates } = parseExactJson(stringifyExactJson(request)) as Record<
      keyof CommitRequest,
      Instruction[]
    >;
    if (!requirements.every((requirement) => holds(this.metadata, requirement))) return 'conflict';
    for (const update of updates) apply(this.metadata, update);
    return 'committed';
  }
}

function holds(metadata: TableMetadata, requirement: Instruction): boolean {
  switch (requirement.type) {
    case 'assert-ref-snapshot-id':
      return (
        requirement['ref'] !== 'main' ||
        requirement['snapshot-id'] === metadata['current-snapshot-id']
      );
    case 'assert-table-uuid':
      return requirement['uuid'] === metadata['table-uuid'];
    case 'assert-current-schema-id':
      return requirement['current-schema-id'] === metadata['current-schema-id'];
    case 'assert-last-assigned-field-id':
      return requirement['last-assigned-field-id'] === metadata['last-column-id'];
    case 'assert-default-spec-id':
      return requirement['default-spec-id'] === metadata['default-spec-id'];
    default:
      return true;
  }
}

function apply(metadata: TableMetadata, update: Instruction): void {
  const { action, 'ref-name': refName, ...ref } = update;
  if (action === 'add-snapshot') {
    metadata.snapshots.push(update.snapshot);
    metadata['last-sequence-number'] = update.snapshot['sequence-number'];
  } else if (action === 'set-snapshot-ref') {
    // Lisping moves only the main branch.
    metadata.refs[refName] = ref;
    metadata['current-snapshot-id'] = ref['snapshot-id'];
    metadata['snapshot-log'].push({
      'snapshot-id': ref['snapshot-id'],
      'timestamp-ms': Date.now(),
    });
  } else if (action === 'remove-snapshots') {
    const isKept = (each: { 'snapshot-id': string | null }): boolean =>
      update['snapshot-ids'].every((id) => id !== each['snapshot-id']);
    metadata.snapshots = metadata.snapshots.filter(isKept);
    metadata['snapshot-log'] = metadata['snapshot-log'].filter(isKept);
  } else if (action === 'add-schema') {
    // Lisping makes each new schema current in the same request.
    metadata.schemas.push(update.schema);
    metadata['current-schema-id'] = update.schema['schema-id'];
    metadata['last-column-id'] = update['last-column-id'];
  } else if (action === 'set-properties') {
    Object.assign(metadata.properties, update.updates);
  } else if (action === 'remove-properties') {
    for (const key of update.removals) delete metadata.properties[key];
  }
}
