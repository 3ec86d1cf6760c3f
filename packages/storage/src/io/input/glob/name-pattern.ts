// Compiles one path component of a Hadoop glob: `*`, `?`, `[abc]`, `[a-z]`, `[^a]`, `[!a]`, `{x,y}`
// and `\` escapes. Hadoop translates a glob to a regular expression character by character, with
// quirks: `[?]` matches a dot, and `[*]` a dot or a star. To match the same files, this module does
// the same translation and then converts the result to JavaScript syntax.
import { type LispingError, usageError } from '@lisping/core';
import { NATIVE_STYLE } from '../../native-path.ts';

/** The path component that matches any number of directories. */
export const ANY_DEPTH = '**';

/** Returns null for a name without wildcards. Throws `LISPING_E_USAGE` for an invalid glob. */
export function namePattern(name: string): RegExp | null {
  const { text, escaped } = toJavaRegex(name);
  // Hadoop would treat these as regex escapes: `\d` is a digit, `\a` a bell, and `\i` invalid.
  if (/[A-Za-z0-9]/.test(escaped))
    throw invalidPattern(name, 'letters and digits cannot be escaped');
  if (isLiteral(name)) return null;
  // Hadoop would treat it as `*`, and miss the deeper files that the user asked for.
  if (name.replaceAll(/\\.|\[[^\]]*\]/gsu, '?').includes(ANY_DEPTH)) {
    throw usageError(
      `Invalid glob pattern ${name}: ** must be a whole path component`,
      "Write 'dir/**/*.log' to match at any depth, or 'dir/*.log' for one directory.",
    );
  }
  return new RegExp(`^${toJavaScriptRegex(name, text)}$`, 'su');
}

/** Returns whether a name has `*`, `?` or a class. Braces alone spell out the names they match. */
export function hasWildcard(name: string): boolean {
  return /[*?[]/.test(name.replaceAll(/\\./gsu, ''));
}

/** Matches an escaped character, and captures it unless it is the comma of `{\,}`. */
export const ESCAPE: RegExp = /\{\\,\}|\\(.)/gsu;

/** Removes the escapes from a name or path. It is the inverse of `escapeName`. */
export function unescapeName(name: string): string {
  return name.replaceAll(ESCAPE, (_, char: string | undefined) => char ?? ',');
}

/**
 * Returns whether a glob has no wildcards or alternatives, and so matches only the result of
 * `unescapeName`.
 */
export function isLiteral(glob: string): boolean {
  return !/[*?[{]/.test(glob.replaceAll(ESCAPE, ''));
}

/**
 * Returns a glob that matches only this name or path. Braces keep a comma from splitting a list.
 */
export function escapeName(name: string): string {
  return name.replaceAll(/[*?[\]{}\\]/g, '\\$&').replaceAll(',', '{\\,}');
}

export function invalidPattern(pattern: string, reason: string): LispingError {
  return usageError(
    `Invalid glob pattern ${pattern}: ${reason}`,
    NATIVE_STYLE === 'windows'
      ? 'Check the path. To match one of [ ] { } in a pattern, write ? in its place.'
      : 'To match one of * ? [ ] { } \\ literally, put a backslash before it.',
  );
}

interface Expression {
  readonly text: string;
  /** Every character that follows a backslash. */
  readonly escaped: string;
}

/** Translates a glob as Hadoop's GlobPattern does. */
function toJavaRegex(name: string): Expression {
  let text = '';
  let escaped = '';
  let groups = 0;
  let inClass = false;
  for (let i = 0; i < name.length; i++) {
    const char = name[i]!;
    if (char === '\\') {
      if (++i === name.length) throw invalidPattern(name, 'trailing backslash');
      escaped += name[i]!;
      text += char + name[i]!;
    } else if (char === '*') text += '.*';
    else if (char === '?') text += '.';
    else if (char === '{') {
      groups++;
      text += '(?:';
    } else if (char === ',' && groups > 0) text += '|';
    else if (char === '}' && groups > 0) {
      groups--;
      text += ')';
    } else if (char === '!' && inClass && name[i - 1] === '[') text += '^';
    else if ('.$()|+'.includes(char) || (char === '^' && !inClass)) text += `\\${char}`;
    else text += char;
    if (char === '[') {
      if (inClass) throw invalidPattern(name, 'unclosed [');
      inClass = true;
    } else if (char === ']') inClass = false;
  }
  if (inClass) throw invalidPattern(name, 'unclosed [');
  if (groups > 0) throw invalidPattern(name, 'unclosed {');
  return { text, escaped };
}

/** Converts the result of `toJavaRegex` to JavaScript syntax. */
function toJavaScriptRegex(name: string, text: string): string {
  const chars = Array.from(text);
  let source = '';
  for (let i = 0; i < chars.length; i++) {
    const char = chars[i]!;
    if (char === '[') {
      const [set, end] = classAt(name, chars, i);
      source += set;
      i = end;
    } else if (char === '\\') source += literal(chars[++i]!);
    else source += '.(?:|)*'.includes(char) ? char : literal(char);
  }
  return source;
}

/** Converts the character class at `start`; also returns its end. A leading `]` is literal. */
function classAt(name: string, chars: readonly string[], start: number): [string, number] {
  let at = start + 1;
  const next = (): string => {
    if (chars[at] === '\\') at++;
    const char = chars[at++];
    if (char === undefined) throw invalidPattern(name, 'unclosed [');
    return char;
  };
  const isNegated = chars[at] === '^';
  if (isNegated) at++;
  const first = at;
  let set = '';
  while (at === first || chars[at] !== ']') {
    const from = next();
    const isRange = chars[at] === '-' && at + 1 < chars.length && chars[at + 1] !== ']';
    if (isRange) at++;
    const to = isRange ? next() : from;
    if (to.codePointAt(0)! < from.codePointAt(0)!)
      throw invalidPattern(name, `the range ${from}-${to} is reversed`);
    set += `${literal(from)}-${literal(to)}`;
  }
  return [`[${isNegated ? '^' : ''}${set}]`, at];
}

function literal(char: string): string {
  return `\\u{${char.codePointAt(0)!.toString(16)}}`;
}
