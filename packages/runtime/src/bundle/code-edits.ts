// Edits the code that esbuild has generated, and keeps its source map valid. Removed text becomes
// spaces, so only inserted text moves anything, and only within its line.
import { decode, encode } from '@jridgewell/sourcemap-codec';
import { assert } from '@lisping/core';
import type { AnyNode, Options } from 'acorn';

/**
 * Inserts `text`, which has no line break, at the offset `start`, and removes the code from there
 * to `end`.
 */
export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** The text gets the source position of the code at `start`, so that a call in it has one. */
  readonly takesMapping?: boolean;
}

export interface GeneratedCode {
  /** JavaScript, which may end with an inline source map. */
  readonly code: string;
  /** The separate source map, as JSON. */
  readonly map?: string | undefined;
}

const INLINE_MAP = /(\/\/# sourceMappingURL=data:application\/json;base64,)(\S+)\n$/;
export const LINE_BREAK: RegExp = /\r\n|[\n\r\u2028\u2029]/g;

export const PARSER_OPTIONS: Options = {
  ecmaVersion: 'latest',
  sourceType: 'module',
  preserveParens: true,
  ranges: true,
};

/** Returns undefined for a syntax error. */
export async function parseModule(code: string): Promise<AnyNode | undefined> {
  const { parse } = await import('acorn');
  try {
    return parse(code, PARSER_OPTIONS);
  } catch {
    return undefined; // The code stays. If the syntax is really invalid, the evaluation reports it.
  }
}

/** Applies edits that do not overlap. */
export function applyEdits({ code, map }: GeneratedCode, edits: readonly Edit[]): GeneratedCode {
  const sorted = edits.toSorted((a, b) => a.start - b.start || a.end - b.end);
  let edited = '';
  let offset = 0;
  for (const { start, end, text } of sorted) {
    assert(start >= offset, 'edits do not overlap');
    edited += code.slice(offset, start) + text + code.slice(start, end).replaceAll(/./g, ' ');
    offset = end;
  }
  edited += code.slice(offset);

  const insertions = sorted.filter(({ text }) => text !== '');
  if (insertions.length === 0) return { code: edited, map };
  return {
    code: edited.replace(INLINE_MAP, (_, prefix: string, base64: string) => {
      const shifted = shiftColumns(Buffer.from(base64, 'base64').toString(), code, insertions);
      return `${prefix}${Buffer.from(shifted).toString('base64')}\n`;
    }),
    map: map && shiftColumns(map, code, insertions),
  };
}

/**
 * Moves each position in the source map of `code` by the text that is inserted before it in its
 * line.
 */
function shiftColumns(json: string, code: string, insertions: readonly Edit[]): string {
  const map = JSON.parse(json) as { mappings: string }; // esbuild wrote it
  const lines = decode(map.mappings);
  const breaks = Array.from(code.matchAll(LINE_BREAK), (match) => match.index + match[0].length);
  const remaining = insertions.values();
  let next = remaining.next().value;
  for (const [line, lineStart] of [0, ...breaks].entries()) {
    let shift = 0;
    for (const segment of lines[line] ?? []) {
      const offset = lineStart + segment[0];
      while (
        next !== undefined &&
        (next.start < offset || (next.start === offset && next.takesMapping !== true))
      ) {
        if (next.start >= lineStart) shift += next.text.length;
        next = remaining.next().value;
      }
      segment[0] += shift;
    }
  }
  return JSON.stringify({ ...map, mappings: encode(lines) });
}

export function isNode(value: unknown): value is AnyNode {
  return typeof value === 'object' && value !== null && 'type' in value;
}
