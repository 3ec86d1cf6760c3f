// Builds a network from a feed. This is the file that calls Lisping.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jsonLines, read, run, submit, withHdfsCopy, type RunOptions } from 'lisping';
import { copyFeed } from './feed.ts';
import type { Output } from './job.ts';
import { Network } from './network.ts';

const JOB = new URL('job.ts', import.meta.url);
const ROWS = read('rows', jsonLines<Output>());

/** `on` is `hadoop`, or the `HOST:PORT` of a live cluster. [default: this machine] */
export type BuildOptions = Pick<
  RunOptions,
  'on' | 'secretFile' | 'signal' | 'onProgress' | 'onNotice'
>;

/** Runs the pipeline on a feed and loads its output. It leaves no files behind. */
export async function build(feed: string, options: BuildOptions): Promise<Network> {
  const scratch = await mkdtemp(join(tmpdir(), 'trip-planner-'));
  try {
    const [input, output] = [join(scratch, 'feed'), join(scratch, 'network')];
    await copyFeed(feed, input, options.signal);
    const { counters, warnings } = await compute(input, output, options);
    const rows = await run(ROWS, { input: { rows: output }, recursive: true });
    const records: Output[] = [];
    for await (const row of rows) records.push(row);
    const problems = Object.entries(counters)
      .filter(([name]) => !name.startsWith('lisping.'))
      .map(([name, count]) => `${name}: ${count}`)
      .concat(warnings.map(({ message }) => withoutScratch(message)));
    if (records.length > 0) return new Network(records, problems);
    throw new Error(['The feed has no trip with two stops.', ...problems].join('\n'));
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

function compute(input: string, output: string, { on, secretFile, ...options }: BuildOptions) {
  if (on !== 'hadoop') return run(JOB, { ...options, input, output, on, secretFile });
  const onHadoop = (remote: string) =>
    submit(JOB, { ...options, input: `${remote}/feed`, output: `${remote}/out`, fetch: output });
  return withHdfsCopy(input, onHadoop, options);
}

/** Removes the temporary directory from the file names in one of Lisping's messages. */
export const withoutScratch = (message: string) =>
  message.replaceAll(/\S*(trip-planner|lisping)-[\w-]+[/\\]feed[/\\]/g, '');
