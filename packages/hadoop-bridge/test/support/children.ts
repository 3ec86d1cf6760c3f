// Runs Streaming children as Hadoop does: in a working directory, with an environment and three
// pipes.
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { asOnlyPass, outlinePass, type AnyJob } from '@lisping/core';
import { bundleForHadoop } from '../../src/streaming/bundle.ts';
import { planStreaming, PROGRAM_NAME, type StreamingOptions } from '../../src/streaming/plan.ts';
import { buildProgram } from '../../src/streaming/program.ts';
import { parseFailureLine, type TaskFailure } from '../../src/streaming/reporter.ts';

/** The result of running a child. */
interface ChildExit {
  readonly code: number | null;
  readonly out: string;
  /** The non-empty lines of standard error. */
  readonly log: readonly string[];
  readonly failure: TaskFailure | undefined;
}

/** A bundled job in a temporary directory, ready to run as a mapper or reducer. */
export interface PreparedJob {
  readonly directory: string;
  map(input: string | Uint8Array, env?: Readonly<Record<string, string>>): ChildExit;
  reduce(input: string | Uint8Array, env?: Readonly<Record<string, string>>): ChildExit;
  remove(): void;
}

interface JobOptions extends Partial<Omit<StreamingOptions, 'outline'>> {
  /** The name of the job file. */
  readonly name?: string;
  /** The text of other files, by their names. */
  readonly siblings?: Readonly<Record<string, string>>;
}

const jobApi = new URL('../../../cli/src/job.ts', import.meta.url).href;

/**
 * Bundles `source`, with `siblings` beside it. The plan is made from `shape`, a stub job with the
 * same structure.
 */
export async function prepareJob(
  source: string,
  shape: AnyJob,
  { name = 'job.ts', siblings = {}, ...options }: JobOptions = {},
): Promise<PreparedJob> {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-children-'));
  const file = join(directory, name);
  writeFileSync(file, source);
  for (const [sibling, text] of Object.entries(siblings))
    writeFileSync(join(directory, sibling), text);
  const { code } = await bundleForHadoop({ file, jobApi });
  const plan = planStreaming({
    outline: outlinePass(asOnlyPass(shape)),
    reduces: shape.reduce === null ? 0 : 1,
    ...options,
  });
  writeFileSync(join(directory, PROGRAM_NAME), buildProgram(code, plan.settings));
  const start = (kind: 'map' | 'reduce'): PreparedJob['map'] => {
    return (input, env = {}) =>
      endOf(
        spawnSync(process.execPath, [PROGRAM_NAME, kind], {
          cwd: directory,
          input,
          encoding: 'utf8',
          env: { PATH: process.env['PATH'], ...env },
        }),
      );
  };
  return {
    directory,
    map: start('map'),
    reduce: start('reduce'),
    remove: () => rmSync(directory, { recursive: true }),
  };
}

function endOf({ status, stdout, stderr }: SpawnSyncReturns<string>): ChildExit {
  const log = stderr.split('\n').filter((line) => line !== '');
  return {
    code: status,
    out: stdout,
    log,
    failure: log.map(parseFailureLine).find((each) => each !== undefined),
  };
}
