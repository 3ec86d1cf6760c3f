// A map-only job gives the same parts on YARN as under `lisping run`, so both split the blocks of
// HDFS alike.
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { jobFile } from '../../support/jobs.ts';
import { useSandbox } from '../../support/lisping.ts';
import { useSubmitter } from '../support/submitter.ts';

const sandbox = useSandbox({
  'where.ts': jobFile('map(line, emit, context) { emit(context.input.file, line); },'),
});
const { fixture, environmentOf } = useSubmitter('splits');

/** The smallest block size that HDFS allows. */
const blockSize = 512;

function lines(count: number, end: string): Buffer {
  return Buffer.from(
    Array.from({ length: count }, (_, i) => `${'é'.repeat(i % 37)}${i}${end}`).join(''),
  );
}

test.each(['http', 'cli'])('submit --via %s', { timeout: JOB_TIMEOUT_MS }, async (via) => {
  const { hdfs, directory } = fixture();
  const input = `${directory}/${via}`;
  // Two blocks each, because every split costs a container.
  await hdfs.create(`${input}/b`, lines(28, '\r\n'), { blockSize });
  await hdfs.create(`${input}/a`, lines(26, '\n'), { blockSize });
  await hdfs.create(`${input}/one block`, lines(90, '\n'));
  await hdfs.create(`${input}/c.gz`, gzipSync(lines(700, '\r')), { blockSize });
  const succeed = async (...args: string[]): Promise<void> => {
    const result = await sandbox.lispingWithEnv(environmentOf('cli'), ...args, '--json');
    expect(result, result.stdout).toMatchObject({ code: 0 });
  };
  await succeed('run', 'where.ts', `--input=hdfs://${input}`, `--output=ran-${via}`);
  const paths = [`--input=${input}`, `--output=${input}-out`, `--fetch=submitted-${via}`];
  await succeed('submit', 'where.ts', ...paths, `--via=${via}`);
  const parts = sandbox.readDirectory(`ran-${via}`);
  expect(Object.keys(parts).length).toBeGreaterThan(5);
  expect(sandbox.readDirectory(`submitted-${via}`)).toEqual(parts);
  // context.input.file has no scheme or host under either command.
  expect(parts['part-00000']).toMatch(new RegExp(`^${input}/`));
});
