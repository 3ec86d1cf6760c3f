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
  readonly updates: Record<string, string>;
}

export class MemoryCatalog implements CatalogTable {
  readonly name = 'table://test.rows';
  /** The snapshots, in the order of their commits. */
  readonly snapshots: Snapshot[] = [];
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
      'last-sequence-number': this.snapshots.length,
      'current-snapshot-id': this.snapshots.at(-1)?.['snapshot-id'],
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
    const current = this.snapshots.at(-1)?.['snapshot-id'] ?? null;
    const isStale = ({ type, 'snapshot-id': id }: Instruction): boolean =>
      type === 'assert-ref-snapshot-id' && id !== current;
    if (requirements.some(isStale)) return 'conflict';
    for (const update of updates) {
      if (update.action === 'add-snapshot') this.snapshots.push(update.snapshot);
      if (update.action === 'set-properties')
        this.#properties = { ...this.#properties, ...update.updates };
    }
    return 'committed';
  }
}
