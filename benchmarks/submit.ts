// Times `submit` over HTTP until YARN accepts the job, alternating with the `hadoop` command on the
// same files. Each job is killed once it is accepted.
// Arguments: ResourceManager URL, rounds. Environment: LISPING_NAMENODE, HADOOP_HOME, HADOOP_STREAMING_JAR.
import { execFile, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import {
  bundleForHadoop,
  createHdfsResolver,
  submit,
  webHdfs,
  type PortableBundle,
  type SubmitEvent,
} from '@lisping/hadoop-bridge';
import { loadJob } from '@lisping/runtime';
import { median } from './median.ts';

const EXAMPLE = fileURLToPath(new URL('../../examples/word-count/job.ts', import.meta.url));
const copyOf = (name: string): string => import.meta.resolve(name);
const RUNNING = { lisping: copyOf('lisping'), 'lisping/job': copyOf('lisping/job') };

/** The settings that both submission methods share. */
interface Bench {
  readonly user: string;
  /** Path in HDFS. */
  readonly directory: string;
  readonly bundle: PortableBundle;
  readonly resourceManager: string;
  readonly nameNodes: readonly string[];
}

/** Rounds that are discarded while the JVMs warm up. */
const WARM_UP = 3;

async function main(resourceManager: string, rounds: number): Promise<void> {
  const placeOf = createHdfsResolver({ nameNode: undefined, environment: process.env });
  const { options, path } = placeOf('lisping-benchmark-submit');
  const { nameNodes, user = '' } = options;
  const hdfs = webHdfs(options);
  const bundle = await bundleForHadoop({ file: EXAMPLE, jobApi: RUNNING['lisping/job'] });
  const bench = { user, directory: path, bundle, resourceManager, nameNodes };
  await hdfs.create(`${path}/in/text`, Buffer.from('to be or not to be\n'), { overwrite: true });
  const times = { http: [] as number[], upload: [] as number[], hadoop: [] as number[] };
  for (let round = -WARM_UP; round < rounds; round++) {
    const { http, upload } = await overHttp(bench, `${round}-http`);
    const hadoop = await byHadoop(bench, `${round}-hadoop`);
    if (round < 0) continue;
    times.http.push(http);
    times.upload.push(upload);
    times.hadoop.push(hadoop);
  }
  await hdfs.delete(path, { recursive: true });
  await hdfs.close();
  console.log(`${process.version}, ${cpus()[0]?.model ?? 'unknown'}, ${cpus().length} cores`);
  console.log(`seconds until accepted, ${rounds} interleaved rounds: median (min, max)`);
  for (const [name, values] of Object.entries(times))
    console.log(`${name.padEnd(8)} ${figures(values)}`);
  const [http, upload, hadoop] = [median(times.http), median(times.upload), median(times.hadoop)];
  console.log(`excluding upload  ${(http - upload).toFixed(3)} s`);
  console.log(`hadoop : http     ${(hadoop / http).toFixed(1)}`);
}

/** Returns the seconds until the job is accepted, and the part of them spent uploading. */
async function overHttp(bench: Bench, name: string): Promise<{ http: number; upload: number }> {
  const { directory, bundle, resourceManager, nameNodes, user } = bench;
  const { jobs } = await loadJob(EXAMPLE, RUNNING);
  const began = performance.now();
  const at: Partial<Record<SubmitEvent['kind'], number>> = {};
  const submission = submit({
    passes: jobs.map((job) => ({ job, reduces: 2 })),
    bundle,
    inputs: [`${directory}/in`],
    output: `${directory}/${name}`,
    splitBytes: 1 << 27,
    parameters: {},
    properties: {},
    resourceManager,
    nameNodes,
    user,
    via: 'http',
    queue: null,
    shipNode: false,
    fetch: null,
    onEvent: ({ kind }) => {
      at[kind] = (performance.now() - began) / 1000;
      if (kind === 'accepted') void submission.kill();
    },
  });
  await submission.result.catch(() => undefined); // The kill rejects the result.
  const { pass = Number.NaN, submitted: uploaded = Number.NaN, accepted = Number.NaN } = at;
  return { http: accepted, upload: uploaded - pass };
}

async function byHadoop({ directory, bundle }: Bench, name: string): Promise<number> {
  const hadoop = join(process.env['HADOOP_HOME'] ?? '', 'bin/hadoop');
  const local = await mkdtemp(join(tmpdir(), 'lisping-benchmark-'));
  try {
    const script = join(local, 'lisping-job.mjs');
    await writeFile(script, bundle.code);
    const jar = process.env['HADOOP_STREAMING_JAR'] ?? '';
    const files = ['-files', script, '-D', 'mapreduce.job.reduces=2'];
    const programs = [
      '-mapper',
      'node lisping-job.mjs map',
      '-reducer',
      'node lisping-job.mjs reduce',
    ];
    const places = ['-input', `${directory}/in`, '-output', `${directory}/${name}`];
    const began = performance.now();
    const child = spawn(hadoop, ['jar', jar, ...files, ...programs, ...places], {
      env: { ...process.env, HADOOP_ROOT_LOGGER: 'INFO,console' },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    for await (const line of createInterface({ input: child.stderr })) {
      const [, application] = /Submitted application (application_\d+_\d+)/.exec(line) ?? [];
      if (application === undefined) continue;
      const took = (performance.now() - began) / 1000;
      child.kill();
      const job = application.replace('application', 'job');
      await promisify(execFile)(hadoop, ['org.apache.hadoop.mapred.JobClient', '-kill', job]);
      return took;
    }
    throw new Error('hadoop submitted nothing');
  } finally {
    await rm(local, { recursive: true, force: true });
  }
}

function figures(values: readonly number[]): string {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return `${median(values).toFixed(3)} (${least.toFixed(3)}, ${most.toFixed(3)})`;
}

await main(process.argv[2] ?? 'http://localhost:8088', Number(process.argv[3] ?? 10));
