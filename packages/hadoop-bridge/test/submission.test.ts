// Whole submissions to a stub cluster: what the tasks get, what is committed, and what remains
// after a failure, a kill or a resumed run.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { job, LispingError, pipeline, sum } from '@lisping/core';
import { read } from '@lisping/core/dataset';
import { csv, lines, parquet, wholeFiles } from '@lisping/core/formats';
import { toLocation } from '@lisping/storage/io';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { variations } from '@lisping/test-support/cases';
import { readSettings } from '../src/streaming/program.ts';
import type { Submission } from '../src/submit/submission.ts';
import { jobEnded } from './support/history-file.ts';
import { pathOnCluster } from './support/staged-job.ts';
import { StubCluster, type StubApplication } from './support/stub-cluster.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

const INPUT = { '/in/1': 'the hello the\n', '/in/2': 'a the' };
const WORD_COUNT = job({
  name: 'count',
  map(line, emit) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  reduce: (word, counts: Iterable<number>, emit) => emit(word, sum(counts)),
});
const COUNTS = { _SUCCESS: '', 'part-00000': 'a\t1\nhello\t1\nthe\t3\n' };

const COPY = job({
  name: 'copy',
  map: ([word, n]: readonly [string, number], emit) => emit(word, n),
});
const TWO_PASSES = pipeline([WORD_COUNT, COPY]);
const FAILED = { state: 'FINISHED', finalStatus: 'FAILED', diagnostics: 'Task failed' } as const;
const APPS = '/ws/v1/cluster/apps';

const settingsOf = ({ cache }: StubApplication) => readSettings(cache.get('lisping-job.mjs')!);

describe('a job that succeeds', () => {
  test("has Hadoop's parts, reports its steps, and leaves only its output", async () => {
    const cluster = await StubCluster.start(INPUT);
    const properties = { 'fs.permissions.umask-mode': '027' };
    const result = await cluster.submit(WORD_COUNT, { properties, settings: { reduces: 3 } })
      .result;

    const parts = { 'part-00000': '', 'part-00001': 'the\t3\n', 'part-00002': 'a\t1\nhello\t1\n' };
    expect(cluster.hdfs.texts('/out')).toEqual({ _SUCCESS: '', ...parts });
    expect(cluster.hdfs.stat('/out')?.permission).toBe('750');
    expect(cluster.remains()).toEqual(['out']);
    const application = 'application_1_1';
    expect(result).toMatchObject({
      output: '/out',
      via: 'http',
      applications: [application],
      inputRecords: 2,
      warnings: [],
      passes: [{ ranOn: 'yarn', application, reused: false }],
      parts: Object.entries(parts).map(([name, text], records) => ({
        name,
        records,
        bytes: text.length,
        sha256: createHash('sha256').update(text).digest('hex'),
      })),
    });
    expect(cluster.events.filter(({ kind }) => kind !== 'progress')).toMatchObject([
      { kind: 'route', via: 'http' },
      { kind: 'pass', total: 1, ranOn: 'yarn' },
      { kind: 'submitted', application },
      { kind: 'accepted', application },
      { kind: 'note', text: `Tracking URL: ${cluster.url}/proxy/${application}/` },
    ]);
    expect(cluster.events).toContainEqual({
      kind: 'progress',
      progress: expect.objectContaining({ phase: 'map', tasks: { done: 1, total: 2 } }),
    });
  });

  test("gets the user's queue, properties, parameters, variables and side files", async () => {
    const cluster = await StubCluster.start({ ...INPUT, '/side/linked.txt': 'linked' });
    const local = join(temporaryDirectory(), 'uploaded.csv');
    writeFileSync(local, 'uploaded');
    const properties = {
      'mapreduce.map.memory.mb': '4096',
      'mapreduce.map.java.opts': '-server',
      'mapreduce.map.output.compress': 'false',
    };
    const files = { a: 'hdfs:///side/linked.txt', b: local };
    const settings = { parameters: { day: '1' }, env: { CITY: 'Oslo' }, files };
    await cluster.submit(WORD_COUNT, { queue: 'etl', properties, settings }).result;

    const application = cluster.applications[0]!;
    expect(application.body).toMatchObject({ queue: 'etl', 'application-name': 'count' });
    expect(application.properties).toMatchObject({
      ...properties,
      'mapreduce.job.queuename': 'etl',
      'mapreduce.map.java.opts': expect.stringMatching(/^-XX.* -server -Xmx820m$/),
      'mapreduce.reduce.memory.mb': '2503',
      'stream.map.streamprocessor': expect.stringContaining('node+--max-old-space-size%3D3126+'),
      'stream.reduce.streamprocessor':
        'node+--max-old-space-size%3D256+--disable-wasm-trap-handler+--wasm-max-mem-pages%3D4096+lisping-job.mjs+reduce',
    });
    const { parameters, environment, files: links = {} } = settingsOf(application);
    expect(parameters).toMatchObject({ day: '1' });
    expect(environment.passed).toMatchObject({ CITY: 'Oslo' });
    const texts = Object.values(links).map((link) => application.cache.get(link)?.toString());
    expect(texts).toEqual(['linked', 'uploaded']);
  });

  test('gives each split the header of its file, and each record to one task', async () => {
    const cluster = await StubCluster.start({
      '/in/a b': 'x,y\n1,2\n3,4\n5,6\n',
      '/in/c.gz': gzipSync('y,x\n8,7\n'),
      '/in/part-00001.gz': '', // a task without rows writes no header
    });
    const columns = job({
      input: csv({ header: true, quotedNewlines: false }),
      map: ({ x, y }, emit, { input }) => emit(String(x), `${y} ${input.file} ${input.offset}`),
      reduce: (x, values: Iterable<string>, emit) => emit(`${x} ${[...values].join()}`),
    });
    await cluster.submit(columns, { settings: { splitBytes: 8 } }).result;
    expect(cluster.hdfs.read('/out/part-00000').toString()).toBe(
      '1 2 /in/a b 4\n3 4 /in/a b 8\n5 6 /in/a b 12\n7 8 /in/c.gz 4\n',
    );
    expect(cluster.remains()).toEqual(['out']);
  });

  test.each([
    ["Hadoop's", {}, ['the 1 2 3\n', 'a 1 2 3\n', '']],
    [
      'its own',
      { partition: (key: unknown) => (key === 'a' ? 0 : 2) },
      ['a 1 2 3\n', '', 'the 1 2 3\n'],
    ],
  ])('sorts values, with %s partitions', async (_, partitioning, parts) => {
    const cluster = await StubCluster.start({ '/in/f': '2\n3\n1\n' });
    const sorting = job({
      ...partitioning,
      reduces: 3,
      sortValues: true,
      map(line, emit) {
        for (const key of ['the', 'a']) emit(key, line);
      },
      reduce: (key, values, emit) => emit([key, ...values].join(' ')),
    });
    await cluster.submit(sorting).result;
    expect(Object.values(cluster.hdfs.texts('/out')).slice(1)).toEqual(parts);
  });

  test('needs no input if it has a source', async () => {
    const cluster = await StubCluster.start();
    const generating = job({ source: ['a', 'b'], map: (item, emit) => emit(item) });
    await cluster.submit(generating, { inputs: [] }).result;
    expect(cluster.hdfs.texts('/out')).toEqual({ _SUCCESS: '', 'part-00000': 'a\nb\n' });
  });

  test('compresses its parts, and fetches them', async () => {
    const cluster = await StubCluster.start(INPUT);
    const fetch = toLocation(join(temporaryDirectory(), 'copy'));
    const { parts } = await cluster.submit(WORD_COUNT, { compress: 'gzip', fetch }).result;
    expect(parts).toMatchObject([{ name: 'part-00000.gz', records: 3 }]);
    expect(readdirSync(fetch).sort()).toEqual(['_SUCCESS', 'part-00000.gz']);
    const fetched = gunzipSync(readFileSync(join(fetch, 'part-00000.gz')));
    expect(fetched.toString()).toBe(COUNTS['part-00000']);
  });

  test('replaces only the partitions that a dataset writes, through tasks that read and write HDFS', async () => {
    const cluster = await StubCluster.start({
      '/in/1': 'a,1\n',
      '/in/2': 'b,2\na,3\n',
      '/out/key=a/part-00000.csv': 'old\n',
      '/out/key=c/part-00000.csv': 'kept\n',
    });
    const rows = read('rows', lines()).map((line) => ({
      key: line.charAt(0),
      value: line.charAt(2),
    }));
    const program = rows.write(csv({ columns: ['value'] }), { partitionBy: ['key'] });
    const { parts } = await cluster.submit(program, { mode: { kind: 'replace-written' } }).result;
    expect(cluster.hdfs.texts('/out')).toEqual({
      _SUCCESS: '',
      'key=a/part-00000.csv': '1\n3\n',
      'key=b/part-00000.csv': '2\n',
      'key=c/part-00000.csv': 'kept\n',
    });
    expect(parts.map(({ name, records }) => [name, records])).toEqual([
      ['key=a/part-00000.csv', 2],
      ['key=b/part-00000.csv', 1],
    ]);
    expect(cluster.applications.at(-1)?.properties).toMatchObject({
      'mapreduce.fileoutputcommitter.marksuccessfuljobs': 'false',
    });
    expect(cluster.remains()).toEqual(['out']);
  });

  test('reads the columns of partition directories, and a file that is in two inputs once for each', async () => {
    const cluster = await StubCluster.start({ '/in/day=1/f': 'a\n' });
    const format = csv({ columns: ['name'], quotedNewlines: false });
    const days = read('all', format).map((row) => `all ${Object.values(row).join()}`);
    const names = read('one', lines()).map((line) => `one ${line}`);
    const inputs = ['all=/in', 'one=/in/day=1/f'];
    const settings = { splitBytes: 2 }; // Hadoop could read these splits itself
    await cluster.submit(days.union(names).write(lines()), { inputs, settings }).result;
    await cluster.submit(days.write(lines()), { output: '/days', settings }).result;
    const rowsIn = (path: string) =>
      Object.values(cluster.hdfs.texts(path)).join('').split('\n').sort();
    expect(rowsIn('/out')).toEqual(['', 'all a,1', 'one a']);
    expect(rowsIn('/days')).toEqual(['', 'all a,1']);
  });

  test('with more steps than Hadoop has counters, counts its filter before its maps', async () => {
    const cluster = await StubCluster.start(INPUT);
    let rows = read('rows', lines());
    for (let step = 0; step < 130; step++) rows = rows.map((line) => line);
    const program = rows.filter((line) => line === 'a the').write(lines());
    const { passOperators = [] } = await cluster.submit(program).result;
    const ofMaps = Array.from({ length: 130 }, (_, step) => (step < 6 ? 2 : null));
    expect(passOperators.map(({ rowsOut }) => rowsOut)).toEqual([2, ...ofMaps, 1]);
  });

  test('appends to a new lake table beside an unfinished append, and only once under one name', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.configuration.set('fs.permissions.umask-mode', '027');
    const rows = read('rows', lines()).map((line) => ({ line }));
    const program = rows.write(parquet({ schema: { line: 'string' } }));
    const append = (name: string) =>
      cluster.submit(program, { output: '/lake/t', delta: true, mode: { kind: 'append', name } })
        .result;
    cluster.intercept = ({ path }) => (path === `${APPS}/application_1_1` ? [503] : undefined);
    await expect(append('first')).rejects.toThrow('Lost contact');
    expect(cluster.hdfs.stat('/lake')?.permission).toBe('750');
    expect((await append('second')).parts).toMatchObject([{ records: 2 }]);
    expect(await append('second')).toMatchObject({ applications: [], parts: [] });
    expect(cluster.hdfs.list('/lake/t/_delta_log')).toEqual([`${'0'.repeat(20)}.json`]);
  });

  test('compares the rows of a repeated append that has a variable', async () => {
    const cluster = await StubCluster.start(INPUT);
    const append = (suffix: string) => {
      const rows = read('rows', lines()).map((line) => ({ line: line + suffix }));
      return cluster.submit(rows.write(parquet({ schema: { line: 'string' } })), {
        output: '/lake/t',
        delta: true,
        mode: { kind: 'append', name: 'a' },
        settings: { env: { SUFFIX: suffix } },
      }).result;
    };
    await append('x');
    expect(await append('x')).toMatchObject({ commit: { isDuplicate: true }, parts: [] });
    await expect(append('y')).rejects.toThrow('which had other rows');
    expect(cluster.hdfs.list('/lake/t')).toHaveLength(2);
  });

  test('stops at a pass without counters, and repeats only that pass', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.editCounters = (counters) => (cluster.applications.length === 2 ? [] : counters);
    await expect(cluster.submit(TWO_PASSES).result).rejects.toMatchObject({
      code: 'LISPING_E_STOPPED',
      hint: expect.stringMatching(/--allow LISPING_W_NO_COUNTERS.*repeat the command/s),
    });
    expect(cluster.hdfs.stat('/out')).toBeUndefined();
    const { applications } = await cluster.submit(TWO_PASSES).result;
    expect(applications).toEqual(['application_1_1', 'application_1_3']);
    expect(cluster.remains()).toEqual(['out']);
  });

  test('resumes without counters if that is allowed, and reports no count of its input', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.editCounters = () => null;
    await expect(cluster.submit(WORD_COUNT).result).rejects.toThrow('LISPING_W_NO_COUNTERS');
    const settings = { allow: ['LISPING_W_NO_COUNTERS'] } as const;
    expect(await cluster.submit(WORD_COUNT, { settings }).result).toMatchObject({
      inputRecords: null,
      warnings: [{ code: 'LISPING_W_NO_COUNTERS' }],
      parts: [{ records: 3 }],
    });
  });

  test('replaces no rows if its input has only a header', async () => {
    const cluster = await StubCluster.start({ '/in/header': 'id\n', '/out/part-00000': '1\n' });
    const program = read('ids', csv({ header: true })).aggregate((a) => ({ total: a.count() }));
    const mode = { kind: 'replace-unpartitioned' } as const;
    await expect(cluster.submit(program, { inputs: ['/in/header'], mode }).result).rejects.toThrow(
      'LISPING_W_EMPTY_INPUT',
    );
    expect(cluster.remains()).toEqual(['out']);
  });
});

describe('the preflight', () => {
  type Options = Parameters<StubCluster['submit']>[1];

  test.each<[string, string, Options, ((cluster: StubCluster) => unknown)?]>([
    ['LISPING_E_OUTPUT_EXISTS', '/in/1', { output: '/in/1', inputs: ['/in/2'] }],
    ['LISPING_E_INPUT_MISSING', '/user/ann/nothing', { inputs: ['nothing'] }],
    ['LISPING_E_CONFIG', 'is not on this cluster', { inputs: ['hdfs://other/in'] }],
    ['LISPING_E_CONFIG', 'is reserved', { properties: { 'mapreduce.job.maps': '1' } }],
    ['LISPING_E_YARN', 'Unknown queue', { queue: 'none' }],
    ['LISPING_E_YARN', '8193 MB', { properties: { 'mapreduce.reduce.memory.mb': '8193' } }],
    ['LISPING_E_HDFS_PATH', 'The output path', { output: '/${user.name}' }],
    ['LISPING_E_HDFS_PATH', 'The input path', {}, ({ hdfs }) => hdfs.write('/in/${a}', 'x')],
    [
      'LISPING_E_HDFS_DENIED',
      'Cannot create the output directory',
      { output: '/tmp/new/out' },
      ({ hdfs }) => hdfs.readOnly.add('/tmp'),
    ],
  ])('fails with %s (%s) before it writes anything', async (code, text, options, prepare) => {
    const cluster = await StubCluster.start(INPUT);
    prepare?.(cluster);
    const writes: string[] = [];
    cluster.intercept = ({ method, path }) => {
      if (method !== 'GET' && !path.endsWith('/new-application')) writes.push(path);
      return undefined;
    };
    await expect(cluster.submit(WORD_COUNT, options).result).rejects.toMatchObject({
      code,
      message: expect.stringContaining(text),
    });
    expect(writes).toEqual([]);
  });

  test('accepts a writable directory in a read-only one', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.hdfs.readOnly.add('/');
    const properties = { 'mapreduce.reduce.memory.mb': '8192' };
    await cluster.submit(WORD_COUNT, { inputs: ['/in/?'], output: '/in/out', properties }).result;
    expect(cluster.hdfs.texts('/in/out')).toEqual(COUNTS);
  });
});

describe('a job that fails', () => {
  test.each<[string, string, (cluster: StubCluster, application: StubApplication) => unknown]>([
    [
      'LISPING_E_HADOOP_JOB',
      'application_1_1 failed: Task failed',
      (_, application) => {
        application.status = FAILED;
      },
    ],
    [
      'LISPING_E_YARN',
      'application_1_1 was killed: Over its lifetime',
      (_, application) => {
        application.status = {
          ...FAILED,
          finalStatus: 'KILLED',
          diagnostics: 'Over\nits lifetime',
        };
      },
    ],
    [
      'LISPING_E_HADOOP_JOB',
      'Hadoop sent 7 records to the tasks, but they read 0',
      async (cluster, application) => {
        cluster.editCounters = (counters) => counters.filter(({ name }) => name !== 'records_read');
        await cluster.finish(application);
      },
    ],
    [
      'LISPING_E_INPUT_CHANGED',
      '/in/1',
      async (cluster, application) => {
        cluster.hdfs.write('/in/1', 'the other the\n');
        await cluster.finish(application);
      },
    ],
  ])('leaves nothing: %s, %s', async (code, text, onRunning) => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = (application) => onRunning(cluster, application);
    const submission = cluster.submit(WORD_COUNT);
    await expect(submission.result).rejects.toMatchObject({
      code,
      message: expect.stringContaining(text),
    });
    expect(submission.mayRun()).toBe(false);
    expect(cluster.remains()).toEqual([]);
  });

  test('keeps an output that another job has completed meanwhile', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = (application) => {
      cluster.hdfs.write('/out/_SUCCESS', '');
      application.status = FAILED;
    };
    await expect(cluster.submit(WORD_COUNT).result).rejects.toThrow('Task failed');
    expect(cluster.hdfs.list('/out')).toEqual(['_SUCCESS']);
  });

  test('keeps an output that another client has created after the preflight', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.intercept = ({ query }) => {
      if (query.get('op') === 'MKDIRS') cluster.hdfs.write('/out/theirs', '');
      return undefined;
    };
    await expect(cluster.submit(WORD_COUNT).result).rejects.toMatchObject({
      code: 'LISPING_E_OUTPUT_EXISTS',
    });
    expect(cluster.hdfs.list('/out')).toEqual(['theirs']);
  });

  test('keeps its finished pass if another job has written its output meanwhile', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = async (application) => {
      cluster.hdfs.write('/out/part-00000', 'theirs');
      await cluster.finish(application);
    };
    await expect(cluster.submit(WORD_COUNT).result).rejects.toMatchObject({
      code: 'LISPING_E_OUTPUT_EXISTS',
    });
    expect(cluster.hdfs.texts('/out')).toEqual({ 'part-00000': 'theirs' });
    cluster.hdfs.delete('/out');
    await cluster.submit(WORD_COUNT).result;
    expect(cluster.applications).toHaveLength(1);
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
    expect(cluster.remains()).toEqual(['out']);
  });

  test('commits nothing if its directory has a part too many', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = async (application) => {
      await cluster.finish(application);
      const directory = application.properties['mapreduce.output.fileoutputformat.outputdir'];
      cluster.hdfs.write(`${pathOnCluster(directory)}/part-00001`, '');
    };
    await expect(cluster.submit(WORD_COUNT).result).rejects.toThrow('Found 2 parts');
    expect(cluster.remains()).toEqual([]);
  });

  test('keeps all files if the client loses contact, since the job may be running', async () => {
    const cluster = await StubCluster.start();
    cluster.onRunning = () => {
      cluster.intercept = ({ path }) => (path.startsWith(APPS) ? [503] : undefined);
    };
    const submission = cluster.submit(job({ source: ['a'], map() {} }), { inputs: [] });
    await expect(submission.result).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
    expect(submission.mayRun()).toBe(true);
    expect(cluster.remains()).toEqual(['run', 'job_1_1', 'log']);
  });
});

describe('through the hadoop command', () => {
  /** Submits with a command that records its arguments, and fails. */
  async function failThrough(cluster: StubCluster, inputs: string[], properties = {}) {
    const directory = temporaryDirectory();
    const file = join(directory, 'arguments');
    const command = `#!/bin/sh\necho "$@" > ${file}\nexit 5\n`;
    writeFileSync(join(directory, 'hadoop'), command, { mode: 0o755 });
    vi.stubEnv('HADOOP_STREAMING_JAR', 'streaming.jar');
    onTestFinished(() => void vi.unstubAllEnvs());
    const environment = { PATH: directory, HADOOP_STREAMING_JAR: 'streaming.jar' };
    const options = { via: 'cli', inputs, properties, environment } as const;
    await expect(cluster.submit(COPY, options).result).rejects.toThrow('could not submit');
    return readFileSync(file, 'utf8');
  }

  test.each(['yarn.scheduler.maximum-allocation-mb', 'yarn.nodemanager.resource.memory-mb'])(
    'requests no container that is larger than %s',
    async (name) => {
      const words = await failThrough(await StubCluster.start(INPUT), ['/in'], { [name]: '1200' });
      for (const size of ['map.memory', 'reduce.memory', 'am.resource'])
        expect(words).toContain(`mapreduce.${size}.mb=1200 `);
    },
  );

  test("passes the user's patterns", async () => {
    const cluster = await StubCluster.start(INPUT);
    expect(await failThrough(cluster, ['/in/?'])).toContain(' -input /in/? -output /.lisping-run-');
  });

  test('passes a manifest for a file that Hadoop hides, and lets the mappers number their own parts', async () => {
    const cluster = await StubCluster.start({ '/in/_a=1': 'a' });
    expect(await failThrough(cluster, ['/in/_a=1'])).toMatch(
      /lisping-hdfs\.mjs -input \S+manifest-0 -inputformat \S+ -outputformat \S+NullOutputFormat /,
    );
    expect(cluster.remains()).toEqual([]);
  });
});

describe('with Kerberos', () => {
  async function startSecure(): Promise<StubCluster> {
    const cluster = await StubCluster.start(INPUT);
    cluster.hdfs.user = 'kerberos-user';
    cluster.configuration.set('hadoop.security.authentication', 'kerberos');
    cluster.configuration.set('yarn.resourcemanager.principal', 'rm/_HOST@REALM');
    return cluster;
  }

  test("the job runs as the ticket's user, with a token that YARN cancels", async () => {
    const cluster = await startSecure();
    await cluster.submit(job({ input: wholeFiles(), map() {} })).result;
    const { body, properties } = cluster.applications[0]!;
    expect(settingsOf(cluster.applications[0]!).hdfs).toEqual({
      nameNodes: [cluster.url],
      user: 'kerberos-user',
      authority: 'nn:8020',
      ca: null,
    });
    const tokens = body['am-container-spec'].credentials.tokens?.entry.map(({ value }) => value);
    expect(tokens).toHaveLength(1);
    expect([...cluster.hdfs.tokens]).toEqual(tokens);
    expect(properties).toMatchObject({
      'mapreduce.job.user.name': 'kerberos-user',
      'hadoop.http.filter.initializers': expect.stringMatching(/\.AmFilterInitializer$/),
    });
  });

  test.each(['refuses', 'fails'])(
    'the client cancels the token and leaves nothing, if YARN %s the application at once',
    async (how) => {
      const cluster = await startSecure();
      cluster.intercept = ({ path }) => {
        if (how === 'refuses') return path === APPS ? [400, 'No access'] : undefined;
        const app = { state: 'FAILED', finalStatus: 'FAILED', diagnostics: 'No access', queue: '' };
        return path === `${APPS}/application_1_1` ? [200, { app }] : undefined;
      };
      await expect(cluster.submit(WORD_COUNT).result).rejects.toThrow(/rejected .*No access/);
      expect([...cluster.hdfs.tokens, ...cluster.remains()]).toEqual([]);
      expect(cluster.hdfs.texts('/tmp')).toEqual({});
    },
  );
});

// The REST API turns a missing priority into -1 (ApplicationSubmissionContextInfo.java).
describe('the priority of an application', () => {
  test.each([
    [2, {}],
    [4, { queue: 'root.etl' }],
    [1, { queue: 'etl', properties: { 'mapreduce.job.priority': 'VERY_LOW' } }],
  ])('is %i with %j', async (priority, options) => {
    const cluster = await StubCluster.start(INPUT);
    await cluster.submit(WORD_COUNT, options).result;
    expect(cluster.applications[0]?.body.priority).toBe(priority);
  });

  test.each([
    [4, 'etl'],
    [0, 'created-on-demand'],
  ])('is %i if the configuration names the queue %s', async (priority, queue) => {
    const cluster = await StubCluster.start(INPUT);
    cluster.configuration.set('mapreduce.job.queuename', queue);
    await cluster.submit(WORD_COUNT).result;
    expect(cluster.applications[0]?.body.priority).toBe(priority);
  });
});

describe('an application that YARN forgets', () => {
  async function forgetAfter(end: (cluster: StubCluster, application: StubApplication) => unknown) {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = async (application) => {
      await end(cluster, application);
      application.isForgotten = true;
    };
    return cluster;
  }

  test('is committed if its history file says that it has succeeded', async () => {
    const cluster = await forgetAfter((each, application) => each.finish(application));
    await cluster.submit(WORD_COUNT).result;
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
  });

  test('is found even if the client has never seen it in YARN', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.intercept = ({ path }) => {
      if (path !== `${APPS}/application_1_1`) return undefined;
      void cluster.finish(cluster.applications[0]!);
      return [404];
    };
    await cluster.submit(WORD_COUNT).result;
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
  });

  test.each([
    ['failed: No room', [jobEnded('FAILED', 'No room')]],
    ['application_1_1 was killed', [jobEnded('KILLED')]],
    ['YARN has no record of application_1_1, and the job has not recorded its end', []],
  ])('commits nothing otherwise: %s', async (message, events) => {
    const cluster = await forgetAfter((each, application) =>
      each.writeHistory(application, events),
    );
    await expect(cluster.submit(WORD_COUNT).result).rejects.toThrow(message);
    expect(cluster.hdfs.stat('/out')).toBeUndefined();
  });
});

describe('an interruption', () => {
  /** Interrupts a submission when the cluster gets the first request that matches `pattern`. */
  function interruptAt(cluster: StubCluster, submission: Submission, pattern: RegExp) {
    const { intercept } = cluster;
    submission.result.catch(() => undefined); // `interrupt` reports the outcome
    return new Promise((resolve) => {
      cluster.intercept = (request) => {
        if (!pattern.test(request.target)) return intercept(request);
        cluster.intercept = intercept;
        resolve(submission.interrupt());
        return intercept(request);
      };
    });
  }

  test.each([
    [/^\/conf/, 'Interrupted before YARN accepted the job', []],
    [/op=CHECKACCESS/, 'Interrupted before YARN accepted the job', []],
    [/job\.xml/, 'Interrupted before YARN accepted the job', []],
    [/apps\?/, 'Interrupted and killed application_1_1', ['KILLED']],
    [/^\/proxy/, 'Interrupted and killed application_1_1', ['KILLED']],
  ])('at the request %s leaves nothing', async (pattern, message, states) => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = () => {};
    const error = await interruptAt(cluster, cluster.submit(WORD_COUNT), pattern);
    expect(error).toMatchObject({ code: 'LISPING_E_INTERRUPTED', message });
    expect(cluster.applications.map(({ status }) => status.state)).toEqual(states);
    expect(cluster.remains()).toEqual([]);
  });

  test('after the job has succeeded keeps its output', async () => {
    const cluster = await StubCluster.start(INPUT);
    const error = await interruptAt(
      cluster,
      cluster.submit(WORD_COUNT),
      /out\/part-00000\?op=OPEN/,
    );
    expect(error).toMatchObject({ message: 'Interrupted after application_1_1 had succeeded' });
    expect(await cluster.submit(WORD_COUNT).result).toMatchObject({ isOfEarlierRun: true });
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
  });

  test('whose kill YARN refuses says how to kill the job, and deletes nothing', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = () => {};
    cluster.intercept = ({ path }) => (path.endsWith('/state') ? [403] : undefined);
    const submission = cluster.submit(WORD_COUNT);
    expect(await interruptAt(cluster, submission, /^\/proxy/)).toMatchObject({
      message: expect.stringContaining('application_1_1 may still be running'),
      hint: expect.stringContaining('Kill it with `yarn application -kill application_1_1`.'),
    });
    expect(cluster.remains()).toEqual(['run', 'job_1_1', 'log']);
    cluster.applications[0]!.status = FAILED;
    await expect(submission.result).rejects.toThrow();
  });
});

describe('a run of two passes', () => {
  /**
   * Starts a run whose client loses contact during the second pass, and returns that pass's
   * application.
   */
  async function loseSecondPass(cluster: StubCluster): Promise<StubApplication> {
    const { onRunning, intercept } = cluster;
    cluster.onRunning = (application) => {
      if (cluster.applications.length === 1) return onRunning(application);
      cluster.intercept = ({ path }) => (path.startsWith(APPS) ? [503] : undefined);
      return undefined;
    };
    await expect(cluster.submit(TWO_PASSES).result).rejects.toMatchObject({
      hint: expect.stringMatching(/repeat the command.*once application_1_2 has ended/s),
    });
    cluster.onRunning = onRunning;
    cluster.intercept = intercept;
    return cluster.applications[1]!;
  }

  test('leaves nothing if its first pass fails', async () => {
    const cluster = await StubCluster.start(INPUT);
    cluster.onRunning = (application) => {
      application.status = FAILED;
    };
    await expect(cluster.submit(TWO_PASSES).result).rejects.toThrow('Task failed');
    expect(cluster.remains()).toEqual([]);
  });

  test.each([
    ['LISPING_E_HADOOP_JOB', ['run', 'log']],
    ['LISPING_E_STRICT', []],
    ['LISPING_E_EXPECTATION', []],
    ['LISPING_E_INPUT_CHANGED', []],
    ['LISPING_E_OUTPUT_DELETED', []],
  ] as const)('whose second pass fails with %s leaves %j', async (code, remains) => {
    const cluster = await StubCluster.start(INPUT);
    const submission = cluster.submit(TWO_PASSES, {
      onEvent(event) {
        if (event.kind === 'pass' && event.pass.index === 1) throw new LispingError(code, 'No');
      },
    });
    await expect(submission.result).rejects.toMatchObject({ code });
    expect(cluster.remains()).toEqual(remains);
  });

  test('is resumed, and adopts the application that is still running', async () => {
    const cluster = await StubCluster.start(INPUT);
    await loseSecondPass(cluster);
    expect(cluster.hdfs.stat('/out')).toBeUndefined();

    const { passes } = await cluster.submit(TWO_PASSES).result;
    expect(passes).toMatchObject([
      { application: 'application_1_1', reused: true },
      { application: 'application_1_2', reused: true },
    ]);
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
    expect(cluster.remains()).toEqual(['out']);
  });

  test('is resumed, and adopts the application that YARN has forgotten', async () => {
    const cluster = await StubCluster.start(INPUT);
    const application = await loseSecondPass(cluster);
    await cluster.finish(application);
    application.isForgotten = true;
    await cluster.submit(TWO_PASSES).result;
    expect(cluster.applications).toHaveLength(2);
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
    expect(cluster.remains()).toEqual(['out']);
  });

  test.each(variations([false, true]))(
    'is resumed with --allow-shrink, and repeats no pass, with delta: %s',
    async (delta) => {
      const words = Array.from({ length: 5000 }, (_, n) => `${n * 7919}\n`).join('');
      const cluster = await StubCluster.start({ '/in/all': words, '/in/late': '1\n' });
      const format = parquet({ schema: { word: 'string', day: 'int' } });
      const program = read('words', lines())
        .map((word) => ({ word, day: 1 }))
        .write(format, { partitionBy: ['day'] });
      const load = (input: string, options = {}) =>
        cluster.submit(program, {
          inputs: [input],
          mode: { kind: 'replace-written' },
          delta,
          ...options,
        }).result;
      await load('/in/all');
      await expect(load('/in/late')).rejects.toMatchObject({
        code: 'LISPING_E_SHRINK',
        hint: expect.stringMatching(/--allow-shrink.*repeat the command/s),
      });
      const started = cluster.applications.length;
      const result = await load('/in/late', { allowShrink: true });
      expect(result).toMatchObject({ parts: [{ records: 1 }], partitions: { replaced: 1 } });
      expect(cluster.applications).toHaveLength(started);
    },
  );

  test.each(
    variations<[string, (cluster: StubCluster, application: StubApplication) => unknown]>([
      [
        'has failed',
        (_, application) => {
          application.status = FAILED;
        },
      ],
      ['is unknown to YARN', (cluster) => cluster.applications.pop()],
      [
        'has no counters',
        async (cluster, application) => {
          cluster.editCounters = (counters) =>
            cluster.applications.length === 2 ? null : counters;
          await cluster.finish(application);
        },
      ],
    ]),
  )('repeats the pass if the adopted application %s', async (_, end) => {
    const cluster = await StubCluster.start(INPUT);
    await end(cluster, await loseSecondPass(cluster));
    const { applications } = await cluster.submit(TWO_PASSES).result;
    expect(applications).toEqual(['application_1_1', 'application_1_3']);
    expect(cluster.hdfs.texts('/out')).toEqual(COUNTS);
    expect(cluster.remains()).toEqual(['out']);
  });

  test('does not repeat a pass whose adopted application may still be running', async () => {
    const cluster = await StubCluster.start(INPUT);
    await loseSecondPass(cluster);
    cluster.intercept = ({ path }) => (path === `${APPS}/application_1_2` ? [503] : undefined);
    await expect(cluster.submit(TWO_PASSES).result).rejects.toThrow('Lost contact');
    expect(cluster.applications).toHaveLength(2);
  });
});
