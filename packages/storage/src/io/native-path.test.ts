// The rules for URLs, and for the paths of Windows, which these tests apply on every platform.
import { expect, test } from 'vitest';
import { normalizePath, splitRoot, toInputLocation, toLocation } from './native-path.ts';
import { DEFAULT_NAMING, respell } from './output/naming.ts';

const { raw } = String;

test.each([
  [raw`.\data\orders.csv`, './data/orders.csv'],
  [raw`C:\My Work\*.csv`, 'C:/My Work/*.csv'],
  [raw`C:\\data\a`, 'C://data/a'],
  [raw`\\server\share\data`, '//server/share/data'],
  [raw`\\?\C:\data`, 'C:/data'],
  [raw`\\?\UNC\server\share\data`, '//server/share/data'],
  [raw`hdfs://prod/a\[1\]`, raw`hdfs://prod/a\[1\]`],
])('%s is the location %s only on Windows', (path, location) => {
  expect(toLocation(path, 'windows')).toBe(location);
  expect(toLocation(path, 'posix')).toBe(path);
});

test.each([
  ['S3A://b/Key', 's3://b/Key'],
  ['WebHDFS://nn/a', 'webhdfs://nn/a'],
  ['hdfs:/a', 'hdfs:///a'],
  ['file:///a/b=%2F', '/a/b=%2F'],
  ['sales=file:/a,FILE://localhost/b,s3n://c/d', 'sales=/a,/b,s3://c/d'],
  ['file://host/a', 'file://host/a'],
  ['notes:/a', 'notes:/a'],
])('%s is the location %s', (url, location) => {
  expect(toInputLocation(url, 'posix')).toBe(location);
});

test('a path that is relative to a drive becomes absolute', () => {
  expect(toLocation('D:data', 'windows')).toMatch(/^D:\/(.*\/)?data$/);
});

test.each([
  [raw`a\b,s3://c/d{\,}\[,e\{f,g}`, raw`a/b,s3://c/d{\,}\[,e/{f,g}`],
  [raw`sales=\\?\C:\data`, 'sales=C:/data'],
  [raw`sales=hdfs:///a\*`, raw`sales=hdfs:///a\*`],
])('in the input %s, only the local paths are converted', (input, location) => {
  expect(toInputLocation(input, 'windows')).toBe(location);
});

test.each([
  ['C://a/./b/', 'C:/', 'C:/a/b'],
  ['C:/a/../..', 'C:/', 'C:/'],
  ['//server/share/../a', '//server/share/', '//server/share/a'],
  ['//server/share', '//server/share/', '//server/share/'],
  ['/a', '/', '/a'],
  ['a/../../b', '', '../b'],
  ['', '', '.'],
])('on Windows, "%s" has the root "%s"', (path, root, normalized) => {
  expect(splitRoot(path, 'windows').root).toBe(root);
  expect(normalizePath(path, 'windows')).toBe(normalized);
});

test('other platforms have no drives or shares', () => {
  expect(normalizePath('//server/share/../a', 'posix')).toBe('/server/a');
  expect(normalizePath('C:/../a', 'posix')).toBe('a');
});

test('only Windows escapes more of a partition than Hive does', () => {
  const partition = 'age=<1.5|>6/firm=A Inc./note=x ';
  expect(respell(partition, DEFAULT_NAMING)).toBe(partition);
  expect(respell(partition, { ...DEFAULT_NAMING, isOnWindows: true })).toBe(
    'age=%3C1.5%7C%3E6/firm=A Inc%2E/note=x%20',
  );
});
