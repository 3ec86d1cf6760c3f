// The jobs and runs that the tests of the cluster's client share.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished } from 'vitest';
import { jobFile, WORD_COUNT } from '../../support/jobs.ts';
import { parseJson, type Sandbox } from '../../support/lisping.ts';
import type { LiveCluster } from '../../support/live-cluster.ts';

const twoPasses = (secondMap: string): string => `import { job, keyValue, pipeline } from 'lisping';
export default pipeline([
  job({ name: 'first', reduces: 2, map(line, emit) { emit(line, 1); }, reduce(key, _, emit) { emit(key, 1); },
    final(pairs) { console.log('first', JSON.stringify([...pairs])); } }),
  job({ name: 'second', input: keyValue(), map([key], emit, context) { ${secondMap} } }),
]);`;

export const CLIENT_FILES = {
  'in/a.txt': 'b a\n',
  'in/b.txt.gz': gzipSync('b c\nd\n'),
  'one.txt': 'a b a\n',
  'empty.txt': '',
  secret: 'another secret, which is long enough to be one',
  'count.ts': WORD_COUNT,
  'copy.ts': jobFile('map(line, emit) { emit(line, 1); },'),
  'source.ts': jobFile(`
    source: () => [1, 2, 3],
    map(n, emit, context) { emit(String(n), context.parameter('unit')); },
    partition: (key) => Number(key) % 2,
    reduces: 2,
    reduce(n, units, emit) { emit(n, [...units][0]); },
    final(pairs) { console.log(JSON.stringify([...pairs])); },`),
  'pipeline.ts': twoPasses('emit(key, context.input.file);'),
  'stuck.ts': twoPasses('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'),
  'pauses.ts': `import { existsSync } from 'node:fs';\n${twoPasses('').replace(
    'console.log(',
    "while (!existsSync('resume')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20); console.log(",
  )}`,
  'jobs/throws.ts': jobFile("map(line) { if (line === 'd') throw new Error('no d'); },"),
  'broken.ts': jobFile('', "throw new Error('at the top level');"),
};

/** Starts `lisping run`, and resolves once its stderr matches `pattern`. */
export async function startRun(sandbox: Sandbox, pattern: RegExp, ...args: string[]) {
  const started = sandbox.start('run', ...args);
  onTestFinished(() => void started.process.kill('SIGKILL'));
  let stderr = '';
  await new Promise<void>((resolve, reject) => {
    started.process.stderr?.on('data', (chunk: Buffer) => {
      if (pattern.test((stderr += chunk.toString()))) resolve();
    });
    started.result.then(() => reject(new Error(`Exited early: ${stderr}`)), reject);
  });
  return { ...started, id: /as job (\S+)/.exec(stderr)?.[1] ?? '' };
}

/** Lists the jobs whose output the primary still holds. */
export function storedOutputs({ primary }: LiveCluster): string[] {
  return readdirSync(join(primary.dataDir, 'jobs'));
}

let outputs = 0;

/** Expects a run on the cluster to equal a local one, and to leave no output on the primary. */
export async function compareWithLocalRun(
  sandbox: Sandbox,
  cluster: LiveCluster,
  ...args: string[]
): Promise<void> {
  async function run(...flags: string[]): Promise<object> {
    const output = `compared-${outputs++}`;
    const result = await sandbox.lisping('run', ...args, '--output', output, '--json', ...flags);
    expect(result, result.stdout).toMatchObject({ code: 0 });
    const { parts, counters } = parseJson(result);
    return { parts, counters, printed: result.stderr, files: sandbox.readDirectory(output) };
  }
  const before = storedOutputs(cluster);
  expect(await run(...cluster.flags)).toEqual(await run());
  expect(storedOutputs(cluster)).toEqual(before);
}
