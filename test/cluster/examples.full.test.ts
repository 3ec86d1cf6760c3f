// Every example writes the same bytes in the simulator, on the local engine and on a live cluster.
// The examples' own tests check that those bytes are right.
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const EXAMPLES = fileURLToPath(new URL('../../examples', import.meta.url));

/** Each has several splits and reduces. */
const SETTINGS = {
  sessions: { reduces: 2, splitBytes: 300, schedules: 20 },
  'trip-planner': { reduces: 4, splitBytes: 200, schedules: 3 },
  'word-count': { reduces: 3, splitBytes: 600, schedules: 20 },
};

const sandbox = useSandbox({});
let cluster: LiveCluster;
beforeAll(async () => {
  cluster = await startLiveCluster({ replicas: 4 });
});
afterAll(() => cluster.stop());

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
    const result = await sandbox.lisping(...all);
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

test.each(Object.entries(SETTINGS))('%s', async (name, { reduces, splitBytes, schedules }) => {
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
