// Conformance cases for file names: every name that HDFS allows must pass through unchanged.
import { compareStrings } from '@lisping/core';
import { expect } from 'vitest';
import type { ConformanceCase } from './case.ts';
import { collect } from '../fixture.ts';

const NAMES = [
  '%',
  '%25',
  'pct%41',
  '100%',
  '%2F',
  '+',
  'a=b',
  'a#b',
  'what?',
  'a&b',
  'a;b',
  'a,b',
  'a"b',
  "a'b",
  'a\\b',
  '[x]',
  '{y}',
  '*',
  '^',
  'a|b',
  '<z>',
  'two words',
  ' edges ',
  'tab\there',
  'line\nfeed',
  'return\rhere',
  'été',
  'e\u0301', // decomposed form
  '世界',
  '🐘',
  '~!@$()',
];

export const NAME_CASES: readonly ConformanceCase[] = NAMES.map((name) => ({
  name: `preserves the file name ${JSON.stringify(name)}`,
  run: async ({ open, dir, oracle }) => {
    const hdfs = await open();
    await hdfs.create(`${dir}/${name}`, Buffer.from('first'));
    expect(await oracle.names(dir)).toEqual([name]);
    await hdfs.create(`${dir}/${name}`, Buffer.from('second'), { overwrite: true });
    expect(await oracle.names(dir)).toEqual([name]);
    expect((await hdfs.list(dir)).map(({ path }) => path)).toEqual([`${dir}/${name}`]);
    expect(String(await collect(hdfs.open(`${dir}/${name}`)))).toBe('second');
    await hdfs.rename(`${dir}/${name}`, `${dir}/${name}-2`);
    expect(await oracle.names(dir)).toEqual([`${name}-2`]);
    expect(await hdfs.delete(`${dir}/${name}-2`)).toBe(true);
  },
}));

export const PATH_CASES: readonly ConformanceCase[] = [
  {
    name: 'lists every entry, whatever name a page ends on',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      // The test cluster's pages have 8 entries, so one page ends within each group of 8 or more.
      const names = ['10%3A0', 'a+b', 'a b', '{c}%25', 'été%2F', '世界', '🐘'].flatMap((prefix) =>
        Array.from({ length: 9 }, (_, index) => `${prefix}${index}`),
      );
      await Promise.all(names.map((name) => hdfs.mkdirs(`${dir}/${name}`)));
      const listed = (await hdfs.list(dir)).map(({ path }) => path.slice(dir.length + 1));
      expect(listed.toSorted(compareStrings)).toEqual(names.toSorted(compareStrings));
    },
  },
  {
    name: 'rejects an invalid path without sending a request',
    run: async ({ open, proxy }) => {
      const hdfs = await open();
      for (const path of ['relative', '', '/a:b', '/half-\ud800']) {
        await expect(hdfs.status(path), path).rejects.toMatchObject({
          code: 'LISPING_E_HDFS_PATH',
        });
      }
      expect(proxy.seen).toEqual([]);
    },
  },
  {
    name: 'normalizes paths as Hadoop does',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      expect((await hdfs.status(`${dir}//x/.././a/`)).path).toBe(`${dir}/a`);
    },
  },
];
