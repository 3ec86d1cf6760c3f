// Reads the errors that the compiler has printed, and tells those of the user's code from the
// others.
import { isAbsolute, resolve } from 'node:path';
import type { Scope } from './config.ts';

export interface Diagnostic {
  /** Absent for an error in the options. The path is absolute. */
  readonly at?: { readonly file: string; readonly line: number; readonly column: number };
  readonly code: number;
  readonly message: string;
}

const DIAGNOSTIC = /^(?:(.+)\((\d+),(\d+)\): )?error TS(\d+): (.*(?:\n .*)*)/gm;

const UNRESOLVED_IMPORT: ReadonlySet<number> = new Set([2307, 2732, 2792, 2882, 7016]);
/** An import that the bundler resolves lacks its extension, or its project was not built. */
const REFUSED_IMPORT: ReadonlySet<number> = new Set([2834, 2835, 6305]);
/**
 * The codes that only say that a type is missing: `this` has none, or a value is `unknown`.
 * The codes from 7000 to 7999 are those of an implicit `any`.
 */
const MISSING_TYPE: ReadonlySet<number> = new Set([2571, 2683, 2698, 18046]);
/** A `@ts-expect-error` without an error. The project's own options may give one on that line. */
const UNUSED_DIRECTIVE = 2578;
/** An import is outside `include`. That is only an error with `composite`, which Lisping sets. */
const NOT_INCLUDED = 6307;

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

/** Returns true if the import at the diagnostic's place has no types. */
export function isUntypedImport({ code }: Diagnostic): boolean {
  return UNRESOLVED_IMPORT.has(code) || REFUSED_IMPORT.has(code);
}

/** The codes below 2000 are those of the parser. */
export function isMalformedJson({ at, code }: Diagnostic): boolean {
  return at !== undefined && at.file.endsWith('.json') && code < 2000;
}

/** Returns the errors in the user's own files that count in this scope. */
export function userErrors(diagnostics: readonly Diagnostic[], scope: Scope): Diagnostic[] {
  const own = diagnostics.filter(
    ({ at, code }) =>
      at && code !== NOT_INCLUDED && !/[\\/]node_modules[\\/]|\.d\.[cm]?ts$|\.json$/.test(at.file),
  );
  // The bundler reports a module that does not exist, so such an import only lacks declarations.
  const errors = own.filter(({ code }) => !UNRESOLVED_IMPORT.has(code));
  if (scope === 'run')
    return errors.filter((each) => !isMissingType(each) && each.code !== UNUSED_DIRECTIVE);
  // What comes from a module without declarations has no type, and neither have the callbacks that
  // it takes.
  return errors.length < own.length ? errors.filter((each) => !isMissingType(each)) : errors;
}

function isMissingType({ code }: Diagnostic): boolean {
  return MISSING_TYPE.has(code) || (code >= 7000 && code < 8000);
}
