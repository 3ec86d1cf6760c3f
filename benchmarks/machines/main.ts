/**
 * Compares the CPU time of `simulateMachines` with that of madsim, a deterministic simulator for
 * Rust. Both run the same protocol, and must deliver the same number of messages.
 *
 *     npm run -s bench -- machines [ROUNDS]
 *
 * It needs bash. Without cargo, it measures only Lisping.
 */
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { median } from '../median.ts';
import { BUILD_DIRECTORY, compileScript } from '../script.ts';

/** Every size delivers the same number of messages. */
const SIZES = [
  { followers: 5, schedules: 1_000 },
  { followers: 50, schedules: 100 },
  { followers: 500, schedules: 10 },
];
const MESSAGES = 4_000_000;

type Command = readonly string[];

/** Returns the command of the madsim program, or null if cargo is not installed. */
function buildMadsim(): Command | null {
  // The build works on a copy, so that cargo writes nothing among the sources.
  const directory = join(BUILD_DIRECTORY, 'madsim');
  cpSync(join(import.meta.dirname, 'madsim'), directory, {
    recursive: true,
    preserveTimestamps: true,
  });
  const { error, status } = spawnSync('cargo', ['build', '--release', '--target-dir', 'target'], {
    cwd: directory,
    env: { ...process.env, RUSTFLAGS: '--cfg madsim' },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (error !== undefined && 'code' in error && error.code === 'ENOENT') return null;
  if (status !== 0) throw new Error('cargo could not build the madsim program', { cause: error });
  return [join(directory, 'target/release/heartbeats')];
}

/** Runs a program, and returns the user and system seconds of all its threads. */
function measureCpuSeconds(command: Command): number {
  const script = 'TIMEFORMAT="%U %S"; time "$@"';
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script, 'bash', ...command], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
  });
  if (status !== 0 || Number(stdout) !== MESSAGES) {
    throw new Error(
      `${command.join(' ')} did not deliver ${MESSAGES} messages: ${stdout}${stderr}`,
    );
  }
  const [user, system] = (stderr.trim().split('\n').at(-1) ?? '').split(' ');
  return Number(user) + Number(system);
}

function formatSeconds(times: readonly number[]): string {
  return times.length === 0 ? 'not run' : `${median(times).toFixed(2)} s`;
}

/** Formats the median and the range of the ratios of the rounds. */
function formatRatio(lisping: readonly number[], madsim: readonly number[]): string {
  if (madsim.length === 0) return '';
  const ratios = madsim.map((seconds, round) => (lisping[round] ?? 0) / seconds);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  return `${median(ratios).toFixed(2)} (${range})`;
}

function printRow(...cells: readonly (string | number)[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}

function main(rounds: number): void {
  const lisping = [process.execPath, compileScript(new URL('heartbeats.ts', import.meta.url))];
  const madsim = buildMadsim();
  if (madsim === null) console.log('cargo is not installed, so madsim is skipped.');
  const processor = `${cpus()[0]?.model ?? 'unknown'}, ${cpus().length} cores`;
  console.log(`Node ${process.version}, ${processor}, load ${loadavg()[0]?.toFixed(1)}\n`);
  printRow('followers', 'schedules', 'Lisping', 'madsim', 'ratio');
  printRow('--:', '--:', '--:', '--:', '--:');
  for (const { followers, schedules } of SIZES) {
    const args = [String(followers), String(schedules)];
    const own: number[] = [];
    const peer: number[] = [];
    // The programs take turns, so that a change in the machine's speed affects both.
    for (let round = 0; round < rounds; round++) {
      own.push(measureCpuSeconds([...lisping, ...args]));
      if (madsim !== null) peer.push(measureCpuSeconds([...madsim, ...args]));
    }
    printRow(followers, schedules, formatSeconds(own), formatSeconds(peer), formatRatio(own, peer));
  }
}

main(Number(process.argv[2] ?? 3));
