// Counts how often a run waits for S3 while it reads. The baseline is the number of requests, each
// of which would be a round trip of its own without concurrency.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { hash } from './measure.ts';
import { serveBucket } from './slow-bucket.ts';

const LISPING = fileURLToPath(new URL('../packages/cli/bin/lisping.js', import.meta.url));
const PREAMBLE = `import { jsonLines, parquet, read } from 'lisping';
const schema = { id: 'int', padding: 'string', amount: 'int' } as const;
export default `;
const WORKLOADS = [
  { name: 'small-json', format: 'jsonLines', files: 200, rows: 4000 },
  { name: 'small-parquet', format: 'parquet', files: 200, rows: 4000 },
  { name: 'few-columns', format: 'parquet', files: 24, rows: 120_000 },
];

const directory = mkdtempSync(join(tmpdir(), 'lisping-round-trips-'));

async function runProgram(
  program: string,
  input: string,
  output: string,
  variables = {},
): Promise<void> {
  writeFileSync(join(directory, 'job.ts'), PREAMBLE + program);
  const args = [LISPING, 'run', 'job.ts', '--input', input, '--output', output, '--workers=2'];
  await promisify(execFile)(process.execPath, args, {
    cwd: directory,
    env: { ...process.env, ...variables },
  });
}

/** The padding does not compress, and separates the two columns that are read. */
function createLine(id: number, files: number): string {
  const padding = Array.from({ length: 48 }, (_, at) => hash(id, at).toString(36)).join('');
  return `${JSON.stringify({ id, padding, amount: 2, day: id % files })}\n`;
}

try {
  for (const { name, format, files, rows } of WORKLOADS) {
    const lines = Array.from({ length: rows }, (_, id) => createLine(id, files));
    writeFileSync(join(directory, 'rows.jsonl'), lines.join(''));
    const load = `read('t', jsonLines({ schema: { ...schema, day: 'int' } }))
      .write(${format}({ schema }), { partitionBy: ['day'] });`;
    await runProgram(load, 'rows.jsonl', name);

    const bucket = await serveBucket(directory);
    const query = `read('t', ${format}({ schema })).aggregate((a) => ({ id: a.max('id'), amount: a.sum('amount') }));`;
    await runProgram(query, `s3://lake/${name}`, `${name}-result`, bucket.variables).finally(
      bucket.close,
    );
    const result = readFileSync(join(directory, `${name}-result`, 'part-00000'), 'utf8');
    assert.deepEqual(JSON.parse(result), { id: rows - 1, amount: 2 * rows });
    const { roundTrips, requests } = bucket.counts;
    console.log(`${name.padEnd(16)}${roundTrips} round trips for ${requests} requests`);
  }
} finally {
  rmSync(directory, { recursive: true });
}
