// Conformance cases for a healthy cluster.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { ConformanceCase } from './case.ts';
import { collect, pseudorandomBytes } from '../fixture.ts';

export const BASIC_CASES: readonly ConformanceCase[] = [
  {
    name: 'a created file can be read back, also by another client',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      const bytes = pseudorandomBytes(200_000, 'created');
      const status = await hdfs.create(`${dir}/a`, bytes);
      expect(status).toMatchObject({ path: `${dir}/a`, kind: 'file', length: bytes.length });
      expect(bytes.equals(await collect(hdfs.open(`${dir}/a`)))).toBe(true);
      expect(bytes.equals((await oracle.read(`${dir}/a`)) ?? Buffer.of())).toBe(true);
    },
  },
  {
    name: 'reads an empty file',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/empty`, Buffer.of());
      expect(await collect(hdfs.open(`${dir}/empty`))).toHaveLength(0);
    },
  },
  {
    name: 'writes a stream of chunks across block boundaries',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      const chunks = Array.from({ length: 40 }, (_, i) =>
        pseudorandomBytes(3000 + i, `chunk ${i}`),
      );
      await hdfs.create(`${dir}/s`, () => chunks, { blockSize: 64 * 1024 });
      expect(Buffer.concat(chunks).equals((await oracle.read(`${dir}/s`)) ?? Buffer.of())).toBe(
        true,
      );
    },
  },
  {
    name: 'reads ranges, including across blocks and past the end',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      const bytes = pseudorandomBytes(5000, 'ranges');
      await hdfs.create(`${dir}/r`, bytes, { blockSize: 1024 });
      for (const [offset, length] of [
        [0, 1],
        [1023, 2],
        [4999, 1],
        [4000, 5000],
        [5000, 10],
        [6000, 10],
        [100, 0],
      ] as const) {
        const read = await collect(hdfs.open(`${dir}/r`, { offset, length }));
        expect(bytes.subarray(offset, offset + length).equals(read), `${offset}+${length}`).toBe(
          true,
        );
      }
    },
  },
  {
    name: 'does not overwrite a file by default',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('old'));
      await expect(hdfs.create(`${dir}/a`, Buffer.from('new'))).rejects.toMatchObject({
        code: 'LISPING_E_HDFS_EXISTS',
      });
      expect(String(await oracle.read(`${dir}/a`))).toBe('old');
    },
  },
  {
    name: 'overwrites a file on request and leaves no temporary files',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('old'));
      await hdfs.create(`${dir}/a`, Buffer.from('new'), { overwrite: true });
      expect(String(await oracle.read(`${dir}/a`))).toBe('new');
      expect(await oracle.names(dir)).toEqual(['a']);
    },
  },
  {
    name: 'writes in place on request',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('here'), { inPlace: true, permission: '600' });
      expect(String(await oracle.read(`${dir}/a`))).toBe('here');
      expect((await hdfs.status(`${dir}/a`)).permission).toBe('600');
    },
  },
  {
    name: 'leaves no files if the data source throws',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      const expectFailure = async function* (): AsyncGenerator<Buffer, void, undefined> {
        yield pseudorandomBytes(100_000, 'half');
        while ((await oracle.files(dir)) === 0) await sleep(5);
        throw new Error('the source failed');
      };
      await expect(hdfs.create(`${dir}/a`, expectFailure)).rejects.toThrow('the source failed');
      expect(await oracle.names(dir)).toEqual([]);
    },
  },
  {
    name: 'lists the entries of a directory, and a file as itself',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/b`, Buffer.from('12345'));
      await hdfs.mkdirs(`${dir}/a/inner`);
      const list = await hdfs.list(dir);
      expect(list.map(({ path, kind, length }) => [path, kind, length])).toEqual([
        [`${dir}/a`, 'directory', 0],
        [`${dir}/b`, 'file', 5],
      ]);
      expect((await hdfs.list(`${dir}/b`)).map(({ path }) => path)).toEqual([`${dir}/b`]);
    },
  },
  {
    name: 'reports a missing path as LISPING_E_HDFS_MISSING',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      const missing = { code: 'LISPING_E_HDFS_MISSING' };
      await expect(hdfs.status(`${dir}/none`)).rejects.toMatchObject(missing);
      await expect(hdfs.list(`${dir}/none`)).rejects.toMatchObject(missing);
      await expect(collect(hdfs.open(`${dir}/none`))).rejects.toMatchObject(missing);
    },
  },
  {
    name: 'rejects reading a directory',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await expect(collect(hdfs.open(dir))).rejects.toThrow('is a directory');
    },
  },
  {
    name: 'mkdirs creates parents and is idempotent',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.mkdirs(`${dir}/a/b`, '700');
      await hdfs.mkdirs(`${dir}/a/b`, '700');
      expect(await hdfs.status(`${dir}/a/b`)).toMatchObject({
        kind: 'directory',
        permission: '700',
      });
    },
  },
  {
    name: 'mkdirs fails on an existing file',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('file'));
      await expect(hdfs.mkdirs(`${dir}/a`)).rejects.toMatchObject({
        code: 'LISPING_E_HDFS_EXISTS',
      });
    },
  },
  {
    name: 'a rename of a missing path fails',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await expect(hdfs.rename(`${dir}/none`, `${dir}/b`)).rejects.toThrow();
    },
  },
  {
    name: 'a rename onto an existing file fails and keeps both',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      await hdfs.create(`${dir}/b`, Buffer.from('b'));
      await expect(hdfs.rename(`${dir}/a`, `${dir}/b`)).rejects.toMatchObject({
        code: 'LISPING_E_HDFS_EXISTS',
      });
      expect([
        String(await oracle.read(`${dir}/a`)),
        String(await oracle.read(`${dir}/b`)),
      ]).toEqual(['a', 'b']);
    },
  },
  {
    name: 'a rename into a missing directory fails',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      await expect(hdfs.rename(`${dir}/a`, `${dir}/none/b`)).rejects.toThrow();
      expect(await oracle.names(dir)).toEqual(['a']);
    },
  },
  {
    name: 'a rename never moves into a directory',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      await hdfs.mkdirs(`${dir}/d`);
      await expect(hdfs.rename(`${dir}/a`, `${dir}/d`)).rejects.toThrow();
      expect(await oracle.names(`${dir}/d`)).toEqual([]);
    },
  },
  {
    name: 'a rename overwrites on request',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      await hdfs.create(`${dir}/b`, Buffer.from('b'));
      await hdfs.rename(`${dir}/a`, `${dir}/b`, { overwrite: true });
      expect(String(await oracle.read(`${dir}/b`))).toBe('a');
      expect(await oracle.names(dir)).toEqual(['b']);
    },
  },
  {
    name: 'delete returns whether the path existed',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      expect([await hdfs.delete(`${dir}/a`), await hdfs.delete(`${dir}/a`)]).toEqual([true, false]);
    },
  },
  {
    name: 'deleting a non-empty directory requires recursive',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/d/a`, Buffer.from('a'));
      await expect(hdfs.delete(`${dir}/d`)).rejects.toMatchObject({
        code: 'LISPING_E_HDFS_NOT_EMPTY',
      });
      expect(await hdfs.delete(`${dir}/d`, { recursive: true })).toBe(true);
      expect(await oracle.names(dir)).toEqual([]);
    },
  },
  {
    name: 'reports block locations',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, pseudorandomBytes(2500, 'blocks'), { blockSize: 1024 });
      const blocks = await hdfs.blockLocations(`${dir}/a`);
      expect(blocks.map(({ offset, length }) => [offset, length])).toEqual([
        [0, 1024],
        [1024, 1024],
        [2048, 452],
      ]);
      expect(blocks.every(({ hosts }) => hosts.length === 1)).toBe(true);
    },
  },
  {
    name: 'sets times with millisecond precision',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      await hdfs.setTimes(`${dir}/a`, { modificationTimeMs: 1_234_567_890_123 });
      expect((await hdfs.status(`${dir}/a`)).modificationTimeMs).toBe(1_234_567_890_123);
    },
  },
  {
    name: 'sets the permission of a file',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      await hdfs.setPermission(`${dir}/a`, '640');
      expect((await hdfs.status(`${dir}/a`)).permission).toBe('640');
    },
  },
  {
    name: 'gives equal checksums only to equal files',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      const checksumOf = async (name: string, text: string) => {
        await hdfs.create(`${dir}/${name}`, Buffer.from(text));
        return await hdfs.checksum(`${dir}/${name}`);
      };
      const first = await checksumOf('a', 'one');
      expect(await checksumOf('b', 'one')).toEqual(first);
      const other = await checksumOf('c', 'two');
      expect(other.kind).toBe(first.kind);
      expect(other.value).not.toBe(first.value);
    },
  },
  {
    name: 'reports a permission error as LISPING_E_HDFS_DENIED',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.mkdirs(`${dir}/mine`, '700');
      const other = await open({ user: 'other-user' });
      await expect(other.list(`${dir}/mine`)).rejects.toMatchObject({
        code: 'LISPING_E_HDFS_DENIED',
      });
    },
  },
  {
    name: 'writes to a directory that it cannot list',
    run: async ({ open, dir, oracle }) => {
      const hdfs = await open();
      await hdfs.mkdirs(`${dir}/box`, '733');
      const other = await open({ user: 'other-user' });
      await other.create(`${dir}/box/a`, Buffer.from('a'));
      expect(await oracle.names(`${dir}/box`)).toEqual(['a']);
    },
  },
  {
    name: 'impersonates a user with doAs',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.mkdirs(`${dir}/open`, '777');
      const other = await open({ doAs: 'ann' });
      await other.create(`${dir}/open/a`, Buffer.from('a'));
      expect((await hdfs.status(`${dir}/open/a`)).owner).toBe('ann');
    },
  },
];
