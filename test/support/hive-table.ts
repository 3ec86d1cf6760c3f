// A Hive table for tests that load it by name, with a metastore in memory and files on the disk.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { compareStrings, LispingError } from '@lisping/core';
import { read } from '@lisping/core/dataset';
import { withSettings } from '@lisping/runtime/driver';
import { hive, jsonLines, type Schema } from '@lisping/core/formats';
import { localFileSystem, parseWriteMode, toLocation } from '@lisping/storage/io';
import { run, type ClusterSession, type RunOptions } from '@lisping/runtime/local';
import { expect, onTestFinished, vi } from 'vitest';
import {
  MemoryMetastore,
  type TableDefinition,
} from '../../packages/storage/test/tables/support/memory-metastore.ts';
import { RUNNING_COPY } from '../../packages/cli/src/running-copy.ts';

export const NAME = 'table://shop.sales';
export const DAILY = { columns: { id: 'int' }, partitionBy: { dt: 'string' } };
export const SCHEMA = { id: 'int32', dt: 'string?' } as const;
export const UPDATE = { input: NAME, output: NAME, update: true };

export const days = (ids: Record<string, number>) =>
  Object.entries(ids).map(([dt, id]) => ({ id, dt }));

export const failure = (code: string, message: RegExp): object => ({
  code: `LISPING_E_${code}`,
  message: expect.stringMatching(message) as unknown,
});

export function createTable(
  definition: TableDefinition = DAILY,
  schema: Schema = SCHEMA,
  partitionBy = Object.keys(definition.partitionBy ?? {}),
) {
  const warehouse = mkdtempSync(join(tmpdir(), 'lisping-hive-'));
  onTestFinished(() => rmSync(warehouse, { recursive: true }));
  const root = toLocation(join(warehouse, 'sales'));
  const metastore = new MemoryMetastore(root, definition);
  const files = { ...localFileSystem, openMetastore: async () => metastore };
  const execute = async (program: object | string, options: RunOptions, cluster?: ClusterSession) =>
    await run(
      program,
      { ...withSettings(options), mode: parseWriteMode(options, options.output ?? '-') },
      { running: RUNNING_COPY, connector: () => async () => files, cluster },
    );
  const put = (path: string, text: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    return join(root, path);
  };
  const load = (rows: readonly object[], flags: RunOptions = {}, format = hive({ schema })) => {
    const input = put('../rows.jsonl', rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
    const options = partitionBy.length > 0 ? { partitionBy } : {};
    const program = read('rows', jsonLines({ schema })).write(format, options);
    return execute(program, { input, output: NAME, ...flags });
  };
  const query = async () => {
    const results = await execute(read('sales', hive({ schema })), { input: NAME });
    const rows: unknown[] = [];
    if (Symbol.asyncIterator in results) for await (const row of results) rows.push(row);
    return rows;
  };
  const loseRegistration = (): void => {
    const error = new LispingError('LISPING_E_METASTORE', 'The connection has broken');
    vi.spyOn(metastore, 'registerPartitions').mockRejectedValueOnce(error);
  };
  const names = () => [...metastore.partitions.keys()].sort(compareStrings);
  return { root, files, metastore, execute, put, load, query, names, loseRegistration };
}
