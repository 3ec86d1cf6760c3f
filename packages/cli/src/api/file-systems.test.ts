import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { fileSystemSettings } from './file-systems.ts';

test('paths name clusters, and data does not', () => {
  const input = {
    lines: ['sales=hdfs://a:8020/x,webhdfs://b/y', 'hdfs://ann:hunter2@secret/x'],
    rows: [{ url: 'hdfs://row/x' }],
    file: { lines: ['hdfs://line/x'] },
    stream: Object.assign(Readable.from([]), { url: 'hdfs://stream/x' }),
  };
  expect(fileSystemSettings({ input, output: 'swebhdfs://c/out' })).toMatchObject({
    hdfs: { namedOrigins: 'hdfs://a:8020,swebhdfs://c,webhdfs://b' },
  });
});
