// Measures a live cluster on the loopback interface: the latency of a small job, a word count
// against the local engine, and the primary's memory, journal and restart time after many jobs.
// Linux only.
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { run } from 'lisping';
import { writeText } from './compare/workloads.ts';
import { measure } from './measure.ts';
import { median } from './median.ts';

const [megabytes = 256, rounds = 5, jobs = 1000] = process.argv.slice(2).map(Number);
const LISPING = fileURLToPath(new URL('../packages/cli/bin/lisping.js', import.meta.url));
const WORD_COUNT = fileURLToPath(new URL('compare/jobs/word-count.ts', import.meta.url));
const CONCURRENT_CLIENTS = 4;

const scratch = mkdtempSync(join(tmpdir(), 'lisping-bench-'));
const daemons: ChildProcess[] = [];
process.chdir(scratch);
process.on('SIGINT', () => process.exit(130));
process.on('exit', () => {
  for (const daemon of daemons) daemon.kill('SIGKILL');
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
});

/** Starts a daemon, and resolves once it listens. */
async function start(...args: string[]): Promise<{ daemon: ChildProcess; address: string }> {
  const flags = ['--secret-file=secret', '--json'];
  const daemon = spawn(process.execPath, [LISPING, ...args, ...flags], { stdio: 'pipe' });
  daemons.push(daemon);
  const [line] = (await once(createInterface({ input: daemon.stdout }), 'line')) as [string];
  return { daemon, address: (JSON.parse(line) as { address: string }).address };
}

function secondsOf(...args: string[]): number {
  return measure(() => execFileSync(process.execPath, [LISPING, ...args, '--quiet'])).wallSeconds;
}

const { daemon: primary, address: on } = await start(
  'primary',
  '--listen=127.0.0.1:0',
  '--data-dir=primary',
);
for (const name of ['a', 'b'])
  await start('replica', `--join=${on}`, `--data-dir=${name}`, '--slots=1');

writeFileSync('small', 'a b a\n');
writeText('large', megabytes * 1e6);
for (const [input, label] of [
  ['small', 'One line'],
  ['large', `${megabytes} MB`],
]) {
  const command = ['run', WORD_COUNT, `--input=${input}`, '--overwrite'];
  const remote = (): number =>
    secondsOf(...command, '--output=remote', `--on=${on}`, '--secret-file=secret');
  const local = (): number => secondsOf(...command, '--output=local', '--workers=2');
  remote(); // uploads the input
  const times = Array.from({ length: rounds }, () => [remote(), local()] as const);
  execFileSync('diff', ['--recursive', '--brief', 'remote', 'local']);
  const seconds = median(times.map(([cluster]) => cluster));
  const ratio = median(times.map(([cluster, here]) => cluster / here));
  console.log(
    `${label}: ${seconds.toFixed(2)} s on two replicas, ${ratio.toFixed(2)} times --workers 2`,
  );
}

function reportSize(done: number): void {
  const rss = Number(
    /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${primary.pid}/status`, 'utf8'))?.[1],
  );
  const sizeOf = (name: string): number =>
    statSync(`primary/journal/${name}`, { throwIfNoEntry: false })?.size ?? 0;
  const journal = readdirSync('primary/journal').reduce((sum, name) => sum + sizeOf(name), 0);
  console.log(
    `After ${done} jobs: ${Math.round(rss / 1024)} MiB resident, ${Math.round(journal / 1024)} KiB of journal`,
  );
}

let started = 0;
const client = async (name: number): Promise<void> => {
  while (started < jobs) {
    const number = ++started;
    const options = { input: 'small', output: `out-${name}`, overwrite: true, reduces: 0 };
    await run(WORD_COUNT, { ...options, on, secretFile: 'secret' });
    if (number % Math.ceil(jobs / 10) === 0) reportSize(number);
  }
};
await Promise.all(Array.from({ length: CONCURRENT_CLIENTS }, (_, name) => client(name)));

primary.kill('SIGKILL');
await once(primary, 'exit');
const killedAt = performance.now();
await start('primary', `--listen=${on}`, '--data-dir=primary');
secondsOf('status', on, '--secret-file=secret');
console.log(
  `A restart and \`lisping status\`: ${((performance.now() - killedAt) / 1000).toFixed(2)} s`,
);
process.exit();
