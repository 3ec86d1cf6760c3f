// Runs each feature at a usual size and at ten times that, and prints how its CPU time and its peak
// memory grow. Each run is a new process, which is either the command or a call of `run()`.
//
//     npm run -s bench -- growth [NAME...]
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { FEATURES, type Feature } from './features.ts';
import { prepareInput } from './inputs.ts';
import { compileScript } from '../script.ts';

const FACTOR = 10;
/** The target: at ten times the size, no feature takes more than this many times the CPU time. */
const GROWTH_MAX = 13;
/** In MiB. The shuffles of the larger size need several times as much, and so spill. */
const MAX_MEMORY = 32;
const WORKERS = 2;

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const LISPING = pathOf('../../packages/cli/bin/lisping.js');
const CALL_RUN = compileScript(new URL('call-run.ts', import.meta.url));
const REPORT_USAGE = compileScript(new URL('report-usage.ts', import.meta.url));

type Caller = 'command' | 'run()';

interface Usage {
  readonly seconds: number;
  readonly megabytes: number;
}

const filters = process.argv.slice(2);
const chosen = Object.entries(FEATURES).filter(
  ([name]) => filters.length === 0 || filters.some((filter) => name.includes(filter)),
);
if (chosen.length === 0) {
  console.error(`No feature has such a name. Choose from: ${Object.keys(FEATURES).join(', ')}`);
  process.exit(2);
}

const scratch = mkdtempSync(join(tmpdir(), 'lisping-growth-'));
process.on('SIGINT', () => process.exit(130));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));

/** Runs a feature at one size, and throws unless it writes the expected number of rows. */
async function measure(
  name: string,
  feature: Feature,
  size: number,
  caller: Caller,
): Promise<Usage> {
  const workload = feature.at(size);
  const input = await prepareInput(workload.input, scratch);
  const output = join(scratch, 'output');
  const jobFile = join(scratch, 'job.mjs');
  const features = JSON.stringify(relative(scratch, pathOf('features.ts')));
  const program = `FEATURES['${name}'].at(${size}).program`;
  writeFileSync(jobFile, `import { FEATURES } from ${features};\nexport default ${program};\n`);

  const delta = workload.writesDelta === true;
  const options = { input, output, delta, maxMemory: MAX_MEMORY, workers: WORKERS };
  const flags = [`--input=${input}`, `--output=${output}`, ...(delta ? ['--delta'] : [])];
  const tuning = [`--max-memory=${MAX_MEMORY}`, `--workers=${WORKERS}`];
  const args =
    caller === 'command'
      ? [LISPING, 'run', jobFile, ...flags, ...tuning, '--json', '--quiet']
      : [CALL_RUN, jobFile, JSON.stringify(options)];
  const preload = `--import=${pathToFileURL(REPORT_USAGE).href}`;
  const child = spawnSync(process.execPath, [preload, ...args], {
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  rmSync(output, { recursive: true, force: true });
  if (child.status !== 0) throw new Error(`At size ${size}: ${child.stdout}${child.stderr}`);

  // Both programs print the summary of a run, and report-usage.ts writes to descriptor 3.
  const { parts } = JSON.parse(child.stdout) as { parts: { records: number }[] };
  const usage = JSON.parse(child.output[3] ?? '') as NodeJS.ResourceUsage;
  const rows = parts.reduce((sum, { records }) => sum + records, 0);
  if (rows !== workload.rows) throw new Error(`Expected ${workload.rows} rows, got ${rows}`);
  return {
    seconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6,
    megabytes: usage.maxRSS / 1024,
  };
}

function formatGrowth(small: number, large: number, digits: number): string {
  const figures = [small, large].map((figure) => figure.toFixed(digits).padStart(7));
  return `${figures.join('')}${(large / small).toFixed(1).padStart(6)}x`;
}

function formatLabels(name: string, size: string, caller: string): string {
  return `${name.padEnd(17)}${size.padEnd(16)}${caller.padEnd(8)}`;
}

const headings = ['CPU seconds', 'peak MB'].map((heading) => heading.padStart(21)).join('');
console.log(formatLabels('feature', 'usual size', 'through') + headings);
for (const [name, feature] of chosen) {
  const { size, unit } = feature;
  for (const caller of ['command', 'run()'] as const) {
    const labels = formatLabels(name, `${size.toLocaleString('en-US')} ${unit}`, caller);
    try {
      const small = await measure(name, feature, size, caller);
      const large = await measure(name, feature, size * FACTOR, caller);
      const time = formatGrowth(small.seconds, large.seconds, 2);
      const memory = formatGrowth(small.megabytes, large.megabytes, 0);
      const isTooSlow = large.seconds > small.seconds * GROWTH_MAX;
      console.log(`${labels}${time}${memory}${isTooSlow ? `  over ${GROWTH_MAX}x` : ''}`);
    } catch (error) {
      console.log(`${labels}failed: ${String(error)}`);
      process.exitCode = 1;
    }
  }
}
