// Times a word count on the test cluster, from submission to the end: as a Lisping job, as Python
// Streaming scripts, and in Java. Arguments: MB, rounds, and the peers to run if not all.
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { webHdfs } from '@lisping/storage/hdfs';
import { javaHome, streamingJar } from '@lisping/test-support/hadoop';
import { writeText } from '../compare/workloads.ts';
import { median } from '../median.ts';

const [megabytes = 256, rounds = 3] = process.argv.slice(2, 4).map(Number);
const peers = process.argv.slice(4);
const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const SOURCES = join(ROOT, 'benchmarks/hadoop');
const REDUCES = 2;
/** Unlike the test cluster's own options, these leave the optimizing compiler on. */
const JVM_OPTIONS = ['map', 'reduce'].map(
  (side) => `mapreduce.${side}.java.opts=-Xmx160m -XX:+UseSerialGC`,
);
/** With one map requested, Streaming splits at block boundaries, as the others do. */
const HADOOP_OPTIONS = [
  ...JVM_OPTIONS,
  'mapreduce.job.maps=1',
  `mapreduce.job.reduces=${REDUCES}`,
].flatMap((property) => ['-D', property]);

type Cluster = Readonly<
  Record<'nameNode' | 'resourceManager' | 'user' | 'command' | 'library', string>
>;

interface Run {
  readonly seconds: number;
  readonly secondsUntilAccepted: number;
}

function runningCluster(): Cluster {
  try {
    return JSON.parse(
      execFileSync('npm', ['run', '-s', 'hadoop', '--', 'status', '--json'], {
        cwd: ROOT,
        encoding: 'utf8',
      }),
    ) as Cluster;
  } catch (cause) {
    throw new Error('Start the test cluster with `npm run hadoop -- up`', { cause });
  }
}

const cluster = runningCluster();
const hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
const scratch = mkdtempSync(join(tmpdir(), 'lisping-bench-'));
const directory = `/lisping-bench-${process.pid}`;
const [input, output] = [`${directory}/text`, `${directory}/out`];
const classPath = execFileSync(cluster.command, ['classpath'], { encoding: 'utf8' }).trim();

const python = [
  cluster.command,
  'jar',
  streamingJar(cluster.library),
  ...HADOOP_OPTIONS,
  ['-files', `${SOURCES}/mapper.py,${SOURCES}/reducer.py`],
  ['-mapper', 'python3 mapper.py', '-reducer', 'python3 reducer.py'],
  ['-input', input, '-output', output],
].flat();
const commands = {
  Lisping: [
    process.execPath,
    join(ROOT, 'packages/cli/bin/lisping.js'),
    'submit',
    join(ROOT, 'benchmarks/compare/jobs/word-count.ts'),
    `--input=${input}`,
    `--output=${output}`,
    `--reduces=${REDUCES}`,
    `--resource-manager=${cluster.resourceManager}`,
    `--namenode=${cluster.nameNode}`,
    ...JVM_OPTIONS.map((property) => `--property=${property}`),
  ],
  Python: python,
  'Python, combiner': [...python, '-combiner', 'python3 reducer.py'],
  Java: [
    cluster.command,
    'jar',
    join(scratch, 'word-count.jar'),
    'WordCount',
    ...HADOOP_OPTIONS,
    input,
    output,
  ],
};

async function time([program = '', ...args]: readonly string[]): Promise<Run> {
  const began = performance.now();
  const elapsed = (): number => (performance.now() - began) / 1000;
  const child = spawn(program, args, {
    env: { ...process.env, HADOOP_USER_NAME: cluster.user, HADOOP_ROOT_LOGGER: 'INFO,console' },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  let accepted: number | undefined;
  child.stderr.on('data', (chunk: Buffer) => {
    log += chunk.toString();
    if (/(Submitted application|YARN accepted) application_/.test(log)) accepted ??= elapsed();
  });
  await once(child, 'close');
  if (child.exitCode !== 0) throw new Error(`${program} ${args.join(' ')} failed:\n${log}`);
  return { seconds: elapsed(), secondsUntilAccepted: accepted ?? Number.NaN };
}

/** Hashes the parts in order, and deletes the output. */
async function takeOutput(): Promise<string> {
  const hash = createHash('sha256');
  const paths = (await hdfs.list(output)).map(({ path }) => path);
  for (const path of paths.filter((each) => each.includes('/part-'))) {
    for await (const chunk of hdfs.open(path)) hash.update(chunk);
  }
  await hdfs.delete(output, { recursive: true });
  return hash.digest('hex');
}

try {
  execFileSync(`${javaHome()}/bin/javac`, [
    '-proc:none',
    '-cp',
    classPath,
    '-d',
    scratch,
    join(SOURCES, 'WordCount.java'),
  ]);
  execFileSync(`${javaHome()}/bin/jar`, ['cf', 'word-count.jar', 'WordCount.class'], {
    cwd: scratch,
  });
  await hdfs.create(input, readFileSync(writeText(join(scratch, 'text'), megabytes * 1e6)));

  const selected = Object.entries(commands).filter(
    ([name]) => name === 'Lisping' || peers.length === 0 || peers.includes(name),
  );
  const programs = selected.map(([name, command]) => ({
    name,
    command,
    runs: [] as Run[],
  }));
  let expected: string | undefined;
  for (let round = 0; round < rounds; round++) {
    // Each round starts with a different program.
    for (let turn = 0; turn < programs.length; turn++) {
      const { name, command, runs } = programs[(round + turn) % programs.length]!;
      const run = await time(command);
      const hash = await takeOutput();
      if (hash !== (expected ??= hash)) throw new Error(`${name} wrote different output`);
      runs.push(run);
      console.error(`round ${round + 1}, ${name}: ${run.seconds.toFixed(1)} s`);
    }
  }

  console.log(
    `word count, ${megabytes} MB, ${REDUCES} reduces, medians of ${rounds} rounds, equal output`,
  );
  console.log(`Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model ?? 'unknown'}`);
  const ofLisping = median(programs[0]!.runs.map((run) => run.seconds));
  const rows = programs.map(({ name, runs }) => {
    const seconds = runs.map((run) => run.seconds);
    const figures = {
      seconds: median(seconds),
      min: Math.min(...seconds),
      max: Math.max(...seconds),
      'until accepted': median(runs.map((run) => run.secondsUntilAccepted)),
      'Lisping / this': ofLisping / median(seconds),
    };
    const rounded = Object.entries(figures).map(
      ([key, value]) => [key, Number(value.toFixed(2))] as const,
    );
    return [name, Object.fromEntries(rounded)] as const;
  });
  console.table(Object.fromEntries(rows));
} finally {
  rmSync(scratch, { recursive: true, force: true });
  await hdfs.delete(directory, { recursive: true });
  await hdfs.close();
}
