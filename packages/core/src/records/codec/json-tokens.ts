// Finds tokens in JSON text. For example, the pattern `/"|\d+/g` finds `"a1"` and `2` in
// `{"a1":2}`.
//
// A pattern is global, and matches only the opening quote of a string. The rest is found here,
// because a regular expression for a whole string overflows the stack at a few million escapes.

const BACKSLASH = 0x5c;
export const JSON_STRING_OR_NUMBER: RegExp = /"|-?\d[\d.eE+-]*/g;

/** Returns the tokens that `pattern` finds. An unclosed string extends to the end. */
export function findJsonTokens(json: string, pattern: RegExp): string[] {
  const tokens: string[] = [];
  visitTokens(json, pattern, (token) => tokens.push(token));
  return tokens;
}

/** Replaces each token that `pattern` finds. */
export function replaceJsonTokens(
  json: string,
  pattern: RegExp,
  replace: (token: string, offset: number) => string,
): string {
  let result = '';
  let copied = 0;
  visitTokens(json, pattern, (token, offset) => {
    const replacement = replace(token, offset);
    if (replacement === token) return;
    result += json.slice(copied, offset) + replacement;
    copied = offset + token.length;
  });
  return result + json.slice(copied);
}

function visitTokens(
  json: string,
  pattern: RegExp,
  visit: (token: string, offset: number) => void,
): void {
  pattern.lastIndex = 0;
  for (let match = pattern.exec(json); match !== null; match = pattern.exec(json)) {
    const { 0: found, index } = match;
    const token = found === '"' ? json.slice(index, findJsonStringEnd(json, index)) : found;
    visit(token, index);
    pattern.lastIndex = index + token.length;
  }
}

/**
 * Returns the position after the closing quote, which is the first to follow an even number of
 * backslashes.
 */
export function findJsonStringEnd(json: string, start: number): number {
  for (let at = json.indexOf('"', start + 1); at >= 0; at = json.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (json.charCodeAt(at - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return at + 1;
  }
  return json.length;
}
