// `npm run soak -- yarn [CASES] [SEED]` compares `lisping submit` on a real single-node cluster
// with `lisping run` on generated cases. It runs every case, and exits with 1 if any of them
// differs.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { webHdfs, type Hdfs } from '@lisping/storage/hdfs';
import * as fc from 'fast-check';
import { startCluster, stopCluster, type HadoopCluster } from '@lisping/test-support/hadoop';
import {
  filesIn,
  loadCase,
  ALLOWED,
  PARAMETERS,
  partsIn,
  runLocally,
  type Case,
  type Outcome,
  withWarnings,
} from './case-runner.ts';
import { anyCase } from './cases.ts';
import { difference } from './compare.ts';

const BIN = fileURLToPath(new URL('../../../packages/cli/bin/lisping.js', import.meta.url));
/** A job spends most of its time waiting for containers and JVMs to start. */
const CONCURRENCY = 3;
const PRINTED_MAX = 64 * 1024 * 1024;

const cases = Number(process.argv[2] ?? 20);
const seed = Number(process.argv[3] ?? Date.now() % 0x7fff_ffff);
const begin = performance.now();
const print = (text: string): void => void process.stdout.write(`${text}\n`);
const minutes = (): string => ((performance.now() - begin) / 60_000).toFixed(1);

/** The cluster that cases are submitted to. */
interface Site {
  readonly cluster: HadoopCluster;
  readonly hdfs: Hdfs;
}

/** Returns null if the parts and counters are equal. */
async function differenceOn(site: Site, directory: string, testCase: Case): Promise<string | null> {
  const input = join(directory, 'input');
  mkdirSync(input, { recursive: true });
  for (const [name, bytes] of Object.entries(testCase.files)) {
    writeFileSync(join(input, name), bytes);
    // Use the same path in HDFS, because a job may emit its input file names.
    await site.hdfs.create(join(input, name), bytes);
  }
  const { job, file } = await loadCase(testCase.job);
  const local = await runLocally(job, testCase, input, join(directory, 'local'));
  const flags = [
    '--split-bytes',
    String(testCase.splitBytes),
    ...(job.source === null ? filesIn(input).flatMap((path) => ['--input', path]) : []),
    ...(job.reduce === null ? [] : ['--reduces', String(testCase.reduces)]),
  ];
  const hadoop = await submitted(site.cluster, directory, [file, ...flags]);
  return difference({ local, simulated: null, hadoop }, testCase);
}

async function submitted(
  cluster: HadoopCluster,
  directory: string,
  job: readonly string[],
): Promise<Outcome> {
  const [output, fetched] = [join(directory, 'hadoop'), join(directory, 'fetched')];
  const site = ['--resource-manager', cluster.resourceManager, '--namenode', cluster.nameNode];
  const parameters = Object.entries(PARAMETERS).map(([name, value]) => `--param=${name}=${value}`);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [
      BIN,
      'submit',
      ...job,
      ...site,
      ...parameters,
      ...ALLOWED.map((code) => `--allow=${code}`),
      '--output',
      output,
      '--fetch',
      fetched,
      '--json',
    ],
    { env: { ...process.env, HADOOP_USER_NAME: cluster.user }, maxBuffer: PRINTED_MAX },
  );
  // The documented --json output.
  const result = JSON.parse(stdout) as Parameters<typeof withWarnings>[0];
  return { ...partsIn(fetched), counters: withWarnings(result) };
}

function described({ job, files, splitBytes, reduces }: Case): string {
  const sizes = Object.values(files).map((bytes) => bytes.length);
  return `${job}, files of ${sizes.join(', ')} bytes, splits of ${splitBytes}, ${reduces} reduces`;
}

/** Returns the number of cases that differ. */
async function tryAll(site: Site, scratch: string): Promise<number> {
  const drawn = (await fc.sample(anyCase, { numRuns: cases, seed })).entries();
  let differences = 0;
  const work = async (): Promise<void> => {
    for (const [number, { combineBytes: _, ...given }] of drawn) {
      const directory = join(scratch, String(number));
      const found = await differenceOn(site, directory, given).catch(String);
      if (found !== null) differences++;
      print(`${number} after ${minutes()} min: ${described(given)}: ${found ?? 'equal'}`);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  return differences;
}

const { cluster, started } = await startCluster();
const hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
const scratch = mkdtempSync(join(tmpdir(), 'lisping-yarn-'));
try {
  const differences = await tryAll({ cluster, hdfs }, scratch);
  await hdfs.delete(scratch, { recursive: true });
  print(`${cases - differences} of ${cases} cases equal on YARN, seed ${seed}, ${minutes()} min`);
  process.exitCode = differences === 0 ? 0 : 1;
} finally {
  await hdfs.close();
  rmSync(scratch, { recursive: true, force: true });
  if (started) await stopCluster();
}
