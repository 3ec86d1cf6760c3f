// Runs `lisping check`. Prints the header and the progress, and turns the result into an outcome.
import { randomInt } from 'node:crypto';
import { jobEnvironment } from '@lisping/bundle/environment';
import { isLispingError, rejectWarnings } from '@lisping/core';
import { checkInWorker, type CheckProgress } from '@lisping/testing';
import type { CheckFlags } from '../commands/check.ts';
import { toRecord } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { elapsedMilliseconds, failure, interrupted, type Outcome } from '../outcome.ts';
import { formatCheckHeader, formatCheckSummary } from '../render/check/summary.ts';
import { shellQuote } from '../render/escape.ts';
import { plural } from '../render/numbers.ts';
import type { Progress } from '../render/progress.ts';
import { RUNNING_COPY } from '../running-copy.ts';

/** `argv` holds the arguments of the command, which are repeated with the seed. */
export async function runCheck(
  job: string,
  flags: CheckFlags,
  argv: readonly string[],
  io: CommandIO,
): Promise<Outcome> {
  const seed = flags.seed ?? String(randomInt(1_000_000_000, 10_000_000_000));
  const words = [...argv];
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  if (flags.seed === undefined) words.splice(end, 0, '--seed', seed);
  const rerunCommand = ['lisping', 'check', ...words].map(shellQuote).join(' ');
  const env = toRecord('env', flags.env);
  const options = {
    recursive: flags.recursive,
    reduces: flags.reduces,
    parameters: toRecord('param', flags.param),
    files: toRecord('file', flags.file),
    env,
    seed,
  };
  process.env['TZ'] = jobEnvironment(env, {}).passed.TZ; // threads share their process's zone
  if (!io.json) io.stdout.write(formatCheckHeader(job, seed, io.stdout));
  const worker = checkInWorker(
    { ...options, job, inputs: flags.input ?? [], running: RUNNING_COPY },
    { onProgress: progressReporter(io.progress), jobOutput: io.jobOutput },
  );
  io.onInterrupt(async () => {
    await worker.stop();
    return interrupted('while checking the job', { seed }, `To repeat the run: ${rerunCommand}`);
  });
  try {
    const result = await worker.result;
    if (flags.strict && result.verdict === 'passed') rejectWarnings(result.warnings);
    const wallMilliseconds = elapsedMilliseconds();
    return {
      exit: result.verdict === 'passed' ? 0 : 1,
      json: { ...result, wallMilliseconds },
      text: formatCheckSummary(result, { wallMilliseconds, rerunCommand }, io.stdout),
    };
  } catch (error) {
    if (isLispingError(error)) return failure(error, { seed });
    throw error;
  }
}

/** About the number of properties of a pass. It only scales the bar. */
const PROPERTIES_PER_PASS = 15;

function progressReporter({ update }: Progress): (event: CheckProgress) => void {
  let label = 'Testing';
  let pass = 0;
  let tested = 0;
  return (event) => {
    if (event.kind === 'sampling') {
      return update({ label: 'Sampling', done: event.share, total: 1, unit: 'percent' });
    }
    if (event.kind === 'tested') return void tested++;
    if (event.kind === 'testing') {
      if (event.pass !== pass) [pass, tested] = [event.pass, 0];
      label = pass === 0 ? `Testing ${event.name}` : `Pass ${pass + 1}: testing ${event.name}`;
    }
    const details =
      event.kind === 'shrinking' ? [`minimized to ${plural(event.records, 'record')}`] : [];
    const done = Math.min(tested, PROPERTIES_PER_PASS - 1);
    update({ label, done, total: PROPERTIES_PER_PASS, unit: 'percent', details });
  };
}
