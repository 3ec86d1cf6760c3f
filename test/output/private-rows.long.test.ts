// The new files of a table on a disk are as private as its other files.
import { chmodSync } from 'node:fs';
import { holdsData, listFiles, localFileSystem } from '@lisping/storage/io';
import { describe, expect, test } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import { createTable, days } from '../support/hive-table.ts';
import { useSandbox } from '../support/lisping.ts';
import { keepPrivate } from './support/private-rows.ts';

const sandbox = useSandbox({});

describe.skipIf(process.platform === 'win32')('private rows stay private', () => {
  const { warehouse } = serveCatalog(sandbox.path);

  test.each(['directory', 'Delta Lake'] as const)('in a table of the kind %s', (kind) =>
    keepPrivate(localFileSystem, { kind, output: sandbox.file(kind) }),
  );

  test('in an Iceberg table', () =>
    keepPrivate(localFileSystem, {
      kind: 'Iceberg',
      output: 'table://shop.cities',
      root: `${warehouse}/shop.cities`,
    }));

  test('in a new partition of a Hive table', async () => {
    const { root, load } = createTable();
    await load(days({ a: 1 }));
    for (const { ref } of await listFiles(localFileSystem, root)) chmodSync(ref.location, 0o600);
    await load(days({ b: 2 }), { overwritePartitions: 'written' });
    const added = await listFiles(localFileSystem, `${root}/dt=b`);
    expect(added.filter(holdsData)).toMatchObject([{ permissions: { mode: 0o600 } }]);
  });
});
