// Finds the program that `lisping head` shows: an export of the job file, or a member of its
// `outputs()`.
import {
  isInOutput,
  isLispingError,
  isProgram,
  LispingError,
  type CompiledProgram,
} from '@lisping/core';
import { unwrapTranspiled } from '@lisping/runtime/host';
import { displayPath } from './display-path.ts';

/** Compiles an export, or only the passes that one member of its `outputs()` needs. */
type Compile = (exported: unknown, member?: string) => Promise<CompiledProgram>;

/** @throws `LISPING_E_USAGE` if no program has this name. */
export async function compileNamedExport(
  { file, exports }: { readonly file: string; readonly exports: unknown },
  name: string,
  compile: Compile,
): Promise<CompiledProgram> {
  const all = membersOf(exports);
  const exported = unwrapTranspiled(all.get(name));
  // An invalid default export gets the same error as from any other command.
  if (isProgram(exported) || (name === 'default' && all.has(name))) return await compile(exported);

  // The members of `outputs()` are known only from the passes of the default export.
  const main = all.has('default')
    ? await compile(unwrapTranspiled(all.get('default')), name)
    : null;
  const members =
    main?.passes.flatMap(({ links: { destination } }) =>
      destination.kind === 'output' && destination.directory !== '' ? destination.directory : [],
    ) ?? [];
  if (main !== null && members.some((directory) => isInOutput(directory, name))) return main;

  // An exported function is tried last. It may be a helper such as `totals(rows)`, whose result is
  // a member that is also called `totals`.
  const path = displayPath(file);
  if (typeof exported === 'function') {
    const call = (context: unknown): unknown => Reflect.apply(exported, undefined, [context]);
    return await compileFunction(call, { name, path }, compile);
  }

  const inner = programsIn(membersOf(exported)).join(', ');
  if (inner !== '') {
    throw new LispingError('LISPING_E_USAGE', `The export "${name}" of ${path} is not a dataset`, {
      hint: `Export its members, as in \`export const { ${inner} } = ${name}\`, and pass one of those.`,
    });
  }
  const names = new Set([...programsIn(all), ...members]);
  const missing = name === 'default' ? 'default export' : `dataset or output called "${name}"`;
  throw new LispingError('LISPING_E_USAGE', `${path} has no ${missing}`, {
    hint:
      names.size > 0
        ? `Pass \`--export NAME\` with one of: ${[...names].join(', ')}.`
        : 'Export a dataset from the file, as in `export const totals = ...`.',
  });
}

/**
 * Compiles an exported function by calling it with the job's context. A helper that expects a
 * dataset (a "step") then throws or returns no dataset, and gets a hint.
 */
async function compileFunction(
  call: (context: unknown) => unknown,
  { name, path }: { readonly name: string; readonly path: string },
  compile: Compile,
): Promise<CompiledProgram> {
  const hint = `If "${name}" is a step, export its result, as in \`export const shown = ${name}(rows)\`, and pass that.`;
  try {
    return await compile((context: unknown) => {
      const program = call(context);
      if (isProgram(program)) return program;
      const message = `The function "${name}" of ${path} does not return a dataset`;
      throw new LispingError('LISPING_E_JOB_SHAPE', message, { hint });
    });
  } catch (error) {
    const hasThrown = isLispingError(error) && error.code === 'LISPING_E_JOB_LOAD';
    throw hasThrown ? error.replacing({ hint }) : error;
  }
}

function membersOf(value: unknown): Map<string, unknown> {
  return new Map<string, unknown>(Object.entries(value ?? {}));
}

function programsIn(members: ReadonlyMap<string, unknown>): string[] {
  return [...members.keys()].filter((name) => isProgram(members.get(name)));
}
