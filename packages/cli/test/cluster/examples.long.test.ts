// Every example writes the same bytes in the simulator, on the local engine and on a live cluster.
// The examples' own tests check that those bytes are right.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createClient, createPrimary, createReplica, type Machine } from '@lisping/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import { createSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const EXAMPLES = fileURLToPath(new URL('../../../../examples', import.meta.url));

/** Each has several splits and reduces. */
const SETTINGS = {
  sessions: { reduces: 2, splitBytes: 300, schedules: 20 },
  'trip-planner': { reduces: 4, splitBytes: 200, schedules: 3 },
  'word-count': { reduces: 3, splitBytes: 600, schedules: 20 },
};

const sandbox = createSandbox({});
const recordings = createSandbox({});
const environment = { LISPING_RECORD: recordings.path };
let cluster: LiveCluster;
beforeAll(async () => {
  cluster = await startLiveCluster({
    replicas: 4,
    primary: { environment },
    replica: { environment },
  });
}, 300_000);
afterAll(async () => {
  await cluster.stop();
  sandbox.remove();
  recordings.remove();
});

test('every example with a job is covered', () => {
  const jobs = readdirSync(EXAMPLES).filter((name) => existsSync(join(EXAMPLES, name, 'job.ts')));
  // PageRank's loop runs 70 passes, which takes too long on three hosts.
  expect(jobs.sort()).toEqual(['pagerank', ...Object.keys(SETTINGS)]);
});

/** Runs a job on each host, compares the results, and returns the local one. */
async function runEverywhere(name: string, schedules: number, args: readonly string[]) {
  const execute = async (host: string, command: string, ...flags: string[]) => {
    const output = `${name}-${host}`;
    const all = [command, ...args, ...flags, '--output', output, '--json'];
    const result = await sandbox.lispingWithEnv(environment, ...all);
    expect(result, result.stdout).toMatchObject({ code: 0 });
    return { json: parseJson(result), files: sandbox.readDirectory(output) };
  };
  const local = await execute('local', 'run');

  const faults = ['--replicas=6', '--fail-rate=0.5', `--schedules=${schedules}`, `--seed=${name}`];
  const simulated = await execute('simulated', 'sim', ...faults);
  expect(simulated.json).toMatchObject({ verdict: 'passed', schedules });
  expect(simulated.files).toEqual(local.files);
  for (const field of ['job', 'parts', 'warnings']) {
    expect(simulated.json[field]).toEqual(local.json[field]);
  }

  const live = await execute('live', 'run', ...cluster.flags);
  expect(live.files).toEqual(local.files);
  for (const field of ['job', 'parts', 'counters', 'warnings', 'inputFiles', 'inputRecords']) {
    expect(live.json[field]).toEqual(local.json[field]);
  }
  return local;
}

// The trip planner's loop is slow on three hosts, and engines/conformance.test.ts has a shorter one.
const SELECTED = Object.entries(SETTINGS).filter(
  ([name]) => RUNS_ALL_CASES || name !== 'trip-planner',
);

test.each(SELECTED)('%s', async (name, { reduces, splitBytes, schedules }) => {
  const job = join(EXAMPLES, name);
  const { files } = await runEverywhere(name, schedules, [
    job,
    `--input=${join(job, 'input')}`,
    `--reduces=${reduces}`,
    `--split-bytes=${splitBytes}`,
  ]);
  expect(Object.keys(files).join()).toContain(`part-0000${reduces - 1}`);
});

test('the header and the quoted newlines of CSV output are not counted as records', async () => {
  writeFileSync(sandbox.file('words.txt'), 'a\nb\nc\n');
  writeFileSync(
    sandbox.file('to-csv.mjs'),
    `import { csv, job } from 'lisping';
    export default job({
      output: csv({ header: true, columns: ['word', 'note'] }),
      map: (word, emit) => emit(word, 1),
      reduce: (word, _ones, emit) => emit(word, 'two\\nlines'),
    });`,
  );
  const { json } = await runEverywhere('csv', 1, ['to-csv.mjs', '--input=words.txt']);
  expect(json['parts']).toMatchObject([{ records: 3 }]);
});

test('every split of a CSV file receives the header on a live cluster', async () => {
  const rows = Array.from({ length: 30 }, (_, n) => `${n},${n % 2 === 0 ? 'even' : 'odd'}\n`);
  writeFileSync(sandbox.file('numbers.csv'), `n,kind\n${rows.join('')}"truncated\n`);
  writeFileSync(
    sandbox.file('by-kind.mjs'),
    `import { csv, job, sum } from 'lisping';
    export default job({
      input: csv({ header: true, quotedNewlines: false, malformed: 'skip' }),
      map: (row, emit) => emit(row.kind, Number(row.n)),
      reduce: (kind, numbers, emit) => emit(kind, sum(numbers)),
    });`,
  );
  const flags = ['--input=numbers.csv', '--output=kinds', '--split-bytes=80', ...cluster.flags];
  const result = await sandbox.lispingWithEnv(
    environment,
    'run',
    'by-kind.mjs',
    ...flags,
    '--json',
  );
  expect(parseJson(result)).toMatchObject({ counters: { 'lisping.malformed_records': 1 } });
  expect(readFileSync(sandbox.file('kinds/part-00000'), 'utf8')).toBe('even\t210\nodd\t225\n');
});

interface Call {
  readonly method: string;
  readonly args: readonly unknown[];
  readonly effects: readonly unknown[];
}

const CREATE = { primary: createPrimary, replica: createReplica, client: createClient };

test('the inputs recorded from a live run give the same effects on fresh state machines', async () => {
  // A restart adds recovery from the journal, and registration in a new epoch.
  await cluster.primary.restart();
  const job = join(EXAMPLES, 'word-count');
  const flags = ['--input', join(job, 'input'), '--output', 'recorded', ...cluster.flags];
  expect(await sandbox.lispingWithEnv(environment, 'run', job, ...flags)).toMatchObject({
    code: 0,
  });
  await Promise.all([cluster.primary, ...cluster.replicas].map((daemon) => daemon.kill()));

  const kinds = new Set<string>();
  for (const file of recordings.listFiles()) {
    // The last line is empty, or was cut by the kill.
    const lines = readFileSync(recordings.file(file), 'utf8').split('\n').slice(0, -1);
    const [header, ...calls] = lines.map((line): unknown => JSON.parse(line));
    const { role, options } = header as { role: keyof typeof CREATE; options: never };
    const machine: Machine = CREATE[role](options);
    for (const [index, { method, args, effects }] of (calls as Call[]).entries()) {
      Reflect.apply(Reflect.get(machine, method) as () => void, machine, args);
      const replayed = machine.effects.splice(0);
      expect(JSON.parse(JSON.stringify(replayed)), `${file}, call ${index}`).toEqual(effects);
      for (const { kind } of replayed) kinds.add(kind);
    }
  }
  expect([...kinds]).toEqual(
    expect.arrayContaining(['plan', 'journal-read', 'run-map', 'run-reduce', 'job-completed']),
  );
});
