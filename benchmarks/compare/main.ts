// Times `lisping run` and its peers on the same input in interleaved rounds, and checks that they all
// write the same bytes. benchmarks/README.md lists the options.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { contendersOf, isInstalled, type Contender } from './contenders.ts';
import { formatChart, formatTable, type Result } from './report.ts';
import { WORKLOADS, writeLines, type Workload } from './workloads.ts';

const TIMED_OUT = 124; // the exit code of `timeout`

const { values: options } = parseArgs({
  options: {
    mb: { type: 'string', default: '64' },
    rounds: { type: 'string', default: '5' },
    workers: { type: 'string' },
    'max-memory': { type: 'string' },
    timeout: { type: 'string', default: '120' },
    skip: { type: 'string', default: '' },
    output: { type: 'string', default: 'benchmarks/results' },
  },
});
const megabytes = positive(options.mb);
const rounds = positive(options.rounds);
const timeout = positive(options.timeout);
const { workers, 'max-memory': memory } = options;
const limits = {
  workers: workers === undefined ? undefined : [...new Set(workers.split(',').map(positive))],
  memoryMegabytes: memory === undefined ? undefined : positive(memory),
};
const skipped = options.skip.toLowerCase().split(',');
const scratch = mkdtempSync(join(tmpdir(), 'lisping-bench-'));
const out = join(scratch, 'out');
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
process.on('SIGINT', () => process.exit(130)); // takes effect when the current run ends

function positive(text: string): number {
  if (Number(text) > 0) return Number(text);
  throw new Error(`Expected a positive number, got "${text}"`);
}

/** Runs a contender once, and adds its times or its problem to `result`. */
function time({ command }: Contender, inputs: readonly string[], result: Result): void {
  rmSync(out, { recursive: true, force: true });
  const script = `set -eo pipefail; TIMEFORMAT='%R %U %S'; time { ${command}; }`;
  const { status, stderr, error } = spawnSync(
    'timeout',
    [String(timeout), 'bash', '-c', script, 'bash', ...inputs],
    {
      cwd: scratch,
      env: { ...process.env, OUT: out, TMPDIR: scratch, LC_ALL: 'C' },
      encoding: 'utf8',
    },
  );
  if (error !== undefined) throw error;
  if (status === TIMED_OUT) {
    result.problem = `over ${timeout}`;
  } else if (status === 0) {
    const [wall, user, system] = stderr.trimEnd().split(/\s/).slice(-3).map(Number);
    result.wallSeconds.push(wall!);
    result.cpuSeconds.push(user! + system!);
  } else {
    console.error(stderr);
    fail(result, 'failed');
  }
}

function fail(result: Result, problem: string): void {
  result.problem = problem;
  process.exitCode = 1;
}

async function outputHash(): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(join(out, 'part-00000'))) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

async function compare(workload: Workload): Promise<Result[]> {
  const inputs = Object.entries(workload.inputs(megabytes * 1e6)).map(([name, lines]) =>
    writeLines(join(scratch, name), lines),
  );
  const contenders = contendersOf(workload, limits).filter(
    ({ name }) => !skipped.includes(name.toLowerCase()),
  );
  const results = contenders.map((contender): Result => ({
    workload: workload.name,
    contender: contender.name,
    wallSeconds: [],
    cpuSeconds: [],
    ...(isInstalled(contender) ? {} : { problem: 'not installed' }),
  }));
  let expected: { readonly hash: string; readonly contender: string } | undefined;
  for (let round = 0; round < rounds; round++) {
    for (let turn = 0; turn < contenders.length; turn++) {
      const index = (round + turn) % contenders.length; // each round starts with the next contender
      const result = results[index]!;
      if (result.problem !== undefined) continue;
      time(contenders[index]!, inputs, result);
      if (result.problem === undefined) {
        const hash = await outputHash();
        expected ??= { hash, contender: result.contender };
        if (hash !== expected.hash) fail(result, `output differs from ${expected.contender}`);
      }
      const outcome = result.problem ?? `${result.wallSeconds.at(-1)} s`;
      console.error(`${workload.name}, round ${round + 1}: ${result.contender}: ${outcome}`);
    }
  }
  return results;
}

const results: Result[] = [];
for (const workload of WORKLOADS) {
  if (!skipped.includes(workload.name)) results.push(...(await compare(workload)));
}
const caption = `Input: ${megabytes} MB. Rounds: ${rounds} (medians). Cores: ${availableParallelism()}. Node ${process.versions.node}. Less time is better.`;
const table = `${caption}\n\n${formatTable(results)}`;
mkdirSync(options.output, { recursive: true });
writeFileSync(join(options.output, 'compare.md'), table);
writeFileSync(join(options.output, 'compare.svg'), formatChart(results, caption));
console.log(table);
