// Gives tests the tables that Spark wrote. `testdata/tables/write.py` describes each. A name is
// such as `delta/vectors`.
import { randomUUID } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { avro, parquet } from '@lisping/core/formats';
import { localFileSystem as files } from '@lisping/storage/io';
import avsc from 'avsc';
import { expect } from 'vitest';
import { encodeAvroFile, type AvroType } from '../../../src/tables/iceberg/avro-writer.ts';
import { MetadataBudget } from '../../../src/tables/metadata/budget.ts';
import { readRecords } from '../../../src/tables/metadata/files.ts';
import { parseExactJson } from '../../../src/tables/metadata/json.ts';
import type { ServedCatalog } from './catalog-server.ts';
import { MemoryCatalog, type TableMetadata } from './memory-catalog.ts';

const TESTDATA = fileURLToPath(new URL('../../../testdata/tables', import.meta.url));
const POSITION_DELETES = parquet({ schema: { file_path: 'string', pos: 'int' } });

/** Returns the input that reads a table where it lies. */
export function locateSparkTable(name: string): string {
  const root = `${TESTDATA}/${name}`;
  return name.startsWith('delta/') ? root : `${root}/metadata/last.metadata.json`;
}

/** Returns the rows that Spark reads from a table, sorted by id. */
export function readSparkRows(name: string): { id: number; [column: string]: unknown }[] {
  const lines = readFileSync(`${TESTDATA}/${name}.jsonl`, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line) as { id: number });
}

/**
 * Copies a table into the catalog's warehouse, and returns the input or output that names the copy.
 *
 * An Iceberg table is registered in the catalog, and its absolute paths are rewritten. Only Lisping
 * can read that copy, since the recorded sizes of the rewritten files are stale, and its position
 * deletes have no field ids.
 */
export function copySparkTable(name: string, catalog: ServedCatalog): Promise<string> {
  return copyTable(`${TESTDATA}/${name}`, catalog);
}

/** Like `copySparkTable`, for the table in any directory. */
export async function copyTable(source: string, catalog: ServedCatalog): Promise<string> {
  const copy = `spark.${randomUUID()}`;
  const root = `${catalog.warehouse}/${copy}`;
  cpSync(source, root, { recursive: true });
  if (existsSync(`${root}/_delta_log`)) return root;
  const metadata = parseExactJson(
    readFileSync(`${root}/metadata/last.metadata.json`, 'utf8'),
  ) as TableMetadata;
  const move = <T>(value: T): T => replaceWithin(value, String(metadata['location']), root) as T;
  for (const path of readdirSync(root, { recursive: true, encoding: 'utf8' })) {
    if (/^metadata.*\.avro$/.test(path)) await rewriteAvro(`${root}/${path}`, move);
    if (path.endsWith('-deletes.parquet')) await rewriteDeletes(`${root}/${path}`, move);
  }
  catalog.tables.set(`table://${copy}`, new MemoryCatalog(root, move(metadata)));
  return `table://${copy}`;
}

/** Returns an Iceberg file of position deletes. */
export function encodePositionDeletes(
  rows: readonly { file_path: string; pos: number }[],
): string | Uint8Array {
  const part = POSITION_DELETES.openOutput();
  for (const row of rows) part.format(row, undefined);
  return part.footer?.() ?? expect.unreachable();
}

async function rewriteDeletes(file: string, change: <T>(value: T) => T): Promise<void> {
  const rows = await readRecords(files, file, POSITION_DELETES, new MetadataBudget());
  writeFileSync(file, encodePositionDeletes(change(rows)));
}

async function rewriteAvro(file: string, change: <T>(value: T) => T): Promise<void> {
  const { meta } = avsc.extractFileHeader(file) as { meta: { 'avro.schema': AvroType } };
  const records = await readRecords(files, file, avro(), new MetadataBudget());
  writeFileSync(file, encodeAvroFile(meta['avro.schema'], {}, change(records) as object[]));
}

/**
 * Replaces a text in all strings of a value, and in its bytes, which may be the bounds of a string.
 */
function replaceWithin(value: unknown, from: string, to: string): unknown {
  if (typeof value === 'string') return value.replace(from, () => to);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => replaceWithin(item, from, to));
  if (value instanceof Uint8Array) {
    const text = Buffer.from(value).toString();
    return text.includes(from) ? Buffer.from(text.replace(from, () => to)) : value;
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, replaceWithin(member, from, to)]),
  );
}
