// Copies the rows of a compaction, with a run of a generated job file. A job object would run on
// only one thread.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withJobDirectory } from '@lisping/runtime/bundle/evaluate';
import { assert, isLispingError, LispingError, WARNINGS, type WarningCode } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import type { TableCommit } from '@lisping/storage/io';
import type { Compaction } from '@lisping/storage/tables';
import { runResolved } from '../run.ts';
import type { CompactOptions } from './options.ts';

/**
 * Invalid UTF-8 would be copied as U+FFFD, so it must fail the run. The other warnings advise a
 * program's author.
 */
const ALLOWED_WARNINGS = (Object.keys(WARNINGS) as WarningCode[]).filter(
  (code) => code !== 'LISPING_W_ENCODING',
);
const VALUE_ERRORS = [
  'LISPING_E_RECORD',
  'LISPING_E_ROW',
  'LISPING_E_VALUE',
  'LISPING_E_STRICT',
  'LISPING_E_TABLE_MISMATCH',
];

export function copyRows(
  table: string,
  compaction: Compaction,
  options: CompactOptions,
): Promise<TableCommit> {
  return withJobDirectory(async (directory) => {
    const jobFile = join(directory(), 'compact.mjs');
    await writeFile(jobFile, formatProgram(compaction));
    const resolved = withSettings({
      ...options,
      output: table,
      strict: true,
      allow: ALLOWED_WARNINGS,
    });
    const { commit } = await runResolved(jobFile, { ...resolved, compaction }).catch(
      (error: unknown) => {
        throw restateValueError(table, error);
      },
    );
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

/**
 * The usual hint for a value that cannot be copied is to change the program, which the user has not
 * written.
 */
function restateValueError(table: string, error: unknown): unknown {
  if (!isLispingError(error) || !VALUE_ERRORS.includes(error.code)) return error;
  return new LispingError(
    'LISPING_E_RECORD',
    `Cannot compact the table ${table}: ${error.message}`,
    {
      hint: 'The table is unchanged. Correct that value, or compact the table with its own tools.',
      record: error.record,
      cause: error,
    },
  );
}
