// The operations on strings that core and its hosts share. The report's pages import this file
// alone, as `@lisping/core/strings`, which keeps the rest of core out of their bundles.

/** Orders strings by UTF-16 code units. Unlike `localeCompare`, it is the same on every machine. */
export function compareStrings(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

/**
 * Compares strings in UTF-8 byte order, as the shuffle does. `<` compares UTF-16, in which emoji
 * sort too early.
 */
export function compareUtf8(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

/** Truncates a text to `maxLength` UTF-16 code units, and marks the cut with an ellipsis. */
export function shorten(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

/**
 * Rounds to an integer and groups the digits, as in `5,801`, without the cost of loading `Intl`.
 */
export function formatCount(value: number): string {
  return String(Math.round(value)).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats a count with its noun: `1 crash`, `3 crashes`. */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/**
 * Formats microseconds as seconds, with `digits` decimal places.
 *
 * @example
 * formatSeconds(4_100_000); // '4.100 s'
 * formatSeconds(4_100_000, 1, 's'); // '4.1s'
 */
export function formatSeconds(microseconds: number, digits = 3, unit = ' s'): string {
  return (microseconds / 1_000_000).toFixed(digits) + unit;
}

/** Divides whole seconds into the parts of a duration: 7,503 are 2 h, 5 min and 3 s. */
export function splitSeconds(total: number): { hours: number; minutes: number; seconds: number } {
  return {
    hours: Math.floor(total / 3600),
    minutes: Math.floor(total / 60) % 60,
    seconds: total % 60,
  };
}

/** Quotes an argument for a POSIX shell, if it needs quoting. */
export function shellQuote(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/**
 * Formats a command, or some of its flags, for a message or a hint. Every value is quoted as one
 * word for the shell, and an array as several. Users paste such commands, and a file's name comes
 * from its sender.
 *
 * @example
 * shellCommand`lisping head ${'my file.csv'}`; // "`lisping head 'my file.csv'`"
 */
export function shellCommand(
  literals: TemplateStringsArray,
  ...values: readonly (string | number | readonly string[])[]
): string {
  const words = values.map((value) => [value].flat().map(String).map(shellQuote).join(' '));
  return `\`${String.raw({ raw: literals }, ...words)}\``;
}

/**
 * Quotes the text of a record or key, which makes spaces at either end and control characters
 * visible. The JSON of an object or array is already escaped, and is left as it is.
 */
export function quoteRecord(text: string): string {
  return /^[[{]\P{Cc}*(?<!\s)$/u.test(text) ? text : JSON.stringify(text);
}

/** Returns undefined unless `text` is a string of valid JSON. */
export function parseJson(text: unknown): unknown {
  try {
    return typeof text === 'string' ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly library?: Position;
}

/** Returns true if a `SourceRef` lies in a package, and no line of the user's code is known. */
export function isOnlyInLibrary({ file, library }: Position): boolean {
  return library?.file === file;
}

/** Formats the line of a `SourceRef`, as in `job.ts:7, in node_modules/weights/index.js`. */
export function describeLine(where: Position): string {
  const { file, line, library } = where;
  const inside = library === undefined || isOnlyInLibrary(where) ? '' : `, in ${library.file}`;
  return `${file}:${line}${inside}`;
}

/** Formats a `SourceRef`, as in `job.ts:7:40 (in node_modules/weights/index.js:2:37)`. */
export function describeSource(where: Position): string {
  const { file, line, column, library } = where;
  const position = `${file}:${line}:${column}`;
  if (library === undefined || isOnlyInLibrary(where)) return position;
  return `${position} (in ${describeSource(library)})`;
}
