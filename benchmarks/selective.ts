// Runs selective queries on a sorted Parquet file, and prints their times. The baseline is the same
// query without the optimizer, which skips no row group.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parquet, run } from 'lisping';

const ROWS = Number(process.argv[2] ?? 5_000_000);
const schema = { id: 'int', country: 'string', amount: 'number' } as const;
const FILTERS = [
  '(row) => row.id === 123456',
  "({ id, country }) => id < 50000 && country === 'c7'",
];

function* encodeVisits(): Generator<string | Uint8Array> {
  const part = parquet({ schema }).openOutput();
  yield part.header;
  for (let id = 0; id < ROWS; id++) {
    const chunk = part.format({ id, country: `c${id % 50}`, amount: id / 7 }, undefined);
    if (chunk.length > 0) yield chunk;
  }
  yield part.footer?.() ?? '';
}

const directory = await mkdtemp(join(tmpdir(), 'lisping-selective-'));
try {
  const input = join(directory, 'visits.parquet');
  await writeFile(input, encodeVisits());
  for (const [at, filter] of FILTERS.entries()) {
    const job = join(directory, `query-${at}.ts`);
    const query = `read('visits', parquet(${JSON.stringify({ schema })})).filter(${filter})`;
    await writeFile(job, `import { parquet, read } from 'lisping';\nexport default ${query};\n`);
    console.log(filter);
    for (const optimize of [false, true]) {
      const label = optimize ? 'optimized' : 'baseline';
      const output = join(directory, `${label}-${at}`);
      const start = performance.now();
      const { skippedRecords = 0 } = await run(job, { input, output, optimize });
      const seconds = (performance.now() - start) / 1000;
      console.log(
        `  ${label.padEnd(9)}  ${seconds.toFixed(2)} s  ${skippedRecords} of ${ROWS} rows skipped`,
      );
    }
  }
} finally {
  await rm(directory, { recursive: true });
}
