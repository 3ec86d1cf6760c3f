import { expect, test } from 'vitest';
import { toClusterPath } from '../src/submit/hdfs-location.ts';
import { request } from '../src/yarn/rest.ts';

test("the cluster may appear in a job's paths in any equivalent form", () => {
  const home = { user: 'ann', fileSystem: 'hdfs://nn:8020', nameNodes: ['http://nn:9870/'] };
  for (const given of ['webhdfs://nn/a', 'webhdfs://nn:9870/a', 'hdfs://nn/a', '/a'])
    expect(toClusterPath(given, home)).toBe('/a');
  expect(() => toClusterPath('webhdfs://nn:1/a', home)).toThrow(/is not on this cluster/);
  expect(() => toClusterPath('viewfs://all/a', home)).toThrow('does not support viewfs');
});

test("an error does not show the password in a server's URL", async () => {
  const url = 'http://ann:hunter2@127.0.0.1:1';
  const pending = request({ name: 'ResourceManager', url, user: 'ann' }, { path: '/' });
  await expect(pending).rejects.toThrow(/ResourceManager at http:\/\/…@127\.0\.0\.1:1 /);
});
