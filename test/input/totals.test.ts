// The second scan of a CSV file for a total, on real files, and the end of printed CSV.
import { writeFileSync } from 'node:fs';
import { deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { csv, read, run, type ErrorReport } from 'lisping';
import { expect, test } from 'vitest';
import { caseCount } from '../support/cases.ts';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'nulls.mjs': `import { csv, fromRows } from 'lisping';
export default fromRows([{ a: 'x', b: 'y' }, { a: null, b: null }])
  .write(csv({ header: true, schema: { a: 'string?', b: 'string?' } }));`,
});

async function sumOf(name: string, bytes: Buffer | string, splitBytes?: number): Promise<unknown> {
  writeFileSync(sandbox.file(name), bytes);
  const format = csv({ header: true, schema: { region: 'string', amount: 'int' } });
  const program = read('t', format).aggregate((a) => ({ sum: a.sum('amount') }));
  try {
    return await Array.fromAsync(
      await run(program, { input: sandbox.file(name), ...(splitBytes && { splitBytes }) }),
    );
  } catch (error) {
    return (error as ErrorReport).hint;
  }
}

test('the verdict on a file does not depend on its splits or its compression', () =>
  fc.assert(
    fc.asyncProperty(
      fc.constantFrom('Total', 'All', 'West', ''),
      fc.constantFrom(2, 30_000),
      fc.boolean(),
      fc.boolean(),
      async (label, rows, isSum, isOnTop) => {
        const suspect = `${label},${isSum ? rows : 7}\n`;
        const body = 'North,1\n'.repeat(rows);
        const file = `region,amount\n${isOnTop ? suspect + body : body + suspect}`;
        const verdict = await sumOf('a.csv', file);
        expect(typeof verdict === 'string').toBe(label === 'Total' || (isSum && label !== 'West'));
        expect(await sumOf('a.csv', file, Math.ceil(file.length / 3))).toEqual(verdict);
        expect(await sumOf('a.csv.gz', gzipSync(file))).toEqual(verdict);
        expect(await sumOf('a.csv.zst', zstdCompressSync(file))).toEqual(verdict);
        expect(await sumOf('a.csv.deflate', deflateSync(file))).toEqual(verdict);
      },
    ),
    { numRuns: caseCount(30, { quick: 3, ci: 10 }) },
  ));

test('a last row of nulls reads back from `--output -`', async () => {
  const { stdout } = await sandbox.lisping('run', 'nulls.mjs', '--output', '-', '--quiet');
  writeFileSync(sandbox.file('printed.csv'), stdout);
  const rows = read('t', csv({ header: true, schema: { a: 'string?', b: 'string?' } }));
  const result = await run(rows, { input: sandbox.file('printed.csv') });
  expect(await Array.fromAsync(result)).toEqual([
    { a: 'x', b: 'y' },
    { a: null, b: null },
  ]);
});
