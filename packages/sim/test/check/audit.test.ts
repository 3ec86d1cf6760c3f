// The audit compares the optimized plan of a dataset program with the plain one, and so finds a
// mistake of the optimizer.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkProgram } from '@lisping/sim/check';
import { type PartitionVerdict } from '@lisping/core';
import { read } from '@lisping/core/dataset';
import { resolveSettings } from '@lisping/runtime/driver';
import { csv } from '@lisping/core/formats';
import { compileExport } from '@lisping/runtime/host';
import { toLocation } from '@lisping/storage/io';
import { expect, onTestFinished, test } from 'vitest';
import { analyzer, failureOf } from './support/audit.ts';

test('a program fails if a filter skips a partition whose rows it would keep', async () => {
  const format = csv({ header: true, schema: { id: 'int', day: 'int' } });
  const program = compileExport(
    read('t', format).filter(({ day }) => day > 0),
    {},
    { analyzer },
  );
  const source = mkdtempSync(join(tmpdir(), 'lisping-audit-'));
  onTestFinished(() => rmSync(source, { recursive: true }));
  for (const day of ['day=1', 'day=2']) {
    mkdirSync(join(source, day));
    writeFileSync(join(source, day, 'a.csv'), 'id\n1\n');
  }
  const inputs = [{ name: 't', source: toLocation(source) }];
  for (const skipped of ['day=2', 'day=']) {
    const skip = (directory: unknown): PartitionVerdict =>
      JSON.stringify(directory).includes(skipped) ? 'skip' : { cause: 'accepts', site: '' };
    const mistaken = {
      ...(program ?? expect.unreachable()),
      partitionFilters: new Map([
        [
          't',
          { judge: skip, findMissing: () => [], comparedColumns: [], usesComputedConstants: false },
        ],
      ]),
    };
    const result = await checkProgram(mistaken, { inputs, seed: 's', run: resolveSettings() });
    expect(failureOf(result)).toMatch(/^optimizer:/);
  }
});
