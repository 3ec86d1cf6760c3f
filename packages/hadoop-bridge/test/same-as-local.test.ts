// Jobs and data that need care on Hadoop to give what a local run gives.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { job, sum, type Result } from '@lisping/core';
import { read } from '@lisping/core/dataset';
import { csv, jsonLines } from '@lisping/core/formats';
import { readResults } from '@lisping/runtime/host';
import { splitOrigin, type FileRef } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { attemptDirectory, taskEnvironment } from '../src/streaming/environment.ts';
import { pathOnCluster } from './support/staged-job.ts';
import { StubCluster } from './support/stub-cluster.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

const ids = read('ids', jsonLines({ schema: { id: 'int' } }));

test('a field of CSV output keeps its carriage return', async () => {
  const text = 'id,note\n1,"a\r\nb"\n2,c\n';
  const format = csv({ header: true, schema: { id: 'int', note: 'string' } });
  const cluster = await StubCluster.start({ '/in/1': text });
  await cluster.submit(read('notes', format).write(format)).result;
  expect(cluster.hdfs.texts('/out')).toEqual({ _SUCCESS: '', 'part-00000': text });
});

test('a task gets a path that its JVM cannot encode', async () => {
  const cluster = await StubCluster.start({ '/in/märz': '{"id":1}\n' });
  await cluster.submit(ids.map((_, { input }) => input.file)).result;
  expect(cluster.hdfs.texts('/out')['part-00000']).toContain('/in/märz');
  const attempt = '_temporary/1/_temporary/attempt_1_1_m_000000_0';
  const environment = taskEnvironment({ mapreduce_task_output_dir: `hdfs://nn/m?rz/${attempt}` });
  expect(attemptDirectory(environment, '/märz')).toBe(`hdfs:///märz/${attempt}`);
});

test('a task fails on a path that it does not know', async () => {
  const cluster = await StubCluster.start({ '/in/1': '{"id":1}\n', '/other': '{"id":2}\n' });
  cluster.onRunning = (application) => {
    for (const split of application.splits) Object.assign(split, { path: '/other' });
    return cluster.finish(application);
  };
  await expect(cluster.submit(ids).result).rejects.toThrow('/other, which is not in the plan');
});

test('parts are found at any depth of partitions', async () => {
  const cluster = await StubCluster.start({ '/in/1': '{"id":1}\n' });
  const rows = ids.map(({ id }) => ({ id, a: 1, b: 2, c: 3, d: 4 }));
  const { parts } = await cluster.run(
    rows.write(jsonLines(), { partitionBy: ['a', 'b', 'c', 'd'] }),
  );
  expect(parts).toMatchObject([{ name: 'a=1/b=2/c=3/d=4/part-00000', records: 1 }]);
});

test('a run fails if its tasks have counted rows, but left no part', async () => {
  const cluster = await StubCluster.start({ '/in/1': '{"id":1}\n' });
  cluster.onRunning = async (application) => {
    await cluster.finish(application);
    const output = application.properties['mapreduce.output.fileoutputformat.outputdir'];
    cluster.hdfs.delete(`${pathOnCluster(output)}/id=1`);
  };
  const partitioned = ids
    .map(({ id }) => ({ id, n: 1 }))
    .write(jsonLines(), { partitionBy: ['id'] });
  await expect(cluster.submit(partitioned).result).rejects.toThrow('wrote 1 row, but');
  expect(cluster.remains()).toEqual([]);
});

test('final gets the typed pairs of all tasks in order, which are not committed', async () => {
  const cluster = await StubCluster.start({ '/in/1': '2\n3\n3\n' });
  const counts = job({
    map: (line, emit) => emit(line, 1),
    combine: sum,
    reduce: (line, ones, emit) => emit(line, sum(ones)),
    final() {},
  });
  const pairs: Result[] = [];
  const callFinal = async (_pass: number, files: readonly FileRef[]): Promise<void> => {
    const copy = join(temporaryDirectory(), 'results');
    const contents = files.map(({ location }) => cluster.hdfs.read(splitOrigin(location)[1]));
    writeFileSync(copy, Buffer.concat(contents));
    pairs.push(...readResults([copy]));
  };
  await cluster.submit(counts, { callFinal, settings: { reduces: 2 } }).result;
  expect(pairs).toEqual([
    ['3', 2],
    ['2', 1],
  ]);
  expect(cluster.hdfs.list('/out')).toEqual(['_SUCCESS', 'part-00000', 'part-00001']);
});
