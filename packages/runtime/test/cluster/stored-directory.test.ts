// Starts a primary on the data directory that the first release wrote, and on damaged copies of it.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '@lisping/runtime/bundle';
import { copyStored, readTree } from '@lisping/test-support/stored';
import { expect, test } from 'vitest';
import { readStatus } from '../../src/cluster/client/connection.ts';
import { startPrimary } from '../../src/cluster/primary/primary.ts';
import { HttpClient } from '../../src/cluster/transport/http.ts';
import { createLogger } from '../../src/cluster/transport/log.ts';
import { PrimaryApi } from '../../src/cluster/transport/primary-api.ts';
import { readSecret } from '../../src/cluster/transport/secret.ts';
import { temporaryDirectory, VERSION } from './support/fixtures.ts';

const JOURNAL = 'journal/epoch-2';
const FINISHED_JOB = 'f1f2e89b24-1a2e5baf00bdc05b';

/** Starts a primary, and returns its jobs, and the parts of the finished job if it has that. */
async function open(dataDir: string) {
  const common = { secretFile: join(temporaryDirectory(), 'secret'), version: VERSION };
  const log = createLogger({ json: true, level: 'silent' });
  const timing = { leaseMs: 60_000, retentionMs: 3_600_000 };
  const primary = await startPrimary({ ...common, ...timing, dataDir, log, listen: '127.0.0.1:0' });
  const http = new HttpClient(readSecret(common.secretFile));
  try {
    const { jobs } = await readStatus({ ...common, on: primary.address, reconnectTimeout: 120 });
    const api = new PrimaryApi(http, primary.address);
    return { jobs, parts: jobs.length === 0 ? [] : await api.listParts(FINISHED_JOB) };
  } finally {
    http.close();
    primary.stop();
    await primary.stopped;
  }
}

/** Returns a record of the journal that has the right checksum. */
const recordOf = (entry: string): string => `\n${sha256Of(`\t${entry}`).slice(0, 16)}\t${entry}\n`;

test('a primary has the jobs and the unfetched output, even after a torn write', async () => {
  const directory = copyStored('primary');
  appendFileSync(join(directory, JOURNAL), recordOf('{"kind":"job-cleaned"}').slice(0, -9));
  const { jobs, parts } = await open(directory);
  expect(Object.fromEntries(jobs.map(({ name, status }) => [name, status]))).toEqual({
    finished: 'succeeded',
    failed: 'failed',
    unfinished: 'running',
  });
  // Its map counts as done only once a replica has its output, but the counters are the journal's.
  expect(jobs.find(({ name }) => name === 'unfinished')?.counters).toMatchObject({
    'lisping.map_input_records': 1,
  });
  expect(parts).toMatchObject([{ part: { name: 'part-00000', sha256: sha256Of('a\t2\nb\t1\n') } }]);
});

test('a new directory records its format', async () => {
  const directory = temporaryDirectory();
  await open(directory);
  expect(readFileSync(join(directory, 'primary.json'), 'utf8')).toContain('"format":1');
});

test.each<[string, string, (text: string) => string, string]>([
  ['a later format', 'primary.json', () => '{"format":2}', 'it has format 2'],
  ['an invalid format', 'primary.json', (text) => text.replace('{', '{"format":"1",'), 'corrupt'],
  ['garbage', JOURNAL, (text) => text.replace('\n\n', '\nx\n'), 'corrupt at record 2'],
  [
    'a missing field',
    JOURNAL,
    (text) => text + recordOf('{"kind":"job-cleaned"}'),
    'record 4: an entry has no valid "job"',
  ],
  ['an unknown kind', JOURNAL, (text) => text + recordOf('{"kind":"new"}'), 'no valid "kind"'],
  ['an entry that is no JSON', JOURNAL, (text) => text + recordOf('{'), 'is malformed'],
])('a directory with %s is refused, and left as it is', async (_, name, change, message) => {
  const directory = copyStored('primary');
  const file = join(directory, name);
  writeFileSync(file, change(readFileSync(file, 'utf8')));
  const before = readTree(directory);
  await expect(open(directory)).rejects.toThrow(message);
  expect(readTree(directory)).toEqual(before);
});
