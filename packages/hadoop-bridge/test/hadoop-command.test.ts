// Tests submission through the `hadoop` command, using real processes. A shell script behind a
// wrapper script prints what the real command would, and can hang, exit early or fail to kill the
// job.
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { CommandInput } from '../src/submit/cli/command-inputs.ts';
import { killIfRunning, submitThroughCommand } from '../src/submit/cli/hadoop-command.ts';
import type { Ending } from '../src/submit/job-history.ts';
import { type RunningPass } from '../src/submit/launcher.ts';
import type { StreamingInput, StreamingJob } from '../src/submit/streaming-job.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'lisping-command-'));
  vi.stubEnv('HADOOP_STREAMING_JAR', '/nowhere/hadoop-streaming.jar');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

const ID_ASSIGNED = 'echo "Submitting tokens for job: job_1_0001"';
const SUBMITTED = 'echo "Submitted application application_1_0001"';

interface Started {
  readonly job: RunningPass;
  /** The callbacks that have fired. */
  readonly events: string[];
  /** The job ids passed to `-kill`, one per line. */
  readonly killed: () => string;
}

interface Changes {
  readonly job?: Partial<StreamingJob>;
  readonly input?: CommandInput;
  /** What the job's history file says. */
  readonly ending?: Ending;
}

const INPUT: StreamingInput = {
  files: [{ path: '/in/a', size: 10 }],
  splits: [{ file: 0, start: 0, length: 10 }],
  splitBytes: null,
  paths: null,
  recursive: false,
  manifest: null,
};

/**
 * Starts a fake `hadoop` that runs `script` for a submission and exits with `killExitCode` for a
 * kill.
 */
function started(script: readonly string[], killExitCode = 0, changes: Changes = {}): Started {
  const [real, command, log] = ['real', 'hadoop', 'killed'].map((name) => join(directory, name));
  const lines = [
    '#!/bin/bash',
    `if [ "$1" != jar ]; then echo "\${!#}" >> ${log}; exit ${killExitCode}; fi`,
    ...script,
  ];
  writeFileSync(real!, lines.join('\n'));
  writeFileSync(command!, `#!/bin/bash\n${real} "$@"\nexit $?\n`); // a wrapper that does not exec
  for (const file of [real!, command!]) chmodSync(file, 0o755);
  const events: string[] = [];
  const job = submitThroughCommand(command!, {
    job: {
      name: 'job',
      mapper: 'node map',
      reducer: null,
      properties: {},
      files: [],
      archives: [],
      queue: null,
      input: INPUT,
      output: '/out',
      ...changes.job,
    },
    input: changes.input ?? { paths: ['/in'], splitBytes: null },
    fileSystem: 'hdfs://localhost:8020',
    historyOf: () => ({
      readEnding: async () => changes.ending ?? null,
      readCounters: async () => changes.ending?.counters ?? null,
    }),
    onSubmitted: () => void events.push('named'),
    onAccepted: () => void events.push('accepted'),
    onTrackingUrl: (url) => void events.push(url),
    onProgress: () => undefined,
  });
  job.counters.catch(() => undefined); // each test awaits it later
  return { job, events, killed: () => (existsSync(log!) ? readFileSync(log!, 'utf8') : '') };
}

async function until(events: readonly string[], what: string): Promise<void> {
  while (!events.includes(what)) await sleep(10);
}

test('a kill before YARN responds kills both the job and the wrapped command', async () => {
  const { job, events, killed } = started([ID_ASSIGNED, 'sleep 60', SUBMITTED, 'sleep 60']);
  await until(events, 'named');
  await job.kill();
  await expect(job.counters).rejects.toMatchObject({ code: 'LISPING_E_YARN' });
  expect(killed()).toBe('job_1_0001\n');
  expect(events).toEqual(['named']);
  expect(job.mayRun()).toBe(false);
});

test('if the kill fails, a job that was never accepted may still be running', async () => {
  const { job, events } = started([ID_ASSIGNED, 'sleep 60'], 255);
  await until(events, 'named');
  await expect(job.kill()).rejects.toMatchObject({ code: 'LISPING_E_YARN' });
  await expect(job.counters).rejects.toMatchObject({
    code: 'LISPING_E_NETWORK',
    message: expect.stringMatching(/application_1_0001, which may still be running/),
  });
  expect(job.mayRun()).toBe(true);
});

test('reports an unexpected split count even if the job cannot be killed', async () => {
  const { job } = started(['echo "number of splits:5"', ID_ASSIGNED, SUBMITTED, 'sleep 60'], 255);
  await expect(job.counters).rejects.toMatchObject({
    message:
      'Expected 1 splits, but the hadoop command created 5, and application_1_0001 may still be running',
  });
});

test('passes on the tracking URL', async () => {
  const url = 'http://rm:8088/proxy/application_1_0001/';
  const { job, events } = started([
    SUBMITTED,
    `echo "INFO mapreduce.Job: The url to track the job: ${url}"`,
  ]);
  await Promise.allSettled([job.counters]);
  expect(events).toEqual(['accepted', url]);
});

const LOST = 'echo "Error Launching job : Call From a to b failed: Connection refused"; exit 5';

test('if the command loses its connection, the job may still be running', async () => {
  const { job } = started([ID_ASSIGNED, SUBMITTED, LOST]);
  await expect(job.counters).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
  expect(job.mayRun()).toBe(true);
});

test('kills the job if the command loses its connection during submission', async () => {
  const { job, killed } = started([ID_ASSIGNED, LOST]);
  await expect(job.counters).rejects.toMatchObject({
    code: 'LISPING_E_YARN',
    message: expect.stringMatching(/could not submit the job: Call From a to b/),
  });
  expect(killed()).toBe('job_1_0001\n');
  expect(job.mayRun()).toBe(false);
});

test('reports that the job may still be running if that kill fails too', async () => {
  const { job } = started([ID_ASSIGNED, LOST], 255);
  await expect(job.counters).rejects.toMatchObject({
    code: 'LISPING_E_NETWORK',
    message: expect.stringMatching(
      /application_1_0001, which may still be running\. Call From a to b/,
    ),
  });
  expect(job.mayRun()).toBe(true);
});

test('works with an ASCII locale and a space in TMPDIR', async () => {
  const blank = join(directory, 'a b');
  mkdirSync(blank);
  vi.stubEnv('TMPDIR', blank);
  for (const name of ['LANG', 'LC_CTYPE']) vi.stubEnv(name, '');
  vi.stubEnv('LC_ALL', 'C');
  const argsFile = join(directory, 'args');
  const { job } = started([`(locale charmap; printf '%s\\n' "$@") > ${argsFile}`, 'exit 0']);
  await job.counters;
  const [charmap, ...args] = readFileSync(argsFile, 'utf8').split('\n');
  expect(charmap).toBe('UTF-8');
  expect(args[args.indexOf('-files') + 1]).not.toContain(' ');
  expect(args).toContain('mapreduce.framework.name=yarn');
});

test('reports a failed job as ended', async () => {
  const failed = 'echo "Job job_1_0001 failed with state FAILED due to: Task failed"; exit 1';
  const { job } = started([ID_ASSIGNED, SUBMITTED, failed]);
  await expect(job.counters).rejects.toMatchObject({
    code: 'LISPING_E_HADOOP_JOB',
    message: 'application_1_0001 failed: Task failed',
  });
  expect(job.mayRun()).toBe(false);
});

test('the history file overrides the exit code', async () => {
  const run = (exit: number, ending: Pick<Ending, 'finalStatus' | 'counters'>) =>
    started([ID_ASSIGNED, SUBMITTED, `exit ${exit}`], 0, {
      ending: { state: 'FINISHED', diagnostics: 'Task failed', ...ending },
    }).job.counters;
  const counters = [{ group: 'g', name: 'n', total: 1 }];
  expect(await run(5, { finalStatus: 'SUCCEEDED', counters })).toEqual(counters);
  await expect(run(0, { finalStatus: 'FAILED', counters: null })).rejects.toThrow('failed: Task');
});

// What Hadoop 2.10 prints without a history server. With an unreachable one, it would fail.
test.each([
  'echo "Could not kill the job job_1_0001, as it has already succeeded."',
  'echo "Caused by: org.apache.hadoop.yarn.exceptions.ApplicationNotFoundException" >&2',
])('a job that has ended needs no kill, and no history server: %s', async (answer) => {
  const command = join(directory, 'hadoop');
  const script = `#!/bin/bash\n[[ "$*" = *'mapreduce.jobhistory.address= '* ]] && ${answer}\nexit 1`;
  writeFileSync(command, script, { mode: 0o755 });
  await expect(killIfRunning(command, 'application_1_0001', {})).resolves.toBeUndefined();
});

test('reports a job that another user has killed', async () => {
  const killed = 'echo "Job job_1_0001 failed with state KILLED due to: By bob"; exit 1';
  const { job } = started([ID_ASSIGNED, SUBMITTED, killed]);
  await expect(job.counters).rejects.toThrow('application_1_0001 was killed: By bob');
});

/** Returns the arguments of the command, each option on a line of its own. */
async function argumentsFor(changes: Changes): Promise<string[]> {
  const file = join(directory, 'args');
  await started([`printf '%s\\n' "$@" > ${file}`], 0, changes).job.counters;
  return readFileSync(file, 'utf8')
    .trimEnd()
    .replaceAll(/\n(?!-)/g, ' ')
    .split('\n');
}

test("passes the generic options first, as Streaming requires, and Hadoop's split size", async () => {
  const job = {
    queue: 'etl',
    reducer: 'node reduce',
    properties: { 'mapreduce.job.reduces': '2' },
    files: [{ name: 'job.mjs', bytes: Buffer.alloc(0) }],
    links: [{ name: 'side', path: '/side' }],
    archives: [{ name: 'node', path: '/a b.tgz' }],
  };
  expect(await argumentsFor({ job, input: { paths: ['/a', '/b'], splitBytes: 4 } })).toEqual([
    'jar /nowhere/hadoop-streaming.jar',
    '-D mapreduce.job.name=job',
    '-D mapreduce.job.queuename=etl',
    '-D mapreduce.job.maps=3',
    '-D mapreduce.input.fileinputformat.split.minsize=4',
    '-D mapreduce.job.reduces=2',
    '-D mapreduce.framework.name=yarn',
    expect.stringMatching(/^-files \/\S+\/job\.mjs,hdfs:\/\/localhost:8020\/side#side$/),
    '-archives hdfs://localhost:8020/a%20b.tgz#node',
    '-input /a',
    '-input /b',
    '-output /out',
    '-mapper node map',
    '-reducer node reduce',
  ]);
});

test('names the formats for a manifest and for tasks that write their own files', async () => {
  const input = { ...INPUT, manifest: { path: '/manifest', offsets: [0] } };
  const job = { input, properties: { 'mapred.output.format.class': 'a.NullOutputFormat' } };
  expect(await argumentsFor({ job })).toEqual(
    expect.arrayContaining([
      '-D mapreduce.job.maps=1',
      '-D mapreduce.input.fileinputformat.split.minsize=1',
      '-inputformat org.apache.hadoop.mapred.lib.NLineInputFormat',
      '-outputformat a.NullOutputFormat',
      '-reducer NONE',
    ]),
  );
});
