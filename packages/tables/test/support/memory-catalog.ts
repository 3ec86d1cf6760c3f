// One table of an Iceberg catalog, in memory. It applies the updates that Lisping sends, if their requirements hold.
import type { CatalogTable, CommitRequest } from '../../src/catalog/catalog.ts';
import { parseExactJson, stringifyExactJson } from '../../src/metadata/json.ts';

interface Snapshot {
  readonly 'snapshot-id': string;
  readonly 'sequence-number': number;
}

/** The members of all requirements and updates. */
interface Instruction {
  readonly type?: string;
  readonly action?: string;
  readonly snapshot: Snapshot;
  readonly 'snapshot-id': string | null;
  readonly 'snapshot-ids': readonly string[];
  readonly updates: Record<string, string>;
  readonly removals: readonly string[];
}

export class MemoryCatalog implements CatalogTable {
  readonly name = 'table://test.rows';
  /** The snapshots, in the order of their commits. */
  snapshots: Snapshot[] = [];
  #log: { 'snapshot-id': string | null; 'timestamp-ms': number }[] = [];
  #sequenceNumber = 0;
  readonly #location: string;
  #definition: Record<string, unknown> | null = null;
  #properties: Record<string, string> = {};

  constructor(location: string) {
    this.#location = location;
  }

  async load(): Promise<object | null> {
    if (this.#definition === null) return null;
    return structuredClone({
      'format-version': 2,
      'table-uuid': 'only',
      location: this.#location,
      schemas: [this.#definition['schema']],
      'partition-specs': [this.#definition['partition-spec']],
      'last-sequence-number': this.#sequenceNumber,
      'snapshot-log': this.#log,
      'current-snapshot-id': this.#log.at(-1)?.['snapshot-id'],
      snapshots: this.snapshots,
      properties: this.#properties,
    });
  }

  async create(definition: object): Promise<void> {
    this.#definition ??= { ...definition };
  }

  async commit(request: CommitRequest): Promise<'committed' | 'conflict'> {
    const { requirements, updates } = parseExactJson(stringifyExactJson(request)) as Record<
      keyof CommitRequest,
      Instruction[]
    >;
    const current = this.#log.at(-1)?.['snapshot-id'] ?? null;
    const isStale = ({ type, 'snapshot-id': id }: Instruction): boolean =>
      type === 'assert-ref-snapshot-id' && id !== current;
    if (requirements.some(isStale)) return 'conflict';
    for (const update of updates) this.#apply(update);
    return 'committed';
  }

  #apply(update: Instruction): void {
    const { action } = update;
    if (action === 'add-snapshot') {
      this.snapshots.push(update.snapshot);
      this.#sequenceNumber = update.snapshot['sequence-number'];
    } else if (action === 'set-snapshot-ref') {
      this.#log.push({ 'snapshot-id': update['snapshot-id'], 'timestamp-ms': Date.now() });
    } else if (action === 'remove-snapshots') {
      const isKept = (each: { 'snapshot-id': string | null }): boolean =>
        update['snapshot-ids'].every((id) => id !== each['snapshot-id']);
      this.snapshots = this.snapshots.filter(isKept);
      this.#log = this.#log.filter(isKept);
    } else if (action === 'set-properties') {
      Object.assign(this.#properties, update.updates);
    } else if (action === 'remove-properties') {
      for (const key of update.removals) delete this.#properties[key];
    }
  }
}
