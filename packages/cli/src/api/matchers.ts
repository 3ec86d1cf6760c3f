// The vitest matchers. A failure reads as it does in the command's output, without color.
import type { Matchers as _ } from 'vitest';
import { formatCheckFailures } from '../render/check/summary.ts';
import { sections } from '../render/diagnostics/failure.ts';
import { warningLines } from '../render/diagnostics/warnings.ts';
import { formatSimFailure } from '../render/sim/failure.ts';
import { escapeControls } from '../render/terminal/escape.ts';
import { PLAIN, type Output } from '../render/terminal/output.ts';
import { checkJob } from './check/checking.ts';
import type { CheckOptions } from './check/options.ts';
import { takeNewWarnings } from './matcher-warnings.ts';
import type { SimulateOptions, SimulateResult } from './simulate/options.ts';
import { simulateJob } from './simulate/simulation.ts';

declare module 'vitest' {
  interface Matchers {
    /**
     * Asserts that `simulate()` passes for a job file, a job, a pipeline or a dataset. Without
     * `faults` or `failRate`, it runs 20 schedules of the swarm on 5 replicas. The first makes a
     * task run again, so `schedules: 1` is enough in a property that generates the `seed`.
     * The swarm draws its own latency, so with the option `latency`, a `failRate` of 0.5 replaces
     * it.
     *
     * If it passes, it prints each warning once, unless `allow` has its code.
     *
     * @example
     * await expect('word-count.ts').toSurviveFaults({ input: { lines: ['a b', 'b'] } });
     */
    toSurviveFaults(options?: SimulateOptions): Promise<void>;
    /**
     * Asserts that `check()` passes for a job file, a job, a pipeline or a dataset. It treats
     * warnings as `toSurviveFaults` does.
     *
     * @example
     * await expect('word-count.ts').toPassCheck({ input: 'books' });
     */
    toPassCheck(options?: CheckOptions): Promise<void>;
  }
}

/** What vitest and Jest expect a matcher to return. */
interface MatcherResult {
  readonly pass: boolean;
  message(): string;
}

const MESSAGE_FORMAT: Output = { ...PLAIN, width: 100 };
const REPLAY_ID_LENGTH_MAX = 2_000;

async function toSurviveFaults(
  job: Parameters<typeof simulateJob>[0],
  options: SimulateOptions = {},
): Promise<MatcherResult> {
  const { result, reply } = await simulateJob(job, withDefaultFaults(options), {
    reportedOutput: 'none',
  });
  return matcherResult(
    { program: job, claim: 'survive faults', allowed: options.allow ?? [] },
    result,
    () => formatSimFailure(reply, result.error ?? null, MESSAGE_FORMAT) + formatReplayId(result),
  );
}

/**
 * Adds the defaults of `toSurviveFaults`, since `simulate()` injects no faults by default. A
 * schedule is one simulated run, and `swarm` gives each a random mix of faults. The swarm also
 * draws the latency, so a test that sets one gets crashes instead.
 */
function withDefaultFaults(options: SimulateOptions): SimulateOptions {
  if (options.faults !== undefined || options.failRate !== undefined) return options;
  const sized = { schedules: 20, replicas: 5, ...options };
  return options.latency === undefined
    ? { ...sized, faults: 'swarm' }
    : { ...sized, failRate: 0.5 };
}

/**
 * Returns a line with the id of a failed schedule, unless the id embeds too much input to print.
 */
function formatReplayId({ shrunk, failing }: SimulateResult): string {
  const id = (shrunk ?? failing)?.replay;
  return id === undefined || id.length > REPLAY_ID_LENGTH_MAX ? '' : `\n\nReplay id: ${id}`;
}

async function toPassCheck(
  job: Parameters<typeof checkJob>[0],
  options: CheckOptions = {},
): Promise<MatcherResult> {
  const result = await checkJob(job, options, 'function');
  return matcherResult(
    { program: job, claim: 'pass the check', allowed: options.allow ?? [] },
    result,
    () => `${formatCheckFailures(result, MESSAGE_FORMAT)}\n\nError code: ${result.error?.code}`,
  );
}

/** What a test has asked a matcher. */
interface Assertion {
  readonly program: unknown;
  /** Completes "Expected the job to". */
  readonly claim: string;
  /** The codes of the warnings that the test accepts. */
  readonly allowed: readonly string[];
}

/**
 * Reports a verdict, and prints new warnings. `formatVerdict` explains a verdict other than
 * `passed`.
 */
function matcherResult(
  { program, claim, allowed }: Assertion,
  result: Pick<SimulateResult, 'job' | 'seed' | 'verdict' | 'warnings'>,
  formatVerdict: () => string,
): MatcherResult {
  const { job, seed, verdict, warnings } = result;
  const pass = verdict === 'passed';
  const identity = program instanceof URL ? program.href : program;
  const printed = pass ? takeNewWarnings(identity, warnings, allowed) : [];
  // oxlint-disable-next-line no-console -- a test runner shows the console with the test that has used it
  if (printed.length > 0) console.warn(warningLines(printed, MESSAGE_FORMAT).join('\n'));

  const expected = `Expected ${job} ${pass ? 'not to' : 'to'} ${claim} (seed: '${escapeControls(seed)}')`;
  // A missing column may be the cause of another failure, such as an exception.
  const causes = warnings.filter(({ isCertain }) => isCertain);
  const explain = (): string => sections([[formatVerdict()], warningLines(causes, MESSAGE_FORMAT)]);
  return { pass, message: () => (pass ? expected : `${expected}\n\n${explain()}\n`) };
}

/** For `expect.extend(matchers)`, which is what `import 'lisping/vitest'` does. */
export const matchers = {
  /**
   * Asserts that `simulate()` passes. Without `faults` or `failRate`, it runs 20 schedules of the
   * swarm on 5 replicas. With `latency`, it injects only crashes instead, at a `failRate` of 0.5.
   * The message of a failure has the seed and the counterexample.
   */
  toSurviveFaults,
  /**
   * Asserts that `check()` passes. The message of a failure has the seed and the counterexample.
   */
  toPassCheck,
};
