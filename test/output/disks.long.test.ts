// The guards against lost rows, on disks where one directory has several paths.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { scratch } from '../support/cli.ts';
import { fromRows, run, vacuumTable } from 'lisping';
import { describe, expect, test, type TestContext } from 'vitest';
import {
  BY_CITY,
  FORMAT,
  ONE_PARTITION,
  readCities,
  TABLE,
  writeCities,
} from '../support/city-table.ts';
import { unmount } from '../support/small-disk.ts';

const COPY = TABLE.write(FORMAT, BY_CITY);
const BOTH_NAMES = /city=OSLO and city=Oslo|city=Oslo and city=OSLO/;

/** Mounts a file system for one test, and returns its directory. Skips the test if it cannot. */
function mount({ skip, onTestFinished }: TestContext, args: string[], needs: string): string {
  const directory = scratch();
  skip(spawnSync('mount', [...args, directory]).status !== 0, `needs ${needs}`);
  onTestFinished(() => unmount(directory));
  return directory;
}

/**
 * Returns a directory on a disk that ignores case: the machine's own, as on macOS, or else an image
 * of exFAT.
 */
function caseInsensitiveDirectory(context: TestContext): string {
  const directory = scratch();
  mkdirSync(`${directory}/own`);
  if (existsSync(`${directory}/OWN`)) return `${directory}/own`;
  const image = `${directory}/image`;
  writeFileSync(image, Buffer.alloc(8 * 1024 * 1024));
  spawnSync('mkfs.exfat', [image]);
  return mount(
    context,
    ['-t', 'exfat-fuse', '-o', 'loop', image],
    'root, exfatprogs and exfat-fuse',
  );
}

test(
  'a rewrite recognizes its table through a second mount',
  { tags: 'needs-mount' },
  async (context) => {
    const output = `${scratch()}/t`;
    await run(writeCities('Oslo', 'Lima'), { output });
    const other = mount(context, ['--bind', output], 'root on Linux');
    const rewrite = run(COPY, { input: `${other}/city=Oslo`, output, overwritePartitions: 'all' });
    await expect(rewrite).rejects.toThrow('which the run does not read');
  },
);

describe('on a disk that ignores case', () => {
  test.for([false, true])('two values of one run collide (delta: %s)', async (delta, context) => {
    const output = `${caseInsensitiveDirectory(context)}/t`;
    await expect(run(writeCities('Oslo', 'OSLO'), { output, delta })).rejects.toThrow(BOTH_NAMES);
    expect(existsSync(output)).toBe(false);
  });

  test('a value neither replaces nor reads the partition of another', async (context) => {
    const output = `${caseInsensitiveDirectory(context)}/t`;
    await run(writeCities('Oslo'), { output });
    await expect(
      run(writeCities('OSLO'), { output, overwritePartitions: 'written' }),
    ).rejects.toThrow(BOTH_NAMES);
    await expect(
      run(ONE_PARTITION, { output: `${output}/city=OSLO`, overwrite: true }),
    ).rejects.toThrow(BOTH_NAMES);
    await expect(readCities(`${output}/city=OSLO`)).rejects.toThrow(BOTH_NAMES);
    expect(await readCities(output)).toEqual(['0 Oslo']);
  });

  test('a new inner partition does not land below another value', async (context) => {
    const output = `${caseInsensitiveDirectory(context)}/t`;
    const load = (city: string, day: string) =>
      run(fromRows([{ id: 1, city, day }]).write(FORMAT, { partitionBy: ['city', 'day'] }), {
        output,
        overwritePartitions: 'written',
      });
    await load('Oslo', 'a');
    await expect(load('OSLO', 'b')).rejects.toThrow(BOTH_NAMES);
  });

  test('a rewrite can change the case of a value', async (context) => {
    const output = `${caseInsensitiveDirectory(context)}/t`;
    await run(writeCities('Oslo'), { output });
    await run(writeCities('OSLO'), { output, overwritePartitions: 'all' });
    expect(await readCities(output)).toEqual(['0 OSLO']);
  });

  test('a rewrite recognizes its table by any spelling', async (context) => {
    const disk = caseInsensitiveDirectory(context);
    const output = `${disk}/t`;
    await run(writeCities('Oslo', 'Lima'), { output });
    const rewrite = run(COPY, { input: `${disk}/T/city=Oslo`, output, overwritePartitions: 'all' });
    await expect(rewrite).rejects.toThrow('which the run does not read');
  });

  test('so do the update and the vacuum of a lake table', async (context) => {
    const disk = caseInsensitiveDirectory(context);
    const output = `${disk}/t`;
    await run(writeCities('Oslo', 'Lima'), { output, delta: true });
    await run(TABLE.deleteWhere(({ id }) => id === 0).write(FORMAT), {
      input: `${disk}/T`,
      output,
      update: true,
    });
    expect((await vacuumTable(`${disk}/T`, { retain: '0s', force: true })).deletedFiles).toBe(1);
    expect(await readCities(output)).toEqual(['1 Lima']);
  });
});
