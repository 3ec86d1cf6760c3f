// Serves `MemoryCatalog` by Iceberg's REST protocol, so that a test can run programs on
// `table://NAMESPACE.NAME`. Every namespace exists.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, vi } from 'vitest';
import type { CommitRequest } from '../../../src/tables/catalog/catalog.ts';
import { parseExactJson } from '../../../src/tables/metadata/json.ts';
import { MemoryCatalog } from './memory-catalog.ts';

export interface ServedCatalog {
  /** The directory of the tables. Each is in `NAMESPACE.NAME` below it. */
  readonly warehouse: string;
  /** The tables, by names such as `table://shop.sales`. */
  readonly tables: Map<string, MemoryCatalog>;
}

/**
 * Serves a catalog during the tests of the current file or suite, and points LISPING_CATALOG at it.
 */
export function serveCatalog(warehouse: string): ServedCatalog {
  const catalog: ServedCatalog = { warehouse, tables: new Map() };
  const server = createServer((request, response) => {
    answer(catalog, request).then(
      ({ status, body = {} }) => response.writeHead(status).end(JSON.stringify(body)),
      (error: unknown) => response.writeHead(400).end(String(error)),
    );
  });
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    vi.stubEnv('LISPING_CATALOG', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    server.close();
  });
  return catalog;
}

async function answer(
  { warehouse, tables }: ServedCatalog,
  request: IncomingMessage,
): Promise<{ status: number; body?: object }> {
  const { url = '', method } = request;
  if (url.startsWith('/v1/config')) return { status: 200 };
  const [, namespace, name] = /^\/v1\/namespaces\/([^/]+)\/tables(?:\/(.+))?$/.exec(url) ?? [];
  if (name === undefined) {
    const definition = parseExactJson(await text(request)) as { name: string };
    const fullName = `${namespace}.${definition.name}`;
    if (tables.has(`table://${fullName}`)) return { status: 409 };
    const created = new MemoryCatalog(`${warehouse}/${fullName}`);
    tables.set(`table://${fullName}`, created);
    await created.create(definition);
    return { status: 200 };
  }
  const table = tables.get(`table://${namespace}.${name}`);
  if (table === undefined) return { status: 404 };
  if (method === 'GET') return { status: 200, body: { metadata: await table.load() } };
  const outcome = await table.commit(parseExactJson(await text(request)) as CommitRequest);
  return { status: outcome === 'committed' ? 200 : 409 };
}
