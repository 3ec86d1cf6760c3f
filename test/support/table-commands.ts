// Runs the programs of table-jobs.ts as commands.
import { parseJson, type Sandbox } from './lisping.ts';

export const SECOND_DAY = ['--overwrite-partitions', 'day=2026-03-02'];

/** Returns the commands that load and list a table, in a sandbox with `TABLE_JOBS`. */
export function tableCommands(sandbox: Sandbox, env: Readonly<Record<string, string>> = {}) {
  const lisping = async (...args: string[]) =>
    parseJson(await sandbox.lispingWithEnv(env, ...args, '--json'));
  return {
    lisping,
    load: (file: string, table: string, ...flags: string[]) =>
      lisping('run', 'load.mjs', '--input', `feed=${file}`, '--output', table, ...flags),
    list: async (table: string) =>
      (
        await sandbox.lispingWithEnv(
          env,
          'run',
          'list.mjs',
          '--input',
          `sales=${table}`,
          '--output',
          '-',
        )
      ).stdout,
  };
}
