// Expands braces that contain a slash before matching, as Hadoop's GlobExpander does. `{a/b,c}`
// becomes two patterns, and a file that matches both is read twice. Other braces are left to
// name-pattern.ts.
import { invalidPattern } from './name-pattern.ts';

/** Expands `p{a/b,c/d}s` to `pa/bs` and `pc/ds`. Leaves `{a,b}/c` unchanged. */
export function expandBraces(pattern: string): string[] {
  return expandFrom(pattern, 0);
}

function expandFrom(pattern: string, from: number): string[] {
  const open = openingWithSlash(pattern, from);
  if (open === -1) return [pattern];
  const { alternatives, end } = alternativesAt(pattern, open);
  const head = pattern.slice(0, open);
  const tail = pattern.slice(end);
  return alternatives.flatMap((middle) => expandFrom(head + middle + tail, head.length));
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

/** Splits the group that opens at `open`. Drops backslashes inside it, as Hadoop does. */
function alternativesAt(pattern: string, open: number): { alternatives: string[]; end: number } {
  const alternatives: string[] = [];
  let alternative = '';
  let depth = 1;
  let i = open + 1;
  for (; depth > 0; i++) {
    const char = pattern[i]!;
    if (char === '{') depth++;
    if (char === '}') depth--;
    if (depth === 0 || (char === ',' && depth === 1)) {
      alternatives.push(alternative);
      alternative = '';
    } else alternative += char === '\\' ? pattern[++i]! : char;
  }
  return { alternatives, end: i };
}
