// The command lines and properties with which Hadoop Streaming produces the bytes of `lisping run`.
import { asOnlyPass, job, outlinePass, type InputOutline, type PassOutline } from '@lisping/core';
import { DEFAULT_NAMING } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { planStreaming, type StreamingOptions } from './plan.ts';
import { inputModeOf } from './wire-format.ts';

const OUTLINE = outlinePass(asOnlyPass(job({ map() {}, reduce() {} })));
const plan = (options: Partial<StreamingOptions>) =>
  planStreaming({ outline: OUTLINE, reduces: 3, ...options });

test('overrides every default of a cluster that would change the output', () => {
  const text = 'org.apache.hadoop.io.Text';
  expect(plan({}).properties).toEqual({
    'mapreduce.job.reduces': '3',
    'mapreduce.map.output.key.class': text,
    'mapreduce.map.output.value.class': text,
    'mapreduce.job.output.key.class': text,
    'mapreduce.job.output.value.class': text,
    'mapreduce.job.ubertask.enable': 'false',
    'mapreduce.output.fileoutputformat.compress': 'false',
    'mapreduce.input.linerecordreader.line.maxlength': String(2 ** 31 - 1),
    'mapreduce.map.failures.maxpercent': '0',
    'mapreduce.reduce.failures.maxpercent': '0',
    'stream.map.input.ignoreKey': 'false',
    'stream.num.map.output.key.fields': '1',
    'stream.reduce.output': 'keyonlytext',
    'stream.reduce.output.reader.class': 'org.apache.hadoop.streaming.io.KeyOnlyTextOutputReader',
    'stream.jobconf.truncate.limit': '20000',
    'stream.stderr.reporter.prefix': 'lisping:order:',
  });
});

test("a job without reduce tasks has no reducer, and its mappers' lines are the output", () => {
  const { reducer, properties } = plan({ reduces: 0 });
  expect(reducer).toBeNull();
  expect(properties).toMatchObject({ 'stream.map.output': 'keyonlytext' });
  expect(Object.keys(properties).join()).not.toMatch(/stream\.reduce|key\.fields|partitioner/);
});

test('quotes the words of a command that Streaming would split', () => {
  const node = { map: ['/my node', "it's"], reduce: ['node', '--flag'] };
  expect(plan({ node })).toMatchObject({
    mapper: `"/my node" "it's" lisping-job.mjs map`,
    reducer: 'node --flag lisping-job.mjs reduce',
  });
});

test.each<[Partial<PassOutline['shuffle']>, string, string]>([
  [{ keyCodec: 'bytes' }, 'hash', '1'],
  [{ sortsValues: true }, 'first-field', '2'],
  // The partitioner would hash a byte that is not UTF-8 as U+FFFD.
  [{ sortsValues: true, keyCodec: 'bytes' }, 'token', '3'],
  [{ hasPartitioner: true }, 'token', '2'],
  [{ hasPartitioner: true, sortsValues: true }, 'token', '3'],
])('the shuffle %j partitions by %s, and sorts by %s fields', (changes, pairs, fields) => {
  const shuffle = { ...OUTLINE.shuffle, ...changes };
  const { settings, properties } = plan({ outline: { ...OUTLINE, shuffle } });
  expect(JSON.parse(settings)).toMatchObject({ pairs });
  expect(properties['stream.num.map.output.key.fields']).toBe(fields);
  expect(properties['mapreduce.partition.keypartitioner.options']).toBe(
    pairs === 'hash' ? undefined : '-k1,1',
  );
});

test('if tasks write their own files, Hadoop writes none, and commits them only with the job', () => {
  const naming = { ...DEFAULT_NAMING, compress: 'gzip' } as const;
  expect(plan({ writesFiles: true, naming }).properties).toMatchObject({
    'mapred.output.format.class': 'org.apache.hadoop.mapred.lib.NullOutputFormat',
    'mapreduce.fileoutputcommitter.algorithm.version': '1',
    'mapreduce.output.fileoutputformat.compress': 'false',
  });
});

test.each<[Partial<InputOutline>[], string]>([
  [[{}, {}], 'numbered-lines'],
  [[{ origin: null }], 'source'],
  [[{ origin: null }, {}], 'manifest'],
  [[{}, { acceptsLines: false }], 'manifest'],
  [[{ splitting: 'format' }], 'manifest'],
])('the inputs %j reach the mappers as %s', (changes, mode) => {
  const inputs = changes.map((each) => ({ ...OUTLINE.inputs[0]!, ...each }));
  expect(inputModeOf({ inputs })).toBe(mode);
});
