// Times `lisping run` and its peers on the same input in interleaved rounds, and checks that their
// answers agree. benchmarks/README.md lists the options.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { isSameTable } from './answers.ts';
import { answerCommandOf, contendersOf, type Contender } from './contenders.ts';
import { formatChart, formatTable } from './report.ts';
import {
  replaceSuite,
  type Comparison,
  type Measurement,
  type Report,
  type Result,
} from './results.ts';
import { SUITES, WORKLOADS, type Suite, type Workload } from './workloads.ts';

const TIMED_OUT = 124; // the exit code of `timeout`

const { values: options } = parseArgs({
  options: {
    scale: { type: 'string', default: '1' },
    mb: { type: 'string', default: '256' },
    rounds: { type: 'string', default: '3' },
    timeout: { type: 'string', default: '150' },
    only: { type: 'string' },
    skip: { type: 'string', default: '' },
    output: { type: 'string', default: 'benchmarks/results' },
    redraw: { type: 'boolean', default: false },
  },
});
const size = { scale: positive(options.scale), bytes: positive(options.mb) * 1e6 };
const rounds = positive(options.rounds);
const timeout = positive(options.timeout);
const suites = new Set(options.only?.split(',').flatMap(findSuites) ?? SUITES);
const skipped = options.skip.toLowerCase().split(',').filter(Boolean);
const scratch = mkdtempSync(join(tmpdir(), 'lisping-bench-'));
const out = join(scratch, 'out');
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
process.on('SIGINT', () => process.exit(130)); // takes effect when the current run ends

function positive(text: string): number {
  if (Number(text) > 0) return Number(text);
  throw new Error(`Expected a positive number, got "${text}"`);
}

/** Returns the suites whose names contain `text`, in upper or lower case. */
function findSuites(text: string): Suite[] {
  const part = text.trim().toLowerCase();
  const found = SUITES.filter((suite) => suite.toLowerCase().includes(part));
  if (part !== '' && found.length > 0) return found;
  throw new Error(`Unknown suite "${text}". Choose from: ${SUITES.join(', ')}`);
}

/** If its stdin is a socket, as under Node, bash may read ~/.bashrc, which can change the PATH. */
const BASH_FLAGS = ['--norc', '-c'];

/** Tests whether a workload or contender takes part. `probe` fails if it lacks a tool. */
function isIncluded(name: string, probe = 'true'): boolean {
  if (skipped.some((part) => name.toLowerCase().includes(part))) return false;
  if (spawnSync('bash', [...BASH_FLAGS, probe]).status === 0) return true;
  console.error(`Skipping ${name}, because \`${probe}\` failed. See benchmarks/README.md.`);
  return false;
}

/** Runs a contender once, and adds its times or its problem to `result`. */
function time({ command }: Contender, inputs: readonly string[], result: Result): void {
  rmSync(out, { recursive: true, force: true });
  execFileSync('sync'); // so that the run does not wait for earlier writes
  const script = `set -eo pipefail; TIMEFORMAT='wall seconds: %R'; time { ${command}; }`;
  const { status, stderr, error } = spawnSync(
    'timeout',
    [String(timeout), 'bash', ...BASH_FLAGS, script, 'bash', ...inputs],
    {
      cwd: scratch,
      env: { ...process.env, OUT: out, TMPDIR: scratch, LC_ALL: 'C', TZ: 'UTC' },
      encoding: 'utf8',
    },
  );
  if (error !== undefined) throw error;
  if (status === TIMED_OUT) {
    result.problem = `a run over ${timeout} s`;
  } else if (status === 0) {
    const reported = (name: string): number =>
      Number(new RegExp(`${name} seconds: (.+)`).exec(stderr)?.[1] ?? 0);
    const repeat = reported('repeat');
    const wall = Number((reported('wall') - repeat).toFixed(3));
    result.runs.push({ wall, startUp: reported('start-up'), repeat });
  } else {
    console.error(stderr);
    fail(result, 'failed');
  }
}

function fail(result: Result, problem: string): void {
  result.problem = problem;
  process.exitCode = 1;
}

async function compare(workload: Workload): Promise<Comparison> {
  const inputs = workload.generate(scratch, size);
  const contenders = contendersOf(workload).filter(({ name, probe }) => isIncluded(name, probe));
  const results = contenders.map(({ name }): Result => ({ contender: name, runs: [] }));
  const isSame = (a: Buffer, b: Buffer): boolean =>
    workload.format === undefined ? a.equals(b) : isSameTable(a.toString(), b.toString());
  let expected: { readonly answer: Buffer; readonly contender: string } | undefined;
  for (let round = 0; round < rounds; round++) {
    for (let turn = 0; turn < contenders.length; turn++) {
      const index = (round + turn) % contenders.length; // each round starts with the next contender
      const result = results[index]!;
      if (result.problem !== undefined) continue;
      time(contenders[index]!, inputs, result);
      await setImmediate(); // handles Ctrl-C
      if (result.problem === undefined) {
        const answer = execFileSync('bash', [...BASH_FLAGS, answerCommandOf(workload)], {
          cwd: out,
          maxBuffer: Infinity,
        });
        expected ??= { answer, contender: result.contender };
        if (!isSame(expected.answer, answer)) fail(result, `differs from ${expected.contender}`);
      }
      const outcome = result.problem ?? `${result.runs.at(-1)?.wall} s`;
      console.error(
        `${workload.suite}, ${workload.name}, round ${round + 1}: ${result.contender}: ${outcome}`,
      );
    }
  }
  const bytes = inputs.reduce((sum, path) => sum + statSync(path).size, 0);
  return { workload: workload.name, bytes, results };
}

async function measure(suite: Suite, workloads: readonly Workload[]): Promise<Measurement> {
  const comparisons: Comparison[] = [];
  for (const workload of workloads) comparisons.push(await compare(workload));
  const readsTpch = workloads.some(({ format }) => format !== undefined);
  return {
    suite,
    day: new Date().toISOString().slice(0, 10),
    machine: `${availableParallelism()} cores, Node ${process.versions.node}`,
    rounds,
    ...(readsTpch && { scale: size.scale }),
    comparisons,
  };
}

const fileOf = (extension: string): string => join(options.output, `compare.${extension}`);

function save(report: Report): void {
  mkdirSync(options.output, { recursive: true });
  writeFileSync(fileOf('json'), `${JSON.stringify(report)}\n`);
  writeFileSync(fileOf('md'), formatTable(report));
  writeFileSync(fileOf('svg'), formatChart(report));
}

function readReport(): Report {
  return JSON.parse(readFileSync(fileOf('json'), 'utf8')) as Report;
}

if (options.redraw) {
  save(readReport());
} else {
  let report = existsSync(fileOf('json')) ? readReport() : [];
  for (const suite of suites) {
    const workloads = WORKLOADS.filter(
      (each) => each.suite === suite && isIncluded(`${suite}, ${each.name}`, each.probe),
    );
    if (workloads.length === 0) continue;
    report = replaceSuite(report, await measure(suite, workloads));
    save(report);
  }
  console.log(formatTable(report));
}
