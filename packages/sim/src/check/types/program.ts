// Decides which compilations a verdict needs. To save time, the job file is compiled first with
// only its imports and the project's `.d.ts` files. If that shows an error, the whole project must
// confirm it. For example, `Cents` is unknown at first, but another file declares it as a global.
import type { Compilation } from './compiler.ts';
import type { Subject, Variant } from './config.ts';
import { isUntypedImport, userErrors, type Diagnostic } from './diagnostics.ts';

type Compile = (variant: Variant) => Promise<Compilation>;

/** Returns a compilation whose errors are those of the job file and its imports. */
export async function compileProgram(subject: Subject, compile: Compile): Promise<Compilation> {
  const { job, project, scope } = subject;
  if (project === undefined) return await compile({ options: 'default', extent: 'imports' });
  const first = await compileFirst(subject, compile);
  const suspected = userErrors(first.diagnostics, scope);
  // An import of a referenced project may need that project's aliases.
  const needsReferences =
    project.config.references?.length && first.diagnostics.some(isUntypedImport);
  if (!first.hasCheckedTypes || (suspected.length === 0 && !needsReferences)) return first;

  const whole = await compile({ options: 'project', extent: 'project' });
  if (whole.crash !== null) return whole;
  const isInJob = ({ at }: Diagnostic): boolean => at?.file === job;
  const imports = [...first.diagnostics, ...whole.diagnostics].every(isInJob)
    ? first
    : await compile({ options: 'default', extent: 'imports' });
  if (imports.crash !== null) return imports;
  const others = new Set([...first.files, ...whole.files]).difference(new Set(imports.files));
  const inProgram = ({ diagnostics }: Compilation): Diagnostic[] =>
    diagnostics.filter(({ at }) => at !== undefined && !others.has(at.file));

  // An import without types would hide the errors in its uses.
  const untyped = inProgram(whole).filter(isUntypedImport);
  if (!whole.hasCheckedTypes || !untyped.every(isAmong(first.diagnostics)))
    return { ...first, diagnostics: inProgram(first) };
  if (scope === 'check') return { ...whole, diagnostics: inProgram(whole) };

  // A run stops only at an error that the project's options and the default options both give.
  const errors = userErrors(inProgram(whole), scope);
  const confirmed = errors.filter(isAmong(suspected));
  if (errors.length === 0 || confirmed.length > 0) return { ...whole, diagnostics: confirmed };
  const lenient = await compile({ options: 'default', extent: 'project' });
  const lines = new Set(errors.map(formatLine));
  const diagnostics = lenient.diagnostics.filter((each) => lines.has(formatLine(each)));
  return lenient.hasCheckedTypes ? { ...lenient, diagnostics } : first;
}

/** Leaves out the project's options, and then its `.d.ts` files, if the compiler stops at them. */
async function compileFirst({ scope }: Subject, compile: Compile): Promise<Compilation> {
  for (const options of scope === 'check'
    ? (['project', 'default'] as const)
    : (['default'] as const)) {
    const compilation = await compile({ options, extent: 'declarations' });
    if (compilation.hasCheckedTypes || compilation.crash !== null) return compilation;
  }
  return await compile({ options: 'default', extent: 'imports' });
}

/** Returns a test of whether one of the diagnostics has the same place and code as a given one. */
function isAmong(diagnostics: readonly Diagnostic[]): (diagnostic: Diagnostic) => boolean {
  const identify = ({ at, code }: Diagnostic): string => JSON.stringify([at, code]);
  const known = new Set(diagnostics.map(identify));
  return (diagnostic) => known.has(identify(diagnostic));
}

function formatLine({ at }: Diagnostic): string {
  return `${at?.file}:${at?.line}`;
}
