// The interface to one table of an Iceberg catalog, and its implementation by the REST protocol
// (open-api/rest-catalog-open-api.yaml in apache/iceberg).
import { LispingError } from '@lisping/core';
import { TABLE_SCHEME } from '@lisping/storage/io';
import * as v from 'valibot';
import { CommitRefusedError, unsupportedError } from '../errors.ts';
import { createLocationCheck, type ClientSettings } from '../metadata/trust.ts';
import type { Reply, RestClient } from './rest-client.ts';

/**
 * An atomic change to a table. The catalog applies the `updates` only if all `requirements` hold.
 */
export interface CommitRequest {
  readonly requirements: readonly object[];
  readonly updates: readonly object[];
}

/** A table's name in a catalog, with the operations on it. The table need not exist yet. */
export interface CatalogTable {
  /** Such as `table://shop.sales`. */
  readonly name: string;
  /**
   * Returns the table's current metadata as `parseExactJson` gives it, or null if there is no such
   * table.
   */
  load(): Promise<object | null>;
  /**
   * Creates the table, unless it exists. `definition` has its schema, its partition spec and its
   * properties.
   */
  create(definition: object): Promise<void>;
  /**
   * Returns `conflict` if a requirement does not hold.
   *
   * @throws `CommitRefusedError`, or any other error if the outcome is unknown.
   */
  commit(request: CommitRequest): Promise<'committed' | 'conflict'>;
}

const BAD_REQUEST = 400;
const NOT_FOUND = 404;
const CONFLICT = 409;
/**
 * The statuses after which a commit has certainly not happened. After another, such as 500, it may
 * have.
 */
const REFUSALS = [BAD_REQUEST, 401, 403, NOT_FOUND, 422, 429];

/**
 * The part of the catalog's reply about a table that we keep. Its `config` may hold credentials,
 * so it never leaves this file.
 */
const LoadedTable = v.object({
  metadata: v.custom<object>((value) => typeof value === 'object' && value !== null),
  config: v.nullish(
    v.object({ token: v.nullish(v.string()), 'scan-planning-mode': v.nullish(v.string()) }),
    {},
  ),
});
const LoadedNamespace = v.object({
  properties: v.nullish(v.object({ location: v.nullish(v.string()) }), {}),
});

/** @throws `LISPING_E_USAGE` unless the name is `table://NAMESPACE.NAME`. */
export function restTable(
  client: RestClient,
  name: string,
  settings: ClientSettings,
): CatalogTable {
  const checkLocation = createLocationCheck([client.server], settings);
  const namespace = name.slice(TABLE_SCHEME.length).split('.');
  const table = namespace.pop() ?? '';
  if (
    namespace.length === 0 ||
    [...namespace, table].some((part) => part === '' || part.includes('/'))
  ) {
    throw new LispingError('LISPING_E_USAGE', `${name} is not the name of a table`, {
      hint: 'Write it as table://NAMESPACE.NAME. To read only some partitions, use filter() in the program.',
    });
  }
  const tablesPath = async (): Promise<string> => `${await client.namespacePath(namespace)}/tables`;
  const tablePath = async (): Promise<string> =>
    `${await tablesPath()}/${encodeURIComponent(table)}`;
  /**
   * Repeats a refused creation with a location below that of the namespace. Most catalogs choose a
   * location themselves, but AWS Glue answers 400 to a request without one.
   */
  const createWithLocation = async (creation: object, refusal: Reply): Promise<Reply> => {
    const reply = await client.request(await client.namespacePath(namespace));
    const asksForLocation = /location/i.test(refusal.text);
    if (!reply.isOk) return asksForLocation ? reply : refusal;
    const parent = client.parse(LoadedNamespace, reply).properties.location;
    if (!parent) {
      if (!asksForLocation) return refusal;
      const message = `Cannot create ${name}: the catalog needs a location for it, but the namespace ${namespace.join('.')} has none`;
      throw new LispingError('LISPING_E_CONFIG', message, {
        hint: "Set the namespace's property `location`, which in AWS Glue is the location of the database. Or create the table first, for example with CREATE TABLE in Spark or Athena.",
        cause: client.errorOf(refusal),
      });
    }
    const location = `${parent.replace(/\/+$/, '')}/${table}`;
    checkLocation(name, location);
    return await client.request(await tablesPath(), { ...creation, location });
  };
  /** The token that the latest `load` has brought for this table, if any. */
  let tableToken: string | undefined;
  return {
    name,
    async load() {
      const reply = await client.request(await tablePath());
      if (reply.status === NOT_FOUND) return null;
      const { metadata, config } = client.parse(LoadedTable, reply);
      tableToken = config.token ?? undefined;
      // With `server`, a client must let the catalog plan its scans (`LoadTableResult` in the
      // protocol). The manifests could give other rows than the catalog would.
      const planning = config['scan-planning-mode'] ?? (await client.setting('scan-planning-mode'));
      if (planning?.toLowerCase() === 'server')
        throw unsupportedError(
          name,
          'read',
          'server-side scan planning (scan-planning-mode: server)',
        );
      // `parseMetadata` refuses metadata without a location.
      if ('location' in metadata && typeof metadata.location === 'string')
        checkLocation(name, metadata.location);
      return metadata;
    },
    async create(definition) {
      const creation = { name: table, ...definition };
      const first = await client.request(await tablesPath(), creation);
      const reply =
        first.status === BAD_REQUEST ? await createWithLocation(creation, first) : first;
      if (reply.status === NOT_FOUND) {
        const message = `Cannot create ${name}: the catalog has no namespace ${namespace.join('.')}`;
        throw new LispingError('LISPING_E_CONFIG', message, {
          hint: 'Correct the name, or create the namespace first, for example with CREATE NAMESPACE in Spark.',
        });
      }
      if (!reply.isOk && reply.status !== CONFLICT) throw client.errorOf(reply);
    },
    async commit(request) {
      const body = { identifier: { namespace, name: table }, ...request };
      const reply = await client.request(await tablePath(), body, tableToken);
      if (reply.isOk) return 'committed';
      // The earlier attempt may still be running, and may itself be the cause of a conflict.
      if (reply.followsUnknownOutcome) throw client.errorOf(reply);
      if (reply.status === CONFLICT) return 'conflict';
      const error = client.errorOf(reply);
      if (!REFUSALS.includes(reply.status)) throw error;
      throw new CommitRefusedError(error.code, error.message, { hint: error.hint });
    },
  };
}
