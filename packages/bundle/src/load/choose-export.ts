// Finds the program that `lisping head` shows: an export of the job file, or a member of its `outputs()`.
import { isInOutput, isProgram, LispingError, type AnyJob } from '@lisping/core';
import { displayPath } from './display-path.ts';
import { unwrapTranspiled } from './evaluate.ts';

/** Returns the passes of an export, or only those that one member of its `outputs()` needs. */
type Compile = (exported: unknown, member?: string) => Promise<readonly AnyJob[]>;

/**
 * An exported function comes last, since it may be a step that has the name of its result.
 *
 * @throws `LISPING_E_USAGE` if nothing has this name.
 */
export async function compileExport(
  { file, exports }: { readonly file: string; readonly exports: unknown },
  name: string,
  compile: Compile,
): Promise<readonly AnyJob[]> {
  const all = new Map<string, unknown>(Object.entries(exports ?? {}));
  const exported = unwrapTranspiled(all.get(name));
  if (isProgram(exported) || (name === 'default' && all.has(name))) return await compile(exported);
  const jobs = all.has('default') ? await compile(unwrapTranspiled(all.get('default')), name) : [];
  const members = jobs.flatMap(({ links }) => links?.directory || []);
  if (members.some((directory) => isInOutput(directory, name))) return jobs;
  if (typeof exported === 'function') return await compile(exported);

  const programs = [...all.keys()].filter((each) => isProgram(all.get(each)));
  const names = new Set([...programs, ...members]);
  const missing = name === 'default' ? 'default export' : `dataset or output called "${name}"`;
  throw new LispingError('LISPING_E_USAGE', `${displayPath(file)} has no ${missing}`, {
    hint:
      names.size > 0
        ? `Pass \`--export NAME\` with one of: ${[...names].join(', ')}.`
        : 'Export a dataset from the file, as in `export const totals = ...`.',
  });
}
