// Expands braces that contain a slash before matching, as Hadoop's GlobExpander does. `{a/b,c}`
// becomes two patterns, and a file that matches both is read twice. Other braces are left to
// name-pattern.ts. This module also lists the paths that braces stand for.
import { ESCAPE, hasWildcard, invalidPattern } from './name-pattern.ts';

/** Expands `p{a/b,c/d}s` to `pa/bs` and `pc/ds`. Leaves `{a,b}/c` unchanged. */
export function expandBraces(pattern: string): string[] {
  return expandFrom(pattern, 0);
}

/**
 * Yields the paths that a pattern lists in braces, each of which must exist. An alternative in a
 * name with a wildcard is not one of them. A pattern without such braces yields itself.
 *
 * @example
 * listAlternatives('{eu,us}/*.{csv,gz}'); // eu/*.{csv,gz} and us/*.{csv,gz}
 */
export function* listAlternatives(pattern: string): Generator<string> {
  const paths = expandBraces(pattern).map((path) => path.split('/'));
  const isOwnLiteral = (name: string): boolean =>
    !hasWildcard(name) && paths.some((names) => !names.includes(name));
  for (const names of paths) {
    if (paths.length === 1 || names.some(isOwnLiteral) || !names.some(hasWildcard))
      yield* combine(names.map(spellOut));
  }
}

/** Returns the alternatives of a name that have no wildcard, or else the name itself. */
function spellOut(name: string): string[] {
  const literal = expandName(name).filter((each) => !hasWildcard(each));
  return literal.length > 0 ? [...new Set(literal)] : [name];
}

/** Expands all braces in a name, except those of an escaped comma. */
function expandName(name: string): string[] {
  const open = name.replaceAll(ESCAPE, (escape) => '-'.repeat(escape.length)).indexOf('{');
  if (open === -1) return [name];
  const { alternatives, end } = alternativesAt(name, open);
  return alternatives.flatMap((each) => expandName(name.slice(0, open) + each + name.slice(end)));
}

/** Yields each path that takes one name from each list. */
function* combine([first = [], ...rest]: readonly string[][]): Generator<string> {
  if (rest.length === 0) return yield* first;
  for (const name of first) for (const path of combine(rest)) yield `${name}/${path}`;
}

function expandFrom(pattern: string, from: number): string[] {
  const open = openingWithSlash(pattern, from);
  if (open === -1) return [pattern];
  const { alternatives, end } = alternativesAt(pattern, open);
  const head = pattern.slice(0, open);
  const tail = pattern.slice(end);
  // Hadoop drops the backslashes inside such braces.
  return alternatives.flatMap((middle) =>
    expandFrom(head + middle.replaceAll(/\\(.)/gsu, '$1') + tail, head.length),
  );
}

/** Returns the index of the first top-level `{` whose group contains a slash, or -1. */
function openingWithSlash(pattern: string, from: number): number {
  let depth = 0;
  let open = -1;
  let hasSlash = false;
  for (let i = from; i < pattern.length; i++) {
    const char = pattern[i];
    if (char === '\\') {
      if (++i === pattern.length) throw invalidPattern(pattern, 'trailing backslash');
    } else if (char === '{') {
      if (depth++ === 0) open = i;
    } else if (char === '}' && depth > 0) {
      if (--depth === 0 && hasSlash) return open;
    } else if (char === '/' && depth > 0) hasSlash = true;
  }
  return -1;
}

/** Splits the group that opens at `open`. */
function alternativesAt(pattern: string, open: number): { alternatives: string[]; end: number } {
  const alternatives: string[] = [];
  let alternative = '';
  let depth = 1;
  let i = open + 1;
  for (; depth > 0 && i < pattern.length; i++) {
    const char = pattern[i]!;
    if (char === '{') depth++;
    if (char === '}') depth--;
    if (depth === 0 || (char === ',' && depth === 1)) {
      alternatives.push(alternative);
      alternative = '';
    } else alternative += char === '\\' ? char + pattern[++i]! : char;
  }
  return { alternatives, end: i };
}
