// Changes a table whose files are private in every way, and checks that they all stay private. The
// same scenario runs on each kind of table and file system.
import { holdsData, listFiles, type FileSystem } from '@lisping/storage/io';
import { compactTable, run, type RunOptions } from 'lisping';
import { expect } from 'vitest';
import { BY_CITY, FORMAT, ONE_PARTITION, TABLE, writeCities } from '../../support/city-table.ts';

interface PrivateTable {
  readonly kind: 'directory' | 'Delta Lake' | 'Iceberg';
  readonly output: string;
  /** The location of the table's files. [default: `output`] */
  readonly root?: string;
}

export async function keepPrivate(
  files: FileSystem,
  { kind, output, root = output }: PrivateTable,
): Promise<void> {
  const listData = async () =>
    (await listFiles(files, root)).filter((file) => holdsData(file) && file.path.includes('city='));
  const versions = new Set<string>();
  const expectPrivate = async (change: Promise<unknown>): Promise<void> => {
    await change;
    const added = (await listData()).filter(({ ref }) => !versions.has(ref.version));
    expect(new Set(added.map(({ permissions }) => permissions?.mode))).toEqual(new Set([0o600]));
    for (const { ref } of added) versions.add(ref.version);
  };
  const load = (city: string, options: RunOptions) =>
    run(writeCities(city), { ...options, output });

  await load('Oslo', { delta: kind === 'Delta Lake' });
  for (const { ref } of await listData()) await files.setMode?.(ref.location, 0o600);
  await expectPrivate(Promise.resolve());
  await expectPrivate(load('Rome', { overwritePartitions: 'written' }));
  if (kind === 'directory') {
    await expectPrivate(run(ONE_PARTITION, { output: `${output}/city=Riga` }));
  } else {
    await expectPrivate(load('Rome', { append: 'more' }));
    await expectPrivate(compactTable(output, { workers: 1 }));
  }
  const renumbered = TABLE.map(({ id, city }) => ({ id: id + 1, city })).write(FORMAT, BY_CITY);
  await expectPrivate(run(renumbered, { input: output, output, update: true }));
  await expectPrivate(load('Bern', { overwritePartitions: 'all', allowShrink: true }));
}
