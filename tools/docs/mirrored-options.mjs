// An option that mirrors a flag is described with that flag. The API reference only names it.
import { nameFlag } from '../../packages/cli/src/options/option.ts';
import { RUN, SUBMIT } from '../../packages/cli/src/options/run.ts';
import { CHECK, SIMULATE } from '../../packages/cli/src/options/testing.ts';
import { COMPACT, HISTORY, RESTORE, VACUUM } from '../../packages/cli/src/options/upkeep.ts';

/** The command of each type of options, and the table that declares both. */
const MIRRORS = {
  CheckOptions: { command: 'check', table: CHECK },
  CompactOptions: { command: 'table compact', table: COMPACT },
  RestoreOptions: { command: 'table restore', table: RESTORE },
  RunOptions: { command: 'run', table: RUN },
  SimulateOptions: { command: 'sim', table: SIMULATE },
  SubmitOptions: { command: 'submit', table: SUBMIT },
  TableOptions: { command: 'table history', table: HISTORY },
  VacuumOptions: { command: 'table vacuum', table: VACUUM },
};

/** These options keep their comments, since their values or their rules differ from the flag's. */
const DIFFERENT = new Set(['env', 'faults', 'input', 'maxMemory', 'output', 'timeLimit']);

export function mirrorsFlag(type, { name }) {
  return MIRRORS[type.name]?.table[name].summary !== undefined && !DIFFERENT.has(name);
}

/** Returns the sentence that names the members of a type that mirror flags, if it has any. */
export function formatMirroredOptions(type, members) {
  const names = members.filter((member) => mirrorsFlag(type, member)).map(({ name }) => name);
  if (names.length === 0) return '';
  const { command, table } = MIRRORS[type.name];
  const options = names.map((name) => {
    const flag = nameFlag(name, table[name]);
    return flag === nameFlag(name, {}) ? `\`${name}\`` : `\`${name}\` (\`--${flag}\`)`;
  });
  const link = `[\`lisping ${command}\`](commands.md#lisping-${command.replace(' ', '-')})`;
  return `These options [mirror flags](commands.md#flags-as-options) of ${link}: ${options.join(', ')}.`;
}
