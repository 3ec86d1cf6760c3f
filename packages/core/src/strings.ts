// The operations on strings that core and its hosts share.

/** Orders strings by UTF-16 code units. Unlike `localeCompare`, it is the same on every machine. */
export function compareStrings(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

/** Truncates a text to `maxLength` UTF-16 code units, and marks the cut with an ellipsis. */
export function shorten(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

/** Formats an integer as in `5,801`, without the cost of loading `Intl`. */
export function groupDigits(integer: number): string {
  return String(integer).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** Returns undefined unless `text` is a string of valid JSON. */
export function parseJson(text: unknown): unknown {
  try {
    return typeof text === 'string' ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
