// An update of a table, and its result on the local engine.
import { cpSync } from 'node:fs';
import { beforeAll, expect } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { TABLE_JOBS } from '../support/table-jobs.ts';

export const merging = (table: string, feed = 'second.csv'): string =>
  `merge.mjs --input feed=${feed} --input sales=${table} --output ${table} --update --strict`;

/** Creates the table `original` and its copies `local` and `live`, and updates `local`. */
export function useUpdate() {
  const sandbox = useSandbox(TABLE_JOBS);

  async function lisping(line: string, env: Readonly<Record<string, string>> = {}) {
    const result = await sandbox.lispingWithEnv(env, ...line.split(' '), '--json');
    expect(result, result.stdout).toMatchObject({ code: 0 });
    return parseJson(result);
  }

  let expected: object;
  beforeAll(async () => {
    await lisping('run load.mjs --input both.csv --output original --delta');
    for (const copy of ['local', 'live'])
      cpSync(sandbox.file('original'), sandbox.file(copy), { recursive: true });
    const { parts } = await lisping(`run ${merging('local')}`);
    expected = { parts, commit: { addedFiles: 1, removedFiles: 1, addedRows: 2, removedRows: 1 } };
  });

  return { sandbox, lisping, expected: () => expected };
}
