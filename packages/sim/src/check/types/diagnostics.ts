// Reads the errors that the compiler has printed, and tells those of the user's code from the
// others.
import { isAbsolute, resolve } from 'node:path';

export interface Diagnostic {
  /** Absent for an error in the options. The path is absolute. */
  readonly at?: { readonly file: string; readonly line: number; readonly column: number };
  readonly code: number;
  readonly message: string;
}

const DIAGNOSTIC = /^(?:(.+)\((\d+),(\d+)\): )?error TS(\d+): (.*(?:\n .*)*)/gm;

const UNRESOLVED_IMPORT: ReadonlySet<number> = new Set([2307, 2732, 2792, 2882, 7016]);
/**
 * A module, or a global of Node or the web, that exists when the job runs, but has no declaration.
 */
const MISSING_DECLARATION: ReadonlySet<number> = new Set([...UNRESOLVED_IMPORT, 2580, 2584, 2591]);
const UNKNOWN_NAME: ReadonlySet<number> = new Set([2304, 2503, 2552]);
/** A parameter, a variable or an index whose type is `any` by default. */
const IMPLICIT_ANY: ReadonlySet<number> = new Set([7005, 7006, 7019, 7031, 7034, 7053]);
/** A value that is `unknown`, as a generic function makes of an argument without a type. */
const UNKNOWN_VALUE: ReadonlySet<number> = new Set([2571, 18046]);

/** `directory` is the one in which the compiler ran. */
export function parseDiagnostics(printed: string, directory: string): Diagnostic[] {
  return Array.from(
    printed.replaceAll('\r', '').matchAll(DIAGNOSTIC),
    ([, file, line, column, code, message = '']) => ({
      ...(file && {
        at: { file: resolve(directory, file), line: Number(line), column: Number(column) },
      }),
      code: Number(code),
      message: message.replaceAll(/\n\s+/g, ' '),
    }),
  );
}

/** Returns the paths that `--listFiles` has printed. */
export function parseListedFiles(printed: string): string[] {
  return printed
    .replaceAll('\r', '')
    .replaceAll(DIAGNOSTIC, '')
    .split('\n')
    .filter((line) => isAbsolute(line));
}

/** Returns the specifier of the import for which the compiler has found no declarations, if any. */
export function unresolvedImport({ code, message }: Diagnostic): string | undefined {
  return UNRESOLVED_IMPORT.has(code) ? /'(.+?)'/.exec(message)?.[1] : undefined;
}

/** Leaves out the errors in libraries, and those that only come from missing declarations. */
export function userErrors(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const own = diagnostics.filter(
    ({ at }) => at && !/[\\/]node_modules[\\/]|\.d\.[cm]?ts$|\.json$/.test(at.file),
  );
  const lacksDeclarations = own.some(isMissingDeclaration);
  // What comes from a module without declarations has no type, and neither have the callbacks that
  // it takes.
  const isConsequence = ({ code }: Diagnostic): boolean =>
    lacksDeclarations && (IMPLICIT_ANY.has(code) || UNKNOWN_VALUE.has(code));
  return own.filter((each) => !isMissingDeclaration(each) && !isConsequence(each));
}

function isMissingDeclaration({ code, message }: Diagnostic): boolean {
  if (MISSING_DECLARATION.has(code) || message.includes("type 'ImportMeta'")) return true;
  const [, name = ''] = /'(.+?)'/.exec(message) ?? [];
  return (
    UNKNOWN_NAME.has(code) &&
    (name in globalThis || ['NodeJS', '__dirname', '__filename'].includes(name))
  );
}
