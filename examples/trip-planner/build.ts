// Builds a network from a feed. This is the file that calls Lisping.
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { run, submit, type RunProgress } from 'lisping';
import { copyFeed, FILES } from './feed.ts';
import type { Output } from './job.ts';
import { Network } from './network.ts';

const JOB = new URL('job.ts', import.meta.url);

export interface BuildOptions {
  /** `hadoop`, or the `HOST:PORT` of a live cluster. [default: this machine] */
  readonly on?: string | undefined;
  readonly secretFile?: string | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RunProgress) => void;
}

/** Runs the pipeline on a feed and loads its output. It leaves no files behind. */
export async function build(feed: string, options: BuildOptions): Promise<Network> {
  const scratch = await mkdtemp(join(tmpdir(), 'trip-planner-'));
  try {
    const [input, output] = [join(scratch, 'feed'), join(scratch, 'network')];
    await copyFeed(feed, input, options.signal);
    const { parts, counters, warnings } = await compute(input, output, options);
    const records: Output[] = [];
    for (const { name } of parts) {
      const lines = (await readFile(join(output, name), 'utf8')).split('\n').slice(0, -1);
      for (const line of lines) records.push(JSON.parse(line) as Output);
    }
    // The job counts each kind of problem that it finds in the feed.
    const problems = Object.entries(counters)
      .filter(([name]) => !name.startsWith('lisping.'))
      .map(([name, count]) => `${capitalize(name)}: ${count}`);
    if (records.length === 0)
      throw new Error(['The feed has no trip with two stops.', ...problems].join('\n'));
    return new Network(records, [
      ...problems,
      ...warnings.map(({ message }) => withoutScratch(message)),
    ]);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

async function compute(
  input: string,
  output: string,
  { on, secretFile, ...callbacks }: BuildOptions,
) {
  const options = {
    ...callbacks,
    files: { stops: join(input, 'stops.txt') },
    reduces: 2, // the default, 1, would keep only one core busy
    onNotice: console.error,
  };
  if (on !== 'hadoop') return await run(JOB, { ...options, input, output, on, secretFile });

  // Hadoop reads and writes HDFS, so the feed is uploaded first.
  const remote = `/tmp/${basename(join(input, '..'))}`;
  const hdfs = (args: string[], signal?: AbortSignal) =>
    promisify(execFile)('lisping', ['hdfs', ...args], { signal });
  await hdfs(['mkdir', `${remote}/feed`]);
  try {
    await hdfs(
      ['put', ...FILES.map((file) => join(input, file)), `${remote}/feed`],
      options.signal,
    );
    return await submit(JOB, {
      ...options,
      input: `${remote}/feed`,
      output: `${remote}/network`,
      fetch: output,
    });
  } finally {
    await hdfs(['rm', '--recursive', remote]).catch(console.error);
  }
}

/** Removes the temporary directory from the file names in one of Lisping's messages. */
export const withoutScratch = (message: string) =>
  message.replaceAll(/\S*trip-planner-\w+[/\\]feed[/\\]/g, '');

const capitalize = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);
