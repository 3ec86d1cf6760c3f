// Copies the rows of a compaction, with a run of a generated job file. A job object would run on only one thread.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withJobDirectory } from '@lisping/bundle/evaluate';
import { assert, isLispingError, LispingError } from '@lisping/core';
import { withSettings } from '@lisping/driver';
import type { TableCommit } from '@lisping/io';
import type { Compaction } from '@lisping/tables';
import { runResolved } from '../run.ts';
import type { CompactOptions } from './options.ts';

export function copyRows(
  table: string,
  compaction: Compaction,
  options: CompactOptions,
): Promise<TableCommit> {
  return withJobDirectory(async (directory) => {
    const jobFile = join(directory(), 'compact.mjs');
    await writeFile(jobFile, formatProgram(compaction));
    const resolved = { ...withSettings({ ...options, output: table }), compaction };
    const { commit } = await runResolved(jobFile, resolved).catch((error: unknown) => {
      throw restateValueError(table, error);
    });
    assert(commit !== undefined, 'a run that writes a lake table has a commit');
    return commit;
  });
}

function formatProgram({ schema }: Compaction): string {
  // In an object literal, a column called `__proto__` would not be a property.
  const schemaText = JSON.stringify(JSON.stringify(schema));
  return `import { parquet, read } from 'lisping';
const format = parquet({ schema: JSON.parse(${schemaText}) });
export default read('table', format).write(format);
`;
}

/** The usual hint for a value that cannot be copied is to change the program, which the user has not written. */
function restateValueError(table: string, error: unknown): unknown {
  const codes = ['LISPING_E_RECORD', 'LISPING_E_VALUE', 'LISPING_E_TABLE_MISMATCH'];
  if (!isLispingError(error) || !codes.includes(error.code)) return error;
  return new LispingError(error.code, `Cannot compact the table ${table}: ${error.message}`, {
    hint: 'The table is unchanged. Correct that value, or compact the table with its own tools.',
    record: error.record,
    cause: error,
  });
}
